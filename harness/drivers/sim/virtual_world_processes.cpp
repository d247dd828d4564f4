// Starts, timers, writes and ends of the nodes of a simulated cluster.
#include <algorithm>
#include <utility>

#include "harness/drivers/sim/between.hpp"
#include "harness/drivers/sim/virtual_world.hpp"

namespace squall::harness::sim {

namespace {

constexpr Duration restart_min = std::chrono::milliseconds(20);
constexpr Duration restart_max = std::chrono::milliseconds(100);

}  // namespace

void VirtualWorld::on(NodeStarts&& event) {
    Seat& owner = seat(event.node);
    if (event.order == owner.start_order && !owner.machine->up() && !owner.broken) {
        owner.unpowered = false;
        triggers_.started(event.node);
        start_node(event.node);
    }
}

/// The disk executes a batch of calls at once, and a crash takes back those that have not begun. So
/// a fault at a call's start precedes its effect, as on a mounted disk that holds the call.
void VirtualWorld::announce_calls(const Seat& owner) {
    using Event = nemesis::TriggerEvent;
    using Call = DiskCall::Kind;
    if (!watches_disks_) {
        return;
    }
    for (const DiskCall& call : owner.machine->disk().calls()) {
        const Event event = call.kind == Call::write    ? Event::write
                            : call.kind == Call::rename ? Event::rename
                            : call.kind == Call::sync || call.kind == Call::directory_sync
                                ? Event::fsync
                                : Event::start;
        if (call.start != Time::max()) {
            events_.push(
                call.start,
                DiskCalled{owner.machine->id(), owner.machine->incarnation(), event, call.file});
        }
    }
}

void VirtualWorld::on(DiskCalled&& event) {
    const VirtualMachine& machine = *seat(event.node).machine;
    if (machine.up() && machine.incarnation() == event.incarnation) {
        happened({.event = event.event, .node = event.node, .kind = event.file});
    }
}

void VirtualWorld::await_free(Seat& owner, Time busy_until) {
    if (!owner.free_awaited && busy_until != Time::max()) {
        owner.free_awaited = true;
        events_.push(busy_until, NodeFree{owner.machine->id(), owner.machine->incarnation()});
    }
}

void VirtualWorld::write_began(Seat& owner, std::optional<Time> end) {
    if (end) {
        announce_calls(owner);
    }
    await_disk(owner, end);
    if (end && owner.power_cut_due) {
        const std::uint64_t bits = power_stream_.bits(owner.machine->id(), ++owner.power_cuts);
        const Duration longest = std::min<Duration>(*end - now_, power_cut_max);
        events_.push(now_ + between(bits, {}, longest + Duration(1)),
                     PowerFails{owner.machine->id(), owner.machine->incarnation()});
    }
}

void VirtualWorld::await_disk(Seat& owner, std::optional<Time> end) {
    if (end && *end != Time::max()) {
        events_.push(*end, WriteEnds{owner.machine->id(), owner.machine->incarnation()});
    }
}

void VirtualWorld::set_timer(Seat& owner) {
    // A timer that fires too early only sets itself again, so a deadline that moves away, as it
    // does with every heartbeat, needs no event of its own.
    const Time deadline = owner.machine->next_deadline(now_);
    if (deadline < owner.timer_at) {
        owner.timer_at = deadline;
        events_.push(deadline, TimerFires{owner.machine->id(), ++owner.timer});
    }
}

void VirtualWorld::on(TimerFires&& event) {
    Seat& owner = seat(event.node);
    if (event.timer != owner.timer) {
        return;
    }
    owner.timer_at = Time::max();
    if (!owner.machine->running()) {
        return;
    }
    if (owner.machine->next_deadline(now_) > now_) {
        set_timer(owner);
        return;
    }
    step_node(event.node, true);
}

void VirtualWorld::on(NodeFree&& event) {
    Seat& owner = seat(event.node);
    if (event.incarnation == owner.machine->incarnation()) {
        owner.free_awaited = false;
        step_node(event.node, false);
    }
}

void VirtualWorld::crashed(Seat& owner,
                           std::string how,
                           std::string last_words,
                           bool by_fault,
                           std::vector<std::string> stack) {
    inputs_.emplace_back(NodeExited{.node = owner.machine->id(),
                                    .how = std::move(how),
                                    .last_words = std::move(last_words),
                                    .by_fault = by_fault,
                                    .for_ever = by_fault,
                                    .stack = std::move(stack)});
    owner.broken = true;
    kill(owner);
}

void VirtualWorld::order_start(Seat& owner, Duration delay) {
    events_.push(now_ + delay, NodeStarts{owner.machine->id(), ++owner.start_order});
}

void VirtualWorld::kill(Seat& owner) {
    ++owner.start_order;  // A start under way is killed, too.
    ++owner.timer;
    owner.timer_at = Time::max();
    owner.free_awaited = false;
    owner.machine->kill(now_);
    if (const auto fault = std::exchange(owner.power_cut_due, std::nullopt)) {
        owner.machine->lose_power(now_);
        owner.unpowered = true;
        owner.machine->corrupt(*fault);
    }
    ledger_.node_died(now_, owner.machine->id());
    node_ended(owner.machine->id());
    tell_changes(owner);
}

/// Power that fails between two writes takes nothing, so it often waits for the next write and
/// fails at some moment of that.
void VirtualWorld::cut_power_soon(Seat& owner, const nemesis::PowerFault& fault) {
    const std::uint64_t bits = power_stream_.bits(owner.machine->id(), ++owner.power_cuts);
    if (!owner.machine->running() || bits % 4 == 0) {
        cut_power(owner, fault);
        return;
    }
    owner.power_cut_due = fault;
    events_.push(now_ + power_cut_max,
                 PowerFails{owner.machine->id(), owner.machine->incarnation()});
}

void VirtualWorld::on(PowerFails&& event) {
    Seat& owner = seat(event.node);
    if (owner.power_cut_due && event.incarnation == owner.machine->incarnation()) {
        cut_power(owner, *owner.power_cut_due);
    }
}

void VirtualWorld::cut_power(Seat& owner, nemesis::PowerFault fault) {
    owner.power_cut_due = std::move(fault);
    kill(owner);
}

/// A failed call is final: after a failed fsync nothing is known, and trying again would lie.
void VirtualWorld::die_of_disk(Seat& owner) {
    inputs_.emplace_back(NodeExited{.node = owner.machine->id(),
                                    .how = "its disk failed",
                                    .last_words = owner.machine->doom(),
                                    .by_fault = true});
    kill(owner);
    restart(owner);
}

void VirtualWorld::restart(Seat& owner) {
    const NodeId id = owner.machine->id();
    if (!faults_.down(id) && !owner.machine->up()) {
        const std::uint64_t bits = start_stream_.bits(id, owner.start_order);
        order_start(owner, between(bits, restart_min, restart_max));
    }
}

void VirtualWorld::resume(Seat& owner) {
    if (!owner.machine->up()) {
        return;
    }
    owner.machine->resume();
    if (!owner.machine->doom().empty()) {
        die_of_disk(owner);
        return;
    }
    node_resumed(owner.machine->id());
    if (owner.machine->up()) {
        set_timer(owner);
        tell_changes(owner);
    }
}

}  // namespace squall::harness::sim
