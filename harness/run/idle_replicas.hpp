// Waits until the members of an idle cluster have applied what their leader has. A leader that
// stops replicating when it has nothing new to send leaves a follower behind, and the first write
// or final read would hide that. The target is the leader's own index, because a new leader need
// not commit the entries of earlier terms before a write. Part of Run; pure.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/run/faults.hpp"
#include "harness/run/recovery.hpp"
#include "harness/run/watch.hpp"

namespace squall::harness {

class IdleReplicas {
  public:
    /// All arguments must outlive it.
    IdleReplicas(const Plan& plan, const ClusterWatch& watch, FaultBook& faults)
        : plan_(plan), watch_(watch), faults_(faults), done_(plan.idle_from == Time{}) {}

    /// Call it when all faults have ended, until it returns true. That takes at most two recovery
    /// bounds. Only a leader that has lasted for a whole bound can leave a node behind.
    [[nodiscard]] bool await(Time now);

    [[nodiscard]] std::optional<Time> next_due(Time now) const {
        return done_ || next_ <= now ? std::nullopt : next_;
    }

    [[nodiscard]] const IdleLag& lag() const { return lag_; }

  private:
    [[nodiscard]] IdleLag find_lag() const;

    const Plan& plan_;
    const ClusterWatch& watch_;
    FaultBook& faults_;
    bool done_;
    std::optional<Time> next_;
    Time begun_{};
    NodeId leader_ = 0;  ///< 0: none is known.
    std::uint64_t term_ = 0;
    Time unchanged_since_{};  ///< Of `leader_` and `term_`.
    IdleLag lag_;
};

}  // namespace squall::harness
