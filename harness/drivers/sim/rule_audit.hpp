// Reports the steps of Squall's own Raft to checker/rules. It contains no rule.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checker/rules/rules.hpp"
#include "checker/rules/step.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class RuleAudit {
  public:
    explicit RuleAudit(std::vector<std::string> ignored = {});

    /// Precedes the first step of each incarnation.
    void started(raft::NodeId server, std::uint64_t incarnation, const FoundOnDisk& found);
    /// Returns the model of the node that took the step. `now` is on the clock of the run.
    const ObservedNode& observe(const ObservedStep& step, history::Time now = {});

    /// The server's disk was emptied on purpose.
    void forget(raft::NodeId server) {
        cluster_.forget(server);
        rules_.lost_state(server);
    }

    [[nodiscard]] const ObservedCluster& cluster() const { return cluster_; }

    /// The first is always "durable-acknowledgement".
    [[nodiscard]] std::vector<checker::Check> checks() const;

    [[nodiscard]] std::vector<checker::RuleStatus> statuses() const { return rules_.statuses(); }

  private:
    void translate_inputs(const ObservedStep& step);
    void translate_outputs(const ObservedStep& step, history::Time now);
    void translate_state(const ObservedStep& step, const ObservedNode& node);
    [[nodiscard]] checker::rules::ConfigurationUse numbered(const raft::Membership& used,
                                                            const raft::Membership* logged) const;

    ObservedCluster cluster_;
    checker::rules::RuleChecker rules_;
    checker::rules::Step step_;  ///< Reused, to keep its buffers.
    std::vector<raft::NodeId> founders_;

    std::vector<raft::NodeId> mistaken_;  ///< A peer has addressed them by another server's disk.
};

}  // namespace squall::harness::sim
