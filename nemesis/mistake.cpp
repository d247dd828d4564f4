#include "nemesis/mistake.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <optional>
#include <utility>

#include "history/random.hpp"
#include "nemesis/member_words.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"

namespace squall::nemesis {

Mistake mistake_of(const PlannedFault& planned) {
    const auto* member = planned.action ? std::get_if<MemberFault>(&*planned.action) : nullptr;
    return member == nullptr ? Mistake::none : member->procedure.mistake;
}

bool is_upkeep(const PlannedFault& planned) {
    const auto* member = planned.action ? std::get_if<MemberFault>(&*planned.action) : nullptr;
    if (member == nullptr) {
        return planned.name == "operator" && planned.shape == "lease";
    }
    const Procedure& steps = member->procedure;
    return steps.mistake >= Mistake::original || !steps.flags.empty() || steps.lease_percent != 0 ||
           steps.unworkable();
}

namespace {

/// Changes a third of the flags, because a defect usually depends on one.
[[nodiscard]] std::vector<FlagChange> draw_flags(std::uint64_t draw) {
    constexpr std::array<std::uint32_t, 5> percents{0, 0, 50, 200, 1000};
    const history::Stream stream(draw, "flags");
    const std::uint64_t certain = stream.below(flag_names.size(), 0, 0);
    std::vector<FlagChange> flags;
    for (std::size_t i = 0; i < flag_names.size(); ++i) {
        if (i == certain || stream.below(4, 1, i) == 0) {
            flags.push_back(
                {std::string(flag_names.at(i)), percents.at(stream.below(percents.size(), 2, i))});
        }
    }
    return flags;
}

/// Returns an action that changes a setting or copies a directory, for three draws in seven.
[[nodiscard]] std::optional<PlannedFault> draw_upkeep(const PlannedFault& timing,
                                                      NodeId node,
                                                      std::uint32_t nodes) {
    constexpr auto shares =
        std::to_array<std::pair<std::string_view, std::uint64_t>>({{"original", 7},
                                                                   {"flags", 4},
                                                                   {"backup", 3},
                                                                   {"unworkable", 2},
                                                                   {"clone", 1},
                                                                   {"join", 1}});
    const history::Stream stream(timing.draw, "restart");
    std::uint64_t left = stream.below(42, 0, 0);
    const auto* chosen = shares.begin();
    for (; chosen != shares.end() && left >= chosen->second; ++chosen) {
        left -= chosen->second;
    }
    if (chosen == shares.end()) {
        return std::nullopt;
    }
    const std::string_view shape = chosen->first;
    MemberFault fault{{node}, shape == "join" ? MemberWay::learner : MemberWay::voter};
    Procedure& steps = fault.procedure;
    if (shape == "flags") {
        steps.flags = draw_flags(timing.draw);
        if (stream.below(3, 0, 1) == 0) {
            fault.nodes.resize(nodes);
            std::iota(fault.nodes.begin(), fault.nodes.end(), NodeId{1});
        }
    } else if (shape == "unworkable") {
        // Seconds taken for milliseconds, or the reverse.
        steps.timing_percent = stream.below(3, 0, 1) == 0 ? 100'000 : 1;
    } else {
        steps.mistake =
            static_cast<Mistake>(std::ranges::find(mistake_names, shape) - mistake_names.begin());
        steps.new_address = shape == "original";
    }
    // These consist of several restarts or changes of members.
    const bool lengthy = shape == "backup" || shape == "join";
    return PlannedFault{.name = "operator",
                        .shape = std::string(shape),
                        .at = timing.at,
                        .duration = timing.duration * (lengthy ? 2 : 1),
                        .nodes = fault.nodes,
                        .action = fault,
                        .detail = describe(fault)};
}

}  // namespace

std::vector<PlannedFault> draw_mistake(const PlannedFault& timing,
                                       NodeId node,
                                       std::uint32_t nodes) {
    if (std::optional<PlannedFault> upkeep = draw_upkeep(timing, node, nodes)) {
        return {std::move(*upkeep)};
    }
    using enum Mistake;
    constexpr std::array kinds{
        old_machine, old_machine, old_machine, foreign, damage, request, request, request};
    const history::Stream stream(timing.draw, "mistake");
    std::uint64_t drawn = 0;
    const auto below = [&](std::uint64_t end) { return stream.below(end, 0, drawn++); };

    MemberFault fault{{node}, MemberWay::voter};
    fault.procedure.mistake = kinds.at(below(kinds.size()));
    fault.procedure.choice = static_cast<std::uint32_t>(below(UINT32_MAX));
    std::vector<PlannedFault> entries;
    const auto add =
        [&](const char* name, std::string_view shape, Action action, std::string detail) {
            entries.push_back({.name = name,
                               .shape = std::string(shape),
                               .at = timing.at,
                               .duration = timing.duration,
                               .nodes = {node},
                               .action = std::move(action),
                               .detail = std::move(detail)});
        };
    // Old machines come from replacements, and most machines are replaced because they are dead.
    if (fault.procedure.mistake == old_machine && below(4) != 0) {
        fault.way = MemberWay::replaced;
        fault.procedure.id = below(5) == 0 ? ReplacementId::fresh : ReplacementId::same;
        fault.procedure.new_address = below(5) != 0;
        if (below(4) != 0) {
            add("kill", "one", KillFault{{node}}, "kill " + to_text({node}));
        }
    }
    add("operator",
        mistake_names.at(static_cast<std::size_t>(fault.procedure.mistake)),
        fault,
        describe(fault));
    return entries;
}

PlannedFault draw_request(const PlannedFault& timing, NodeId node) {
    MemberFault fault{{node}, MemberWay::voter};
    fault.procedure.mistake = Mistake::request;
    fault.procedure.choice = static_cast<std::uint32_t>(timing.draw % UINT32_MAX);
    return {.name = "operator",
            .shape = std::string(mistake_names.at(static_cast<std::size_t>(Mistake::request))),
            .at = timing.at,
            .duration = timing.duration,
            .nodes = {node},
            .action = fault,
            .detail = describe(fault)};
}

std::vector<PlannedFault> schedule_mistakes(const ScheduleParameters& parameters) {
    std::vector<PlannedFault> faults;
    for (Timetable timetable(parameters, "mistakes"); !timetable.over();
         timetable.advance(parameters.election_timeout)) {
        const PlannedFault timing = entry_at(timetable, 0, "", "", timetable.duration("", {1, 3}));
        for (PlannedFault& entry :
             draw_mistake(timing,
                          static_cast<NodeId>(1 + timetable.draw(1) % parameters.nodes),
                          parameters.nodes)) {
            faults.push_back(std::move(entry));
        }
    }
    return faults;
}

}  // namespace squall::nemesis
