// The procedures that the manual gives an operator of raft-node. The options of a procedure are
// drawn independently, and so is a network fault that overlaps it, because a procedure that runs
// undisturbed is over within milliseconds.
#include <algorithm>
#include <array>
#include <numeric>

#include <fmt/format.h>

#include "history/random.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/member_words.hpp"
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
constexpr DurationRange procedure_duration{1, 3};
constexpr DurationRange bootstrap_duration{1.5, 5};

/// Independent choices for one entry of the schedule, by name.
class Choices {
  public:
    explicit Choices(std::uint64_t draw) : stream_(draw, "operator") {}

    [[nodiscard]] std::uint32_t between(std::string_view name,
                                        std::uint32_t low,
                                        std::uint32_t high) const {
        return low + static_cast<std::uint32_t>(
                         stream_.below(high - low + 1, history::stream_hash(name), 0));
    }

    [[nodiscard]] bool percent(std::string_view name, std::uint32_t chance) const {
        return between(name, 0, 99) < chance;
    }

  private:
    history::Stream stream_;
};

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
    } else {
        return std::nullopt;
    }
    return MemberFault{nodes, MemberWay::voter, steps};
}

/// Every link to and from `node` gets the rule.
LinkFault links_of(NodeId node, const Nodes& all, const LinkRule& rule) {
    LinkFault links;
    for (const NodeId other : others(all, {node})) {
        links.rules[{node, other}] = rule;
        links.rules[{other, node}] = rule;
    }
    return links;
}

/// Either the target returns over a lossy network, or another node misses the whole procedure.
std::optional<PlannedFault> disturbance_of(const PlannedFault& procedure,
                                           const Nodes& all,
                                           const ScheduleParameters& parameters) {
    const Choices choices(procedure.draw);
    const std::uint32_t kind = choices.between("disturbance", 0, 99);
    const Duration overlap = parameters.election_timeout * choices.between("overlap", 2, 6);
    const NodeId target = procedure.nodes[procedure.draw % procedure.nodes.size()];
    PlannedFault fault;
    if (kind < 45) {
        const std::uint32_t loss = choices.between("loss", 40, 80);
        fault.name = "packet";
        fault.shape = "drop";
        fault.at = procedure.at + procedure.duration;
        fault.duration = overlap;
        fault.nodes = {target};
        fault.detail = fmt::format("drop {} % of the messages of n{}", loss, target);
        fault.action = links_of(target, all, {.drop = loss / 100.0});
    } else if (kind < 80) {
        const NodeId bystander = shuffled(others(all, {target}), procedure.draw).front();
        fault.name = "partition";
        fault.shape = "one";
        fault.at = procedure.at;
        fault.duration = procedure.duration + overlap;
        fault.nodes = {bystander};
        fault.detail = fmt::format("cut off n{}", bystander);
        fault.action = links_of(bystander, all, {.cut = true});
    }
    fault.duration = std::min(fault.duration, parameters.length - fault.at);
    return fault.duration > Duration::zero() ? std::optional(fault) : std::nullopt;
}

class Operator final : public FaultClass {
  public:
    [[nodiscard]] std::string_view name() const override { return "operator"; }

    [[nodiscard]] std::string_view description() const override {
        return "runs operator procedures: grows from one node, shrinks to one, replaces, wipes and "
               "moves nodes, adds one that never starts, and changes priorities and settings";
    }

    [[nodiscard]] Needs needs() const override { return Needs::members; }

    [[nodiscard]] bool only_when_asked() const override { return true; }

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        Nodes all(parameters.nodes);
        std::iota(all.begin(), all.end(), NodeId{1});
        std::vector<PlannedFault> faults;
        Timetable timetable(parameters, name());
        if (all.size() > 1 && !parameters.episode &&
            Choices(timetable.draw(1)).percent("bootstrap", 60)) {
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
            const std::string_view shape = timetable.shape(operator_shapes);
            PlannedFault planned = entry_at(
                timetable, 0, name(), shape, timetable.duration(shape, procedure_duration));
            // Node 1 has the longest past, and repeated procedures on one node interact.
            const Choices choices(planned.draw);
            const NodeId node =
                choices.percent("first", 45) ? 1 : choices.between("node", 1, parameters.nodes);
            planned.nodes = shape == "alone" ? others(all, {node}) : Nodes{node};
            faults.push_back(planned);
            if (auto disturbance =
                    parameters.episode ? std::nullopt : disturbance_of(planned, all, parameters)) {
                faults.push_back(std::move(*disturbance));
            }
            timetable.advance(planned.duration);
        }
        for (std::size_t i = 0; i < faults.size(); ++i) {
            faults[i].id = parameters.first_id + i;
        }
        return faults;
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
            procedure_of(planned.shape, targets, Choices(planned.draw));
        if (!fault || targets.empty() || targets.size() >= view.nodes.size()) {
            return std::nullopt;
        }
        return Fault{planned.name, describe(*fault), targets, *fault};
    }
};

}  // namespace

const FaultClass& operator_class() {
    static const Operator instance;
    return instance;
}

}  // namespace squall::nemesis
