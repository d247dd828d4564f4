// Part of the check "step-rules": client sessions (dissertation §6.3). It checks their contract,
// and leaves open which idle session a full table forgets.
#pragma once

#include <cstdint>
#include <map>

#include "harness/drivers/sim/extra/findings.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::sim {

class SessionRules {
  public:
    explicit SessionRules(const NodeLimits& limits)
        : limit_(limits.max_sessions), guard_(limits.session_guard) {}

    void observe(const ObservedStep& step, const ObservedNode& node, Findings& findings);

  private:
    struct Session {
        std::uint64_t sequence = 0;
        raft::Index used = 0;
    };

    void apply(const ObservedNode& node,
               raft::Index index,
               raft::SessionEffect request,
               bool took_effect,
               Findings& findings);

    std::size_t limit_;
    raft::Index guard_;
    std::map<raft::LogId, raft::SessionEffect> requests_;  ///< In some log, and not yet applied.
    std::map<std::uint64_t, Session> sessions_;            ///< Including forgotten ones.
    raft::Index applied_ = 0;
    raft::Index idle_to_ = 0;  ///< Some leader has let the sessions up to here expire.
};

}  // namespace squall::harness::sim
