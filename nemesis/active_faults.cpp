#include "nemesis/active_faults.hpp"

#include <algorithm>

namespace squall::nemesis {

namespace {

/// Either of two independent events; exact when one of them is impossible.
double either(double a, double b) {
    return a + b - a * b;
}

bool holds(const std::vector<NodeId>& nodes, NodeId node) {
    return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

template <typename NodeFault>
bool any_holds(const std::map<FaultId, Fault>& active, NodeId node) {
    return std::any_of(active.begin(), active.end(), [node](const auto& entry) {
        const auto* fault = std::get_if<NodeFault>(&entry.second.action);
        return fault != nullptr && holds(fault->nodes, node);
    });
}

/// Of the sum of both jitters.
JitterLaw law_of_both(const LinkRule& a, const LinkRule& b) {
    if (a.jitter == Duration::zero()) {
        return b.law;
    }
    return b.jitter == Duration::zero() ? a.law : std::max(a.law, b.law);
}

/// Combines the rules that the faults of one kind have for a node or a link.
template <typename Kind, typename Rule>
Rule combined_rule(const auto& active, const auto& target) {
    Rule combined;
    for (const auto& [id, fault] : active) {
        if (const auto* action = std::get_if<Kind>(&fault.action)) {
            const auto found = action->rules.find(target);
            if (found != action->rules.end()) {
                combined = combine(combined, found->second);
            }
        }
    }
    return combined;
}

}  // namespace

LinkRule combine(const LinkRule& a, const LinkRule& b) {
    const LinkRule& narrower =
        a.kbit_per_s == 0 || (b.kbit_per_s != 0 && b.kbit_per_s < a.kbit_per_s) ? b : a;
    return LinkRule{.cut = a.cut || b.cut,
                    .delay = a.delay + b.delay,
                    .jitter = a.jitter + b.jitter,
                    .law = law_of_both(a, b),
                    .drop = either(a.drop, b.drop),
                    .duplicate = either(a.duplicate, b.duplicate),
                    .reorder = either(a.reorder, b.reorder),
                    .message = std::max(a.message, b.message),
                    .kbit_per_s = narrower.kbit_per_s,
                    .queue = narrower.queue};
}

ClockRule combine(const ClockRule& a, const ClockRule& b) {
    return ClockRule{.rate = a.rate * b.rate, .realtime_jump = a.realtime_jump + b.realtime_jump};
}

DiskRule combine(const DiskRule& a, const DiskRule& b) {
    return DiskRule{.sync_delay = a.sync_delay + b.sync_delay,
                    .stuck = a.stuck || b.stuck,
                    .sync_error = either(a.sync_error, b.sync_error),
                    .write_error = either(a.write_error, b.write_error),
                    .full = a.full || b.full};
}

void ActiveFaults::begin(FaultId id, const Fault& fault) {
    active_.insert_or_assign(id, fault);
    const auto* restart = std::get_if<RestartFault>(&fault.action);
    if (restart == nullptr) {
        return;
    }
    for (const NodeId node : restart->nodes) {
        for (const auto& [name, value] : restart->settings) {
            settings_[node][name] = value;
        }
        if (restart->backup != BackupStep::none) {
            backup_steps_[node] = restart->backup;
        }
    }
}

BackupStep ActiveFaults::take_backup_step(NodeId node) {
    const auto due = backup_steps_.extract(node);
    return due ? due.mapped() : BackupStep::none;
}

void ActiveFaults::end(FaultId id) {
    active_.erase(id);
}

bool ActiveFaults::down(NodeId node) const {
    return killed(node) || any_holds<RestartFault>(active_, node);
}

bool ActiveFaults::killed(NodeId node) const {
    return any_holds<KillFault>(active_, node) || any_holds<PowerFault>(active_, node);
}

bool ActiveFaults::paused(NodeId node) const {
    return any_holds<PauseFault>(active_, node);
}

bool ActiveFaults::off_schedule(NodeId node) const {
    return any_holds<StallFault>(active_, node) || any_holds<CallFault>(active_, node);
}

std::optional<StallFault> ActiveFaults::stall(NodeId node, NodePart part) const {
    std::optional<StallFault> found;
    for (const auto& [id, fault] : active_) {
        const auto* each = std::get_if<StallFault>(&fault.action);
        if (each != nullptr && each->part == part && holds(each->nodes, node)) {
            found = *each;
        }
    }
    return found;
}

LinkRule ActiveFaults::rule(Link link) const {
    return combined_rule<LinkFault, LinkRule>(active_, link);
}

DiskRule ActiveFaults::disk(NodeId node) const {
    return combined_rule<DiskFault, DiskRule>(active_, node);
}

std::optional<MemberWay> ActiveFaults::member(NodeId node) const {
    std::optional<MemberWay> way;
    for (const auto& [id, fault] : active_) {
        const auto* member = std::get_if<MemberFault>(&fault.action);
        if (member != nullptr && holds(member->nodes, node)) {
            way = std::max(way, std::optional(member->way));
        }
    }
    return way;
}

ClockRule ActiveFaults::clock(NodeId node) const {
    return combined_rule<ClockFault, ClockRule>(active_, node);
}

}  // namespace squall::nemesis
