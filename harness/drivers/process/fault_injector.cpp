#include "harness/drivers/process/fault_injector.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace squall::harness::process {

namespace {

bool holds(const std::vector<NodeId>& nodes, NodeId node) {
    return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

bool cuts_power(const nemesis::Fault& fault, NodeId node) {
    const auto* power = std::get_if<nemesis::PowerFault>(&fault.action);
    return power != nullptr && holds(power->nodes, node);
}

bool pauses(const nemesis::Fault& fault, NodeId node) {
    const auto* pause = std::get_if<nemesis::PauseFault>(&fault.action);
    return pause != nullptr && holds(pause->nodes, node);
}

const std::vector<NodeId>& nodes_of(const nemesis::Fault& fault) {
    static const std::vector<NodeId> none;
    if (const auto* kill = std::get_if<nemesis::KillFault>(&fault.action)) {
        return kill->nodes;
    }
    if (const auto* pause = std::get_if<nemesis::PauseFault>(&fault.action)) {
        return pause->nodes;
    }
    if (const auto* power = std::get_if<nemesis::PowerFault>(&fault.action)) {
        return power->nodes;
    }
    const auto* restart = std::get_if<nemesis::RestartFault>(&fault.action);
    return restart != nullptr ? restart->nodes : none;
}

/// In whatever way.
bool kills(const nemesis::Fault& fault, NodeId node) {
    return holds(nodes_of(fault), node) && !pauses(fault, node);
}

using Effect = std::map<std::string, std::int64_t>;

/// Only what the fault's own rules can have done: another fault may rage on the same link.
Effect link_effect(const nemesis::LinkFault& fault,
                   const LinkReadings& before,
                   const LinkReadings& after) {
    using enum nemesis::MessageRule::Effect;
    Effect effect;
    const auto add = [&](const char* name, std::uint64_t from, std::uint64_t to) {
        effect[name] += static_cast<std::int64_t>(to - from);
    };
    for (const auto& [link, rule] : fault.rules) {
        const LinkCounters& a = before.at(link);
        const LinkCounters& b = after.at(link);
        if (rule.cut) {
            add("messages_cut", a.cut, b.cut);
        }
        if (rule.drop > 0 || rule.message.effect == drop) {
            add("messages_dropped", a.dropped, b.dropped);
        }
        if (rule.delay.count() > 0 || rule.jitter.count() > 0 || rule.message.effect == hold) {
            add("messages_delayed", a.delayed, b.delayed);
        }
        if (rule.duplicate > 0 || rule.message.effect == duplicate) {
            add("messages_duplicated", a.duplicated, b.duplicated);
        }
        if (rule.reorder > 0) {
            add("messages_reordered", a.reordered, b.reordered);
        }
        if (rule.kbit_per_s > 0) {
            add("messages_queued", a.queued, b.queued);
            add("messages_overflowed", a.overflowed, b.overflowed);
        }
    }
    return effect;
}

}  // namespace

void FaultInjector::inject(FaultId id, const nemesis::Fault& fault, Effect effect) {
    active_[id].fault = fault;
    active_[id].measured = std::move(effect);
    if (std::holds_alternative<nemesis::RestartFault>(fault.action)) {
        surface_.report(FaultBegun{id});  // A node may stop serving long before it exits.
    }
    const auto* power = std::get_if<nemesis::PowerFault>(&fault.action);
    if (power == nullptr || fault.triggered) {
        take_hold(id);
        return;
    }
    disks_.await_power_cut(id, power->nodes, [this, id](std::int64_t syncs_held) {
        if (syncs_held > 0) {
            active_.at(id).measured["syncs_interrupted"] = syncs_held;
        }
        take_hold(id);
    });
}

void FaultInjector::take_hold(FaultId id) {
    Active& active = active_.at(id);
    const nemesis::Fault fault = active.fault;
    active.in_force = true;
    begin_measuring_clocks(active);
    in_force_.begin(id, fault);
    if (const auto* disks = std::get_if<nemesis::DiskFault>(&fault.action)) {
        for (const auto& [node, rule] : disks->rules) {
            active.disks_before[node] = disks_.set_rule(node, in_force_.disk(node));
        }
    }
    for (const NodeId node : nodes_of(fault)) {
        if (surface_.up(node) && !(pauses(fault, node) && surface_.paused(node))) {
            active.awaited.insert(node);
        } else if (cuts_power(fault, node)) {
            // What it wrote before it died was still in the machine's memory.
            lose_memory(id, active, node);
        }
    }
    apply(fault, [this, id](LinkReadings readings) {
        active_.at(id).before = std::move(readings);
        begin_if_complete(id);
    });
}

void FaultInjector::heal(FaultId id) {
    const auto found = active_.find(id);
    if (found == active_.end()) {
        return;
    }
    Active& active = found->second;
    active.heal_wanted = true;
    if (!active.begun) {
        return;
    }
    in_force_.end(id);
    if (std::holds_alternative<nemesis::ClockFault>(active.fault.action)) {
        active.measured = clock_effect(active);  // Before the clocks are set right.
    }
    measure_disks(active);
    const nemesis::Fault fault = active.fault;
    apply(fault, [this, id](const LinkReadings& readings) { end(id, readings); });
}

/// Also gives the disks the rules of the remaining faults.
void FaultInjector::measure_disks(Active& active) {
    for (const auto& [node, before] : active.disks_before) {
        const nemesis::DiskRule& rule =
            std::get<nemesis::DiskFault>(active.fault.action).rules.at(node);
        nemesis::add_disk_effect(
            active.measured, rule, before, disks_.set_rule(node, in_force_.disk(node)));
        if (rule.sync_error > 0) {
            std::ranges::move(disks_.take_failed_syncs(node), std::back_inserter(active.lost));
        }
    }
}

void FaultInjector::apply(const nemesis::Fault& fault,
                          std::function<void(LinkReadings)> links_done) {
    if (const auto* links = std::get_if<nemesis::LinkFault>(&fault.action)) {
        std::map<nemesis::Link, nemesis::LinkRule> rules;
        for (const auto& [link, rule] : links->rules) {
            rules.emplace(link, in_force_.rule(link));
        }
        surface_.apply_links(std::move(rules), std::move(links_done));
        return;
    }
    if (const auto* clocks = std::get_if<nemesis::ClockFault>(&fault.action)) {
        for (const auto& [node, rule] : clocks->rules) {
            surface_.set_clock(node, in_force_.clock(node));
        }
    }
    for (const NodeId node : nodes_of(fault)) {
        restate(node);
    }
    links_done({});
}

void FaultInjector::begin_if_complete(FaultId id) {
    Active& active = active_.at(id);
    if (active.begun || !active.in_force || !active.awaited.empty()) {
        return;
    }
    active.begun = true;
    surface_.report(FaultBegun{id});
    if (active.heal_wanted) {
        heal(id);
    }
}

void FaultInjector::end(FaultId id, const LinkReadings& after) {
    Active active = std::move(active_.at(id));
    active_.erase(id);
    Effect effect = std::move(active.measured);
    const auto in_ms = [](Duration duration) -> std::int64_t {
        return std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
    };
    for (const NodeId node : nodes_of(active.fault)) {
        release(active, node);
    }
    const auto bitten = static_cast<std::int64_t>(active.bitten.size());
    if (const auto* links = std::get_if<nemesis::LinkFault>(&active.fault.action)) {
        effect = link_effect(*links, active.before, after);
    } else if (std::holds_alternative<nemesis::KillFault>(active.fault.action)) {
        effect = {{"nodes_killed", bitten}, {"down_ms", in_ms(active.total)}};
    } else if (std::holds_alternative<nemesis::PowerFault>(active.fault.action)) {
        effect["nodes_without_power"] = bitten;
        effect["down_ms"] = in_ms(active.total);
    } else if (std::holds_alternative<nemesis::RestartFault>(active.fault.action)) {
        effect["nodes_stopped"] = bitten;
        effect["down_ms"] = in_ms(active.total);
    } else if (std::holds_alternative<nemesis::PauseFault>(active.fault.action)) {
        effect = {{"nodes_paused", bitten}, {"paused_ms", in_ms(active.total)}};
    }
    surface_.report(FaultEnded{id, std::move(effect), std::move(active.lost)});
}

void FaultInjector::begin_measuring_clocks(Active& active) const {
    const auto* clocks = std::get_if<nemesis::ClockFault>(&active.fault.action);
    if (clocks == nullptr) {
        return;
    }
    for (const auto& [node, rule] : clocks->rules) {
        // The faults that share a clock share what is measured of its offset.
        surface_.measure_clock(node);
        active.clock_changes_before.emplace(node, surface_.read_clock(node).changes);
    }
}

FaultInjector::Effect FaultInjector::clock_effect(const Active& active) const {
    std::int64_t changes = 0;
    Duration offset_max{};
    for (const auto& [node, before] : active.clock_changes_before) {
        const ClockControl::Reading reading = surface_.read_clock(node);
        changes += static_cast<std::int64_t>(reading.changes - before);
        // A thread that was stopped in a read may tell late of an earlier fault's offset.
        if (reading.changes != before) {
            offset_max = std::max(offset_max, reading.offset_max);
        }
    }
    return {{"clock_changes", changes},
            {"clock_offset_ms_max",
             std::chrono::duration_cast<std::chrono::milliseconds>(offset_max).count()}};
}

void FaultInjector::restate(NodeId node) {
    surface_.want(node, in_force_.down(node), in_force_.paused(node));
}

void FaultInjector::on_change(NodeId node, NodeChange change) {
    if (change == NodeChange::killed || change == NodeChange::died) {
        leave_pauses(node);
    }
    for_each_active([&](FaultId id, Active& active) { note_change(id, active, node, change); });
}

void FaultInjector::note_change(FaultId id, Active& active, NodeId node, NodeChange change) {
    switch (change) {
        case NodeChange::started:
            if (kills(active.fault, node)) {
                release(active, node);
            }
            break;
        case NodeChange::paused:
            if (pauses(active.fault, node)) {
                bite(active, node);
                active.awaited.erase(node);
                begin_if_complete(id);
            }
            break;
        case NodeChange::resumed:
            if (pauses(active.fault, node)) {
                release(active, node);
            }
            break;
        case NodeChange::killed:
            if (kills(active.fault, node) && active.awaited.erase(node) > 0) {
                bite(active, node);
                if (cuts_power(active.fault, node)) {
                    lose_memory(id, active, node);
                }
                begin_if_complete(id);
            }
            break;
        case NodeChange::died:
            if (active.awaited.erase(node) > 0) {
                begin_if_complete(id);
            }
            break;
    }
}

/// A node that keeps no state on this disk was only killed, so the fault does not count for it.
void FaultInjector::lose_memory(FaultId id, Active& active, NodeId node) {
    const auto& fault = std::get<nemesis::PowerFault>(active.fault.action);
    DiskResponse loss = disks_.cut_power(node, id, fault);
    active.measured["bytes_lost"] += loss.in_use ? loss.counters.bytes_lost : 0;
    if (loss.in_use && loss.counters.directory_changes_lost > 0) {
        active.measured["directory_changes_lost"] += loss.counters.directory_changes_lost;
    }
    if (fault.bit_flips > 0) {
        active.measured["bits_flipped"] += loss.counters.bits_flipped;
    }
    if (fault.truncations > 0) {
        active.measured["files_truncated"] += loss.counters.files_truncated;
    }
    std::ranges::move(loss.files, std::back_inserter(active.lost));
    if (!loss.in_use) {
        active.bitten.erase(node);
    }
}

/// A node that has ended is not paused any more, and will not be until it runs again.
void FaultInjector::leave_pauses(NodeId node) {
    for_each_active([&](FaultId id, Active& active) {
        if (pauses(active.fault, node)) {
            release(active, node);
            active.awaited.erase(node);
            begin_if_complete(id);
        }
    });
}

/// The visitor may end faults.
void FaultInjector::for_each_active(const std::function<void(FaultId, Active&)>& visit) {
    std::vector<FaultId> ids;
    ids.reserve(active_.size());
    for (const auto& [id, active] : active_) {
        ids.push_back(id);
    }
    for (const FaultId id : ids) {
        if (const auto found = active_.find(id); found != active_.end()) {
            visit(id, found->second);
        }
    }
}

void FaultInjector::bite(Active& active, NodeId node) const {
    active.bitten.insert(node);
    active.since.emplace(node, surface_.now());
}

void FaultInjector::release(Active& active, NodeId node) const {
    if (const auto found = active.since.find(node); found != active.since.end()) {
        active.total += surface_.now() - found->second;
        active.since.erase(found);
    }
}

}  // namespace squall::harness::process
