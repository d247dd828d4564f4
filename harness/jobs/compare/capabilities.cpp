#include "harness/jobs/compare/capabilities.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "history/notes.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::compare {
namespace {

struct Reign {
    NodeId node = 0;
    Time begin{};
    std::optional<Time> stepped_down = {};  ///< A crash does not count.
};

/// Returns the leaderships that the traces show, in the order of their beginnings.
std::vector<Reign> reigns_in(std::span<const checker::TraceRecord> traces, Time origin) {
    std::vector<Reign> reigns;
    std::map<std::pair<NodeId, std::uint64_t>, std::size_t> open;
    for (const checker::TraceRecord& record : traces) {
        const auto* role = std::get_if<checker::TraceRole>(&record.body);
        if (role == nullptr) {
            continue;
        }
        const std::pair life(record.node, record.incarnation);
        const Time at = Time(record.raw_time_ns) - origin;
        if (role->role != "leader") {
            if (const auto ended = open.extract(life)) {
                reigns[ended.mapped()].stepped_down = at;
            }
        } else if (open.try_emplace(life, reigns.size()).second) {
            reigns.push_back({record.node, at});
        }
    }
    std::ranges::stable_sort(reigns, {}, &Reign::begin);
    return reigns;
}

struct OperatorRequest {
    NodeId target = 0;
    Time begin{};
    Time end = Time::max();
    bool took_effect = false;
};

std::map<std::uint64_t, OperatorRequest> requests_in(const RunRecord& record,
                                                     std::string_view name,
                                                     const std::string& effect) {
    std::map<std::uint64_t, OperatorRequest> requests;
    for (const history::Event& event : record.events) {
        if (!event.fault || event.fault->name != name) {
            continue;
        }
        const history::FaultRecord& fault = *event.fault;
        if (fault.phase == history::FaultPhase::begin) {
            requests[fault.id] = {fault.targets.empty() ? 0 : fault.targets[0].node, event.time};
        } else if (fault.phase == history::FaultPhase::end) {
            requests[fault.id].end = event.time;
            requests[fault.id].took_effect =
                fault.effect.contains(effect) && fault.effect.at(effect) > 0;
        }
    }
    return requests;
}

/// Many systems report no roles. But if a node serves again within an election timeout, and another
/// one served in between, one of the two was a follower.
CapabilityUse follower_service_in(const RunRecord& record, bool mutations) {
    std::map<NodeId, Time> served_at;
    NodeId server = 0;
    CapabilityUse use;
    for (const history::Event& event : record.events) {
        if (history::begins(event, history::RunPhase::heal)) {
            break;  // A failover may follow.
        }
        if (event.node == 0 || workloads::is_mutation(event.function) != mutations) {
            continue;
        }
        if (event.type == history::EventType::invoke) {
            use.attempts += server != 0 && event.node != server ? 1U : 0U;
        } else if (event.type == history::EventType::ok) {
            const auto before = served_at.find(event.node);
            if (before != served_at.end() && event.node != server &&
                event.time - before->second < record.plan.timing.election_max) {
                ++use.completed;
            }
            server = event.node;
            served_at[server] = event.time;
        }
    }
    // Nodes that serve far apart may be successive leaders as well as slow followers.
    use.attempts = std::max(use.attempts, use.completed);
    return use.works() || served_at.size() == 1 ? use : CapabilityUse();
}

}  // namespace

const Capability* find_capability(std::string_view name) {
    const auto* found = std::ranges::find(capabilities, name, &Capability::name);
    return found == capabilities.end() ? nullptr : found;
}

CapabilityUse transfers_in(const RunRecord& record, std::span<const checker::TraceRecord> traces) {
    std::vector<Reign> reigns = reigns_in(traces, record.monotonic_origin);
    const bool traced = !reigns.empty();
    for (const history::Event& event : record.events) {
        if (const auto seen = traced ? std::nullopt : history::leader_observed_in(event)) {
            reigns.push_back({seen->number, event.time});
        }
    }
    const Duration gap_max = record.plan.timing.election_min * 3 / 4;
    CapabilityUse use;
    for (const auto& [id, request] : requests_in(record, "transfer", "leaders_changed")) {
        const auto next = std::ranges::upper_bound(reigns, request.begin, {}, &Reign::begin);
        if (next == reigns.begin() || std::prev(next)->node == request.target) {
            continue;
        }
        ++use.attempts;
        if (next != reigns.end() && next->node == request.target && next->begin <= request.end) {
            const std::optional<Time> left = std::prev(next)->stepped_down;
            const bool prompt = left && std::chrono::abs(next->begin - *left) < gap_max;
            use.completed += (traced ? prompt : request.took_effect) ? 1U : 0U;
        }
    }
    return use;
}

CapabilityUse member_changes_in(const RunRecord& record) {
    CapabilityUse use;
    for (const auto& [id, request] : requests_in(record, "member", "members_changed")) {
        ++use.attempts;
        use.completed += request.took_effect ? 1U : 0U;
    }
    return use;
}

CapabilityUses uses_in(const RunRecord& record, std::span<const checker::TraceRecord> traces) {
    return {transfers_in(record, traces),
            member_changes_in(record),
            follower_service_in(record, false),
            follower_service_in(record, true)};
}

std::optional<Plan> calm_plan(Plan plan, const Capability& capability, std::uint64_t choice) {
    const Duration timeout = plan.timing.election_max;
    plan.fault_classes.clear();
    plan.heal_quorum_only = false;
    plan.operations.reset();
    plan.operations_wait = false;
    plan.deleted_operations.clear();
    if (capability.fault.empty()) {
        plan.faults.clear();
        plan.time_limit = 8 * timeout;
        plan.pinned_clients = std::min(plan.concurrency, plan.nodes);
        return plan;
    }
    // The shape `unheard` includes a partition.
    std::erase_if(plan.faults, [&](const nemesis::PlannedFault& fault) {
        return fault.name != capability.fault || fault.shape == "unheard";
    });
    if (plan.faults.empty()) {
        return std::nullopt;
    }
    const nemesis::PlannedFault chosen = plan.faults[choice % plan.faults.size()];
    plan.faults = {{.id = chosen.id,
                    .name = chosen.name,
                    .shape = chosen.shape,
                    .at = 3 * timeout,
                    .duration = std::max(chosen.duration, 5 * timeout),
                    .draw = chosen.draw}};
    plan.time_limit = plan.faults[0].at + plan.faults[0].duration + timeout;
    return plan;
}

}  // namespace squall::harness::compare
