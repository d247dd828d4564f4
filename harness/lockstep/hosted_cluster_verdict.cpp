// The checks of a hosted cluster after its run, and the invariants that its traces allow.
#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "harness/lockstep/hosted_cluster.hpp"

namespace squall::harness::lockstep {

namespace {

struct NeededTraces {
    std::string_view check;
    std::array<std::string_view, 4> types;
};

/// Without these event types, an invariant would give false positives or prove nothing.
constexpr std::array<NeededTraces, 12> needed_traces{{
    {"election-safety", {"role"}},
    {"vote-once", {"init", "hard_state"}},
    {"durable-hard-state", {"init", "hard_state"}},
    {"log-matching", {"append"}},
    {"truncate-on-conflict", {"append"}},
    {"leader-append-only", {"role", "append"}},
    {"leader-completeness", {"role", "append", "commit"}},
    {"commit-certificate", {"init", "append", "commit", "durable"}},
    {"applied-hash", {"apply"}},
    {"monotone-commit-and-applied", {"apply"}},
    {"membership", {"configuration", "append", "commit"}},
    {"term-growth", {"role", "hard_state"}},
}};

void leave_unjudged(checker::Check& check, const std::string& why) {
    check = {.name = check.name,
             .detector = check.detector,
             .idle = true,
             .details = {"not checked: " + why}};
}

}  // namespace

void HostedCluster::excuse_untraced(checker::Check& check) const {
    const auto* needed = std::ranges::find(needed_traces, check.name, &NeededTraces::check);
    if (needed == needed_traces.end()) {
        return;
    }
    for (const std::string_view type : needed->types) {
        if (!type.empty() && !session_.offer.traces.contains(type)) {
            leave_unjudged(check, fmt::format("the host does not trace {}", type));
            return;
        }
    }
    if (check.name == "term-growth" && !pre_votes_) {
        leave_unjudged(check, "the nodes use no pre-vote");
    }
}

checker::Check HostedCluster::protocol_check() const {
    return violation_.value_or(
        breaches_.check(plan_.host_survives("duplicate") ||
                        std::ranges::count(plan_.fault_classes, "duplicate") > 0));
}

void HostedCluster::conclude(RunRecord& record, std::span<const NodeId> without) {
    for (checker::Check& check : record.trace_checks) {
        excuse_untraced(check);
    }
    if (record.void_reason.empty() && !session_.failed) {
        checker::Check converged = converge(plan_, without);
        if (!session_.offer.traces.contains("apply")) {
            converged.details.emplace_back(
                "only a write was required, because the host does not trace apply");
        }
        if (!session_.failed) {
            record.trace_checks.push_back(std::move(converged));
        }
    }
    for (Member& each : members_) {
        stop(each);
    }
    if (!session_.failed) {
        round_trip();
    }
    record.wiring_checks.push_back(protocol_check());
}

raft::Index HostedCluster::highest_commit(std::span<const NodeId> without) const {
    raft::Index highest = 0;
    for (const Member& each : members_) {
        if (each.node.running() && std::ranges::count(without, each.node.id()) == 0) {
            highest = std::max(highest, each.node.applied());
        }
    }
    return session_.offer.traces.contains("apply") ? highest : 0;
}

std::optional<NodeId> HostedCluster::behind(raft::Index index,
                                            std::span<const NodeId> without) const {
    for (const Member& each : members_) {
        if (each.node.running() && std::ranges::count(without, each.node.id()) == 0 &&
            each.node.applied() < index) {
            return each.node.id();
        }
    }
    return std::nullopt;
}

}  // namespace squall::harness::lockstep
