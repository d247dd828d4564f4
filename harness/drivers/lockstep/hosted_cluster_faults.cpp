// The faults that hosted nodes carry out themselves, and those that Raft's rules must know.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/lockstep/hosted_cluster.hpp"
#include "harness/support/failure.hpp"
#include "nemesis/host_faults.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::lockstep {

void HostedCluster::require_declared_faults() const {
    for (const auto& [name, values] : plan_.changeable_settings) {
        if (!nemesis::changes_settings(plan_.faults)) {
            break;  // Another revision of the host need not have values that the plan never uses.
        }
        const auto offered = session_.offer.settings.find(name);
        for (const std::string& value : values) {
            if (offered == session_.offer.settings.end() ||
                std::ranges::count(offered->second, value) == 0) {
                throw Failure(
                    fmt::format("the host does not list the value {} for {}; remove it from the "
                                "plan's changeable_settings",
                                quoted_line(value),
                                quoted_line(name)));
            }
        }
    }
    for (const nemesis::PlannedFault& fault : plan_.faults) {
        const std::string variant = nemesis::required_declaration(fault);
        const std::string needed = fault.name == "operator" ? fault.name
                                   : variant.empty() && nemesis::uses_backups(fault.name)
                                       ? "restore"
                                       : variant;
        if (!needed.empty() && std::ranges::count(session_.offer.faults, needed) == 0) {
            throw Failure(fmt::format("the host does not declare the fault {} of the plan",
                                      quoted_line(needed)));
        }
    }
}

void HostedCluster::faults_changed() {
    for (Member& each : members_) {
        const NodeId id = each.node.id();
        // A library that counts ticks also loses time while it is paused or waits for its disk.
        const bool late = faults_.clock(id) != nemesis::ClockRule{} || faults_.paused(id) ||
                          faults_.disk(id) != nemesis::DiskRule{} || faults_.off_schedule(id);
        if (std::exchange(each.timers_late, late) != late) {
            observer_.rules().clock_fault(each.node.server(), late);
        }
        if (each.node.up() && tell_stalls(each)) {
            advance(each);
        }
    }
}

bool HostedCluster::tell_stalls(Member& owner) {
    HostedNode& node = owner.node;
    bool changed = false;
    for (std::size_t i = 0; i < owner.stalls.size(); ++i) {
        const auto part = static_cast<nemesis::NodePart>(i);
        const std::optional<nemesis::StallFault> stall = faults_.stall(node.id(), part);
        if (std::exchange(owner.stalls.at(i), stall) == stall) {
            continue;
        }
        std::string fields = fmt::format(
            R"("type":"stall","part":"{}","on":{})", to_string(part), stall.has_value());
        if (stall) {
            fields += fmt::format(R"(,"seed":{},"one_in":{},"max_ms":{})",
                                  history::Stream(stall->seed, "stall")
                                      .below(INT32_MAX, node.id(), node.incarnation()),
                                  stall->one_in,
                                  stall->max_ms);
        }
        node.deliver(node.line_from_squall(fields));
        changed = true;
    }
    return changed;
}

void HostedCluster::make_calls(FaultId id) {
    const auto found = faults_.active().find(id);
    const auto* call = found == faults_.active().end()
                           ? nullptr
                           : std::get_if<nemesis::CallFault>(&found->second.action);
    if (call == nullptr) {
        return;
    }
    const std::uint64_t round = calls_made_[id]++;
    for (const NodeId target : call->nodes) {
        HostedNode& node = member(target).node;
        if (node.running()) {
            observer_.rules().called(node.server());
            node.offer(node.line_from_squall(fmt::format(
                R"("type":"action","name":"{}","seed":{})",
                call->name,
                history::Stream(call->seed, "action").below(INT32_MAX, target, round))));
            advance(member(target));
        }
    }
    if (call->period > Duration{}) {
        events_.push(now_ + call->period, sim::HostAlarm{sim::HostAlarm::Kind::call, id});
    }
}

}  // namespace squall::harness::lockstep
