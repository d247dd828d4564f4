// Damages synced data during a power loss: flips a bit, or cuts a file short. Raft assumes stable
// storage, so a node has to detect the damage and refuse to start.
#include <algorithm>
#include <array>

#include "nemesis/built_in_class.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"
#include "nemesis/topology.hpp"

namespace squall::nemesis {

namespace {

constexpr std::array<std::string_view, 4> corrupt_shapes{
    "bit-flip", "truncate", "bit-flip-any-file", "truncate-any-file"};

// Overlooked damage reaches clients only when its node leads. So the voters that it needs first
// fall behind it, and then hear nobody else. Both steps follow the damage: cutting them off earlier
// would make the damaged copy the only one in that majority, which no Raft has to survive.
constexpr std::string_view voters_behind = "voters-behind";
constexpr std::string_view damaged_leads = "damaged-leads";

std::vector<PlannedFault> corrupt_and_elect(const ScheduleParameters& parameters,
                                            std::string_view name) {
    std::vector<PlannedFault> faults;
    for (Timetable timetable(parameters, name); !timetable.over();) {
        const std::string_view shape = timetable.shape(corrupt_shapes);
        PlannedFault step =
            entry_at(timetable, 0, name, shape, timetable.duration(shape, {0.5, 1}));
        faults.push_back(step);
        for (const std::string_view next : {voters_behind, damaged_leads}) {
            const Time at = step.at + step.duration;
            if (at < parameters.length) {
                step.at = at;
                step.duration =
                    std::min(scaled(parameters.election_timeout, 3), parameters.length - at);
                step.shape = next;
                step.continues = true;
                faults.push_back(step);
            }
        }
        timetable.advance(step.at + step.duration - timetable.start());
    }
    return numbered(std::move(faults), parameters.first_id);
}

/// The entry's node is the damaged one. If it has refused to start, there is nobody to elect.
std::optional<Fault> favour_damaged(const PlannedFault& planned, const ClusterView& view) {
    const bool leads = planned.shape == damaged_leads;
    if (planned.nodes.size() != 1 || (leads && others(planned.nodes, view.down).empty())) {
        return std::nullopt;
    }
    // The lowest numbers are never damaged.
    Nodes voters = others(view.nodes, planned.nodes);
    voters.resize(majority_of(view.nodes.size()) - 1);
    const auto votes = [&voters](NodeId node) { return std::ranges::count(voters, node) > 0; };
    LinkFault cuts;
    for (const NodeId from : view.nodes) {
        for (const NodeId to : others(view.nodes, {from})) {
            const bool of_voter = votes(from) || votes(to);
            const bool of_damaged = from == planned.nodes.front() || to == planned.nodes.front();
            if (leads ? !(of_voter && of_damaged) : of_voter) {
                cuts.rules[{.from = from, .to = to}].cut = true;
            }
        }
    }
    return Fault{.name = planned.name,
                 .detail = leads ? "cut all links but those between the damaged " +
                                       to_text(planned.nodes) + " and " + to_text(voters)
                                 : "cut off " + to_text(voters) + " to fall behind the damaged " +
                                       to_text(planned.nodes),
                 .targets = planned.nodes,
                 .action = std::move(cuts)};
}

class Corrupt final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        return parameters.wide ? corrupt_and_elect(parameters, name())
                               : simple_schedule(parameters,
                                                 name(),
                                                 std::span(corrupt_shapes).first(2),
                                                 DurationRange{0.5, 2});
    }

    /// The targets are the last nodes. Episodes and retries have seeds of their own, so targets
    /// drawn from the seed could add up to a majority.
    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        if (planned.shape == voters_behind || planned.shape == damaged_leads) {
            return favour_damaged(planned, view);
        }
        const auto minority =
            static_cast<std::ptrdiff_t>(view.nodes.empty() ? 0 : (view.nodes.size() - 1) / 2);
        // A node that is down may have refused to start, and would never read the damage.
        const Nodes live = others(Nodes(view.nodes.end() - minority, view.nodes.end()), view.down);
        if ((planned.nodes.empty() && live.empty()) ||
            std::ranges::count(corrupt_shapes, planned.shape) == 0) {
            return std::nullopt;
        }
        const Nodes targets =
            planned.nodes.empty() ? Nodes{live[planned.draw % live.size()]} : planned.nodes;
        const bool flips = planned.shape.starts_with(corrupt_shapes[0]);
        return Fault{
            planned.name,
            (flips ? "power off and a bit flipped " : "power off and a file truncated ") +
                to_text(targets),
            targets,
            PowerFault{
                targets, flips ? 1U : 0U, flips ? 0U : 1U, planned.shape.ends_with("-any-file")}};
    }
};

}  // namespace

const FaultClass& corrupt_class() {
    static const Corrupt instance({
        .name = "corrupt",
        .description = "cuts the power, then flips a bit or truncates a file, on a minority of "
                       "nodes",
        .needs = {.abilities = {Ability::processes, Ability::disks}, .nodes = 3},
        .only_when_asked = true,
    });
    return instance;
}

}  // namespace squall::nemesis
