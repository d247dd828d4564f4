#include "harness/drivers/process/first_start.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "harness/run/plan/crash_points.hpp"
#include "harness/support/failure.hpp"
#include "history/assert.hpp"

namespace squall::harness::process {

FirstStart::FirstStart(const Plan& plan,
                       NodeDisks& disks,
                       FaultInjector& injector,
                       std::function<void(const Input&)> report)
    : disks_(disks), injector_(injector), report_(std::move(report)) {
    for (const nemesis::PlannedFault& fault : plan.faults) {
        if (fault.when && interrupts_first_start(fault)) {
            interruptions_.emplace(fault.id,
                                   Interruption{.name = fault.name, .trigger = *fault.when});
        }
    }
}

void FirstStart::run(boost::asio::io_context& io,
                     const RunningNodes& nodes,
                     const StartingNodes& state,
                     Duration bound) {
    int starts = 1;
    for (auto& [id, each] : interruptions_) {
        each.armed = nodes.wiring.repeats_first_start();
        if (each.armed) {
            disks_.arm(id, each.trigger);
            ++starts;
        }
    }
    try {
        start_nodes(io, nodes, state, bound * starts);
    } catch (const Failure& failure) {
        const bool stopped = nodes.stop_requests != nullptr && *nodes.stop_requests > 0;
        if (stopped || failures_.empty() || failures_.size() < state.died.size()) {
            failures_.clear();
            const bool crashed = std::ranges::any_of(
                nodes.processes, [this](const auto& node) { return interrupted(node.first); });
            if (stopped || !crashed) {
                throw;
            }
            throw Failure(std::string("after a fault had interrupted a first start, ") +
                          failure.what());
        }
    }
    for (const auto& [node, process] : nodes.processes) {
        serves(node);
    }
    const auto deadline = std::chrono::steady_clock::now() + bound;
    while (busy()) {
        if (io.run_one_until(deadline) == 0) {
            throw Failure("a node that was killed in its first start did not end");
        }
    }
    starting_ = false;
}

void FirstStart::serves(NodeId node) {
    for (auto& [id, each] : interruptions_) {
        if (each.trigger.node == node && std::exchange(each.armed, false)) {
            disks_.disarm(id);
        }
    }
}

void FirstStart::report(const Input& input) {
    const auto own = [this](const auto* about) {
        return about != nullptr && interruptions_.contains(about->id);
    };
    if (const auto* event = std::get_if<nemesis::Triggered>(&input); own(event)) {
        crash(*event);
    } else if (const auto* begun = std::get_if<FaultBegun>(&input); own(begun)) {
        disks_.disarm(begun->id);
    } else if (const auto* ended = std::get_if<FaultEnded>(&input); own(ended)) {
        interruptions_.at(ended->id).result = *ended;
    } else if (const auto* exit = std::get_if<NodeExited>(&input);
               exit != nullptr && starting_ && interrupted(exit->node)) {
        failures_.push_back(*exit);
        failures_.back().how += " after a crash in its first start";
    } else {
        report_(input);
    }
}

void FirstStart::crash(const nemesis::Triggered& event) {
    Interruption& interruption = interruptions_.at(event.id);
    SQUALL_ASSERT(interruption.armed);
    interruption.armed = false;
    interruption.event = event;
    nemesis::Fault fault{.name = interruption.name,
                         .targets = {event.node},
                         .action = nemesis::KillFault{{event.node}},
                         .triggered = true};
    if (fault.name == "power") {
        fault.action = nemesis::PowerFault{.nodes = {event.node}};
    }
    injector_.inject(event.id, fault);
    injector_.heal(event.id);
}

bool FirstStart::busy() const {
    return std::ranges::any_of(interruptions_, [](const auto& entry) {
        return entry.second.event && !entry.second.result;
    });
}

bool FirstStart::interrupted(NodeId node) const {
    return std::ranges::any_of(interruptions_, [node](const auto& entry) {
        return entry.second.trigger.node == node && entry.second.result;
    });
}

bool FirstStart::arm(FaultId id) {
    const auto found = interruptions_.find(id);
    if (found == interruptions_.end()) {
        return false;
    }
    if (const auto& event = found->second.event) {
        report_(*event);
    }
    return true;
}

bool FirstStart::inject(FaultId id) {
    if (!interruptions_.contains(id)) {
        return false;
    }
    report_(FaultBegun{id});
    return true;
}

bool FirstStart::heal(FaultId id) {
    const auto healed = interruptions_.extract(id);
    if (!healed) {
        return false;
    }
    report_(healed.mapped().result.value_or(FaultEnded{.id = id}));
    if (!failures_.empty() && !interrupted(failures_.front().node)) {
        for (const NodeExited& exit : std::exchange(failures_, {})) {
            report_(exit);
        }
        report_(ViolationFound{});
    }
    return true;
}

}  // namespace squall::harness::process
