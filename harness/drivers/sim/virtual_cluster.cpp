#include "harness/drivers/sim/virtual_cluster.hpp"

#include <algorithm>
#include <utility>

namespace squall::harness::sim {

namespace {

[[nodiscard]] bool wants_check(const Plan& plan, std::string_view name) {
    return std::ranges::count(plan.extra_checks, name) > 0;
}

}  // namespace

VirtualCluster::VirtualCluster(const Plan& plan,
                               TraceFeed& traces,
                               MessageLog& messages,
                               bool assertions_off,
                               Application* application)
    : VirtualWorld(plan,
                   traces,
                   messages,
                   [](NodeId node, std::uint32_t address) {
                       return "n" + std::to_string(node) + "/" + std::to_string(address);
                   }),
      planned_(plan),
      application_(application),
      members_change_(changes_members(plan)),
      founders_(founders_of(plan)),
      members_stream_(plan.seed, "members"),
      tries_features_(wants_check(plan, "features") && application == nullptr) {
    rules_ = RuleAudit(plan.ignored_checks);
    if (wants_check(plan, "step-rules") && application == nullptr) {
        step_rules_.emplace(plan.limits.value_or(NodeLimits{}));
    }
    if (wants_check(plan, "storage-rules") && application == nullptr) {
        storage_rules_.emplace(plan.seed);
    }
    if (wants_check(plan, "input-rules") && application == nullptr) {
        input_rules_.emplace(plan.seed);
    }
    for (NodeId id = 1; id <= plan.nodes; ++id) {
        members_.emplace_back(plan, id, assertions_off, application);
        if (members_book_.identity(id).joins) {
            members_.back().node.join_as(id);
        }
        add(members_.back(), members_.back().node);
    }
    start_polling(plan);
}

void VirtualCluster::conclude(RunRecord& record, std::span<const NodeId> without) {
    // One alone has nobody to promise anything to.
    if (record.plan.nodes > 1) {
        record.trace_checks.push_back(rules_.checks().front());
    }
    if (record.void_reason.empty()) {
        record.trace_checks.push_back(converge(record, without));
        if (record.trace_checks.back().verdict == checker::Verdict::valid) {
            record.trace_checks.push_back(await_answers(record.plan, without));
        }
        if (tries_features_ && without.empty() &&
            record.trace_checks.back().verdict == checker::Verdict::valid) {
            try_features(record);
        }
    }
    record.trace_checks.push_back(answers());
    std::ranges::move(members_book_.checks(), std::back_inserter(record.trace_checks));
    std::vector<checker::Check> checks = rules_.checks();
    if (record.plan.nodes == 1) {
        checks.erase(checks.begin());
    }
    checker::rules::merge_checks(record.trace_checks, std::move(checks));
    record.rules = rules_.statuses();
    const auto add = [&record](const auto& rules) {
        if (rules) {
            record.trace_checks.push_back(rules->check());
        }
    };
    add(step_rules_);
    add(storage_rules_);
    add(input_rules_);
}

raft::Index VirtualCluster::highest_commit(std::span<const NodeId> without) const {
    raft::Index highest = 0;
    for (const Member& each : members_) {
        if (each.node.running() && std::ranges::count(without, each.node.id()) == 0) {
            highest = std::max(highest, each.node.status().commit);
        }
    }
    return highest;
}

}  // namespace squall::harness::sim
