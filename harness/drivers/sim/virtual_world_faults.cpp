// Injects and heals the faults of a simulated cluster.
#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/drivers/sim/virtual_world.hpp"

namespace squall::harness::sim {

namespace {

/// Returns the nodes of a kill or a restart, or null. Only emulated programs stop gracefully.
const std::vector<NodeId>* killed_by(const nemesis::Action& action) {
    if (const auto* kill = std::get_if<nemesis::KillFault>(&action)) {
        return &kill->nodes;
    }
    const auto* restart = std::get_if<nemesis::RestartFault>(&action);
    return restart == nullptr ? nullptr : &restart->nodes;
}

}  // namespace

void VirtualWorld::inject(FaultId id, const nemesis::Fault& fault) {
    faults_.begin(id, fault);
    if (begin_own_fault(id, fault)) {
        inputs_.emplace_back(FaultBegun{id});
        return;
    }
    if (std::holds_alternative<nemesis::MemberFault>(fault.action)) {
        members_book_.begin(id, fault);
        inputs_.emplace_back(FaultBegun{id});
        return;
    }
    faults_changed();
    FaultLedger::Readings before = read(fault.action);
    const std::vector<NodeId> hit = take_hold(fault);
    ledger_.begin(now_, id, fault, hit, network_, std::move(before));
    inputs_.emplace_back(FaultBegun{id});
    refresh_rules(fault.action);
    if (std::holds_alternative<nemesis::CallFault>(fault.action)) {
        on(HostAlarm{HostAlarm::Kind::call, id});
    }
}

std::vector<NodeId> VirtualWorld::take_hold(const nemesis::Fault& fault) {
    const nemesis::Action& action = fault.action;
    std::vector<NodeId> hit;
    const auto runs = [this](NodeId id) { return seat(id).machine->running(); };
    if (const auto* killed = killed_by(action)) {
        for (const NodeId id : *killed) {
            if (seat(id).machine->up()) {
                hit.push_back(id);
            }
            kill(seat(id));
        }
    } else if (const auto* off = std::get_if<nemesis::PowerFault>(&action)) {
        for (const NodeId id : off->nodes) {
            if (seat(id).machine->up()) {
                hit.push_back(id);
            }
            if (fault.triggered) {
                cut_power(seat(id), *off);
            } else {
                cut_power_soon(seat(id), *off);
            }
        }
    } else if (const auto* paused = std::get_if<nemesis::PauseFault>(&action)) {
        for (const NodeId id : paused->nodes) {
            Seat& target = seat(id);
            if (target.machine->running()) {
                hit.push_back(id);
                target.machine->pause();
                tell_changes(target);
            }
        }
    } else if (const auto* stall = std::get_if<nemesis::StallFault>(&action)) {
        std::ranges::copy_if(stall->nodes, std::back_inserter(hit), runs);
    } else if (const auto* call = std::get_if<nemesis::CallFault>(&action)) {
        std::ranges::copy_if(call->nodes, std::back_inserter(hit), runs);
    }
    return hit;
}

void VirtualWorld::heal(FaultId id) {
    const auto found = faults_.active().find(id);
    if (found == faults_.active().end()) {
        return;
    }
    const nemesis::Action action = found->second.action;
    if (heal_own_fault(id, action)) {
        faults_.end(id);
        return;
    }
    if (std::holds_alternative<nemesis::MemberFault>(action)) {
        faults_.end(id);
        members_book_.heal(id);
        return;
    }
    auto effect = ledger_.end(now_, id, network_, read(action));
    faults_.end(id);
    faults_changed();
    let_go(action);
    inputs_.emplace_back(FaultEnded{id, std::move(effect)});
}

void VirtualWorld::arm(FaultId id, const nemesis::Trigger& trigger) {
    triggers_.arm(id, trigger);
}

void VirtualWorld::disarm(FaultId id) {
    triggers_.disarm(id);
    for (auto& [sender, send] : std::exchange(held_messages_, {})) {
        if (triggers_.holds(sender)) {
            held_messages_.emplace_back(sender, std::move(send));
        } else {
            send();
        }
    }
}

bool VirtualWorld::happened(const nemesis::NodeEvent& event) {
    const std::vector<Triggered> fired = triggers_.see(now_, event);
    inputs_.insert(inputs_.end(), fired.begin(), fired.end());
    return !fired.empty();
}

void VirtualWorld::send_after_faults(nemesis::Link link,
                                     std::string_view kind,
                                     std::function<void()> send) {
    happened({.node = link.from, .receiver = link.to, .kind = kind});
    if (triggers_.holds(link.from)) {
        held_messages_.emplace_back(link.from, std::move(send));
    } else {
        send();
    }
}

void VirtualWorld::let_go(const nemesis::Action& action) {
    refresh_rules(action);
    if (const auto* off = std::get_if<nemesis::PowerFault>(&action)) {
        for (const NodeId id : off->nodes) {
            if (seat(id).power_cut_due) {
                cut_power(seat(id), *seat(id).power_cut_due);
            }
            restart(seat(id));
        }
    } else if (const auto* killed = killed_by(action)) {
        for (const NodeId id : *killed) {
            restart(seat(id));
        }
    } else if (const auto* paused = std::get_if<nemesis::PauseFault>(&action)) {
        for (const NodeId id : paused->nodes) {
            if (!faults_.paused(id) && seat(id).machine->paused()) {
                resume(seat(id));
            }
        }
    }
}

void VirtualWorld::refresh_rules(const nemesis::Action& action) {
    if (const auto* links = std::get_if<nemesis::LinkFault>(&action)) {
        for (const auto& [link, unused] : links->rules) {
            network_.set_rule(link, faults_.rule(link), seat(link.to).machine->running());
        }
    } else if (const auto* clocks = std::get_if<nemesis::ClockFault>(&action)) {
        for (const auto& [id, unused] : clocks->rules) {
            Seat& owner = seat(id);
            owner.machine->set_clock(now_, faults_.clock(id));
            if (owner.machine->running()) {
                set_timer(owner);
            }
        }
    } else if (const auto* disks = std::get_if<nemesis::DiskFault>(&action)) {
        for (const auto& [id, unused] : disks->rules) {
            Seat& owner = seat(id);
            await_disk(owner, owner.machine->set_disk_rule(now_, faults_.disk(id)));
        }
    }
}

FaultLedger::Readings VirtualWorld::read(const nemesis::Action& action) const {
    FaultLedger::Readings readings;
    if (const auto* clocks = std::get_if<nemesis::ClockFault>(&action)) {
        for (const auto& [id, unused] : clocks->rules) {
            readings.clocks.emplace(id, seat(id).machine->clock_reading());
        }
    } else if (const auto* disks = std::get_if<nemesis::DiskFault>(&action)) {
        for (const auto& [id, unused] : disks->rules) {
            readings.disks.emplace(id, seat(id).machine->disk().counters());
        }
    } else if (const auto* power = std::get_if<nemesis::PowerFault>(&action)) {
        for (const NodeId id : power->nodes) {
            readings.disks.emplace(id, seat(id).machine->disk().counters());
        }
    }
    return readings;
}

}  // namespace squall::harness::sim
