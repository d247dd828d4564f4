// The procedures that the manual gives an operator of raft-node. The options of a procedure are
// drawn independently, and so is a network fault that overlaps it, because a procedure that runs
// undisturbed is over within milliseconds.
#include <algorithm>
#include <array>
#include <iterator>

#include <fmt/format.h>

#include "nemesis/built_in_class.hpp"
#include "nemesis/choices.hpp"
#include "nemesis/member_words.hpp"
#include "nemesis/mistake.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"
#include "nemesis/topology.hpp"

namespace squall::nemesis {

namespace {

constexpr std::array<std::string_view, 10> operator_shapes{"replace",
                                                           "replace",
                                                           "replace",
                                                           "replace",
                                                           "alone",
                                                           "wipe",
                                                           "move",
                                                           "priority",
                                                           "settings",
                                                           "absent-joiner"};
constexpr std::array<std::string_view, 2> host_operator_shapes{"replace", "alone"};
constexpr DurationRange procedure_duration{1, 3};
constexpr DurationRange bootstrap_duration{1.5, 5};

Procedure replacement_steps(const Choices& choices) {
    return {.id = choices.percent("id", 60) ? ReplacementId::same : ReplacementId::fresh,
            .new_address = choices.percent("address", 40),
            .priority = choices.percent("ranked", 35) ? choices.between("priority", 1, 9) : 0};
}

std::optional<MemberFault> procedure_of(std::string_view shape,
                                        const Nodes& nodes,
                                        const Choices& choices) {
    if (shape == "replace" || shape == "wipe") {
        return MemberFault{nodes,
                           shape == "wipe" ? MemberWay::wiped : MemberWay::replaced,
                           replacement_steps(choices)};
    }
    if (shape == "alone") {
        return choices.percent("keep data", 40)
                   ? MemberFault{nodes, MemberWay::removed}
                   : MemberFault{nodes, MemberWay::replaced, replacement_steps(choices)};
    }
    if (shape == "bootstrap") {
        return MemberFault{nodes, MemberWay::joining};
    }
    Procedure steps;
    if (shape == "move") {
        steps.new_address = true;
    } else if (shape == "priority") {
        steps.priority = choices.between("priority", 1, 9);
    } else if (shape == "absent-joiner") {
        steps.absent_joiner = true;
    } else if (shape == "settings") {
        steps.timing_percent = choices.between("timing", 50, 200);
        steps.clock_drift_permille = choices.between("drift", 50, 500);
        steps.max_append_bytes = 1U << choices.between("append", 0, 14);
        steps.max_uncommitted_bytes = 1U << choices.between("uncommitted", 0, 20);
    } else if (shape == "lease") {
        steps.lease_percent = choices.percent("off", 40) ? 1 : choices.between("lease", 200, 400);
    } else {
        return std::nullopt;
    }
    return MemberFault{nodes, MemberWay::voter, steps};
}

/// The target returns over a lossy link, or over a slow one that then fails, or another node misses
/// the whole procedure.
std::vector<PlannedFault> disturbances_of(const PlannedFault& procedure,
                                          const Nodes& all,
                                          const ScheduleParameters& parameters) {
    std::vector<PlannedFault> faults;
    const auto add =
        [&](NodeId node, Time at, Duration length, const LinkRule& rule, const std::string& words) {
            if (at < parameters.length) {
                faults.push_back({.name = rule.cut ? "partition" : "packet",
                                  .shape = rule.cut        ? "one"
                                           : rule.drop > 0 ? "drop"
                                                           : "delay",
                                  .at = at,
                                  .duration = std::min(length, parameters.length - at),
                                  .nodes = {node},
                                  .action = links_of(node, all, rule),
                                  .detail = fmt::format("{} n{}", words, node)});
            }
        };
    const Choices choices(procedure.draw, "operator");
    const std::uint32_t kind = choices.between("disturbance", 0, 99);
    const Duration timeout = parameters.election_timeout;
    const Duration overlap = timeout * choices.between("overlap", 2, 5);
    const NodeId target = procedure.nodes[procedure.draw % procedure.nodes.size()];
    const Time end = procedure.at + procedure.duration;
    if (kind < 15) {
        const std::uint32_t loss = choices.between("loss", 40, 80);
        add(target,
            end,
            overlap,
            {.drop = loss / 100.0},
            fmt::format("drop {} % of the messages of", loss));
    } else if (kind < 55) {
        const Duration slow = timeout * choices.between("slow", 8, 16) / 10;
        add(target,
            end,
            slow,
            {.delay = timeout * choices.between("delay", 5, 12) / 100},
            "delay the messages of");
        add(target, end + slow, overlap / 2 + timeout / 4, {.cut = true}, "cut off");
    } else if (kind < 85) {
        add(shuffled(others(all, {target}), procedure.draw).front(),
            procedure.at,
            procedure.duration + overlap,
            {.cut = true},
            "cut off");
    }
    std::erase_if(faults, [&parameters](const PlannedFault& fault) {
        return !parameters.declared.empty() &&
               std::ranges::count(parameters.declared, fault.name) == 0;
    });
    return faults;
}

class Operator final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        const Nodes all = all_nodes(parameters);
        std::vector<PlannedFault> faults;
        Timetable timetable(parameters, name());
        if (all.size() > 1 && !parameters.episode &&
            Choices(timetable.draw(1), "operator").percent("bootstrap", 60)) {
            PlannedFault first = entry_at(
                timetable, 0, name(), "bootstrap", timetable.duration("", bootstrap_duration));
            const MemberFault fault{others(all, {1}), MemberWay::joining};
            first.at = {};
            first.nodes = fault.nodes;
            first.detail = describe(fault);
            first.action = fault;
            faults.push_back(first);
            timetable.advance(std::max(first.duration - timetable.start(), Duration::zero()));
        }
        while (all.size() > 1 && !timetable.over()) {
            const std::string_view shape = parameters.declared.empty()
                                               ? timetable.shape(operator_shapes)
                                               : timetable.shape(host_operator_shapes);
            PlannedFault planned = entry_at(
                timetable, 0, name(), shape, timetable.duration(shape, procedure_duration));
            // Node 1 has the longest past, and repeated procedures on one node interact.
            const Choices choices(planned.draw, "operator");
            const NodeId node =
                choices.percent("first", 45) ? 1 : choices.between("node", 1, parameters.nodes);
            planned.nodes = shape == "alone" ? others(all, {node}) : Nodes{node};
            faults.push_back(planned);
            if (!parameters.episode) {
                std::ranges::copy(disturbances_of(planned, all, parameters),
                                  std::back_inserter(faults));
            }
            timetable.advance(planned.duration);
        }
        if (parameters.mistakes && parameters.declared.empty() && all.size() > 1) {
            std::ranges::copy(schedule_mistakes(parameters), std::back_inserter(faults));
        }
        std::ranges::stable_sort(faults, {}, &PlannedFault::at);
        return numbered(std::move(faults), parameters.first_id);
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        Nodes targets = planned.nodes;
        if (targets.empty() && !view.nodes.empty()) {
            const Nodes one{view.nodes[planned.draw % view.nodes.size()]};
            targets = planned.shape == "alone" || planned.shape == "bootstrap"
                          ? others(view.nodes, one)
                          : one;
        }
        const std::optional<MemberFault> fault =
            procedure_of(planned.shape, targets, Choices(planned.draw, "operator"));
        if (!fault || targets.empty() || targets.size() >= view.nodes.size()) {
            return std::nullopt;
        }
        return Fault{planned.name, describe(*fault), targets, *fault};
    }
};

}  // namespace

const FaultClass& operator_class() {
    static const Operator instance({
        .name = "operator",
        .description = "runs operator procedures: grows from one node, shrinks to one, replaces, "
                       "wipes and moves nodes, adds one that never starts, and changes priorities "
                       "and settings; also makes mistakes: starts old, foreign and damaged "
                       "directories, and sends arbitrary requests",
        .needs = {.abilities = {Ability::procedures, Ability::members}, .nodes = 3},
        .only_when_asked = true,
    });
    return instance;
}

}  // namespace squall::nemesis
