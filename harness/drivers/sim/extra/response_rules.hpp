// Part of the check "step-rules": the receiver's rules of the dissertation's Figures 3.1 and 5.3.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "harness/drivers/sim/extra/findings.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class ResponseRules {
  public:
    void observe(const ObservedStep& step, const ObservedNode& node, Findings& findings);

  private:
    struct State {
        raft::Index commit = 0;                   ///< Before the step.
        std::map<raft::Index, raft::Term> terms;  ///< Of its log, by the first index of each.
        raft::Index last = 0;
        /// Responses that are due once the disk is idle, by receiver and index in raft::Message.
        std::set<std::pair<raft::NodeId, std::size_t>> owed;
        /// Requests less responses, by the same key.
        std::map<std::pair<raft::NodeId, std::size_t>, std::int64_t> unanswered;
    };

    [[nodiscard]] static std::optional<raft::Term> term_at(const State& state, raft::Index index);
    static void follow_log(State& state, const ObservedStep& step, const ObservedNode& node);
    static void judge_debts(State& state,
                            const ObservedStep& step,
                            const ObservedNode& node,
                            Findings& findings);

    std::map<raft::NodeId, State> states_;
};

}  // namespace squall::harness::sim
