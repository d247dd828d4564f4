// Waits until the members of an idle cluster have applied what their leader has. A leader that
// stops replicating when it has nothing new to send leaves a follower behind, and the first write
// or final read would hide that. The target is the leader's own state, because a new leader need
// not commit the entries of earlier terms before a write. Part of Run; pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/faults.hpp"
#include "harness/run/recovery.hpp"
#include "harness/run/replica_reads.hpp"
#include "harness/run/watch.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

class IdleReplicas {
  public:
    /// All arguments must outlive it.
    IdleReplicas(const Plan& plan, RunOutput& output, const ClusterWatch& watch, FaultBook& faults)
        : plan_(plan), watch_(watch), faults_(faults), reads_(plan, output) {}

    /// All faults have ended, and the final reads are due at `requests_due` at the latest. Only a
    /// member that is behind a lasting leader delays them further, by up to a recovery bound.
    void start(Time now, Time requests_due, const workloads::Generator& workload);

    /// Returns whether the wait is over.
    [[nodiscard]] bool await(Time now);

    void complete(OpId op, const Answer& answer) { reads_.complete(op, answer); }

    [[nodiscard]] std::optional<Time> next_due() const {
        return reading_ ? reads_.next_due() : next_;
    }

    [[nodiscard]] const IdleFacts& facts() const { return facts_; }

    /// Is empty unless reads have decided the comparison.
    [[nodiscard]] const ReplicaComparison& replicas() const { return replicas_; }

  private:
    struct Lag {
        NodeId node = 0;  ///< 0: there is none.
        std::string clause{};
        bool silent = false;  ///< The node's state is unknown.
    };

    [[nodiscard]] std::vector<NodeId> members() const;
    /// Returns the leader, or without one the member that is furthest ahead.
    [[nodiscard]] NodeId reference() const;
    [[nodiscard]] Lag find_lag() const;
    void decide(Time now);
    void end(Time now, checker::Verdict verdict, NodeId node = 0, std::string reason = {});

    const Plan& plan_;
    const ClusterWatch& watch_;
    FaultBook& faults_;
    ReplicaReads reads_;
    std::vector<workloads::Request> requests_;  ///< Empty: the nodes report their indices.
    bool reading_ = false;
    std::optional<Time> next_;  ///< The next comparison. Empty: it is not waiting.
    Time requests_due_{};
    NodeId leader_ = 0;  ///< 0: none is known.
    std::uint64_t term_ = 0;
    Time unchanged_since_{};        ///< Of `leader_` and `term_`.
    std::uint64_t target_ = 0;      ///< It stays fixed, because a system may write by itself.
    std::optional<Time> deadline_;  ///< For reaching `target_`.
    IdleFacts facts_;
    ReplicaComparison replicas_;
};

}  // namespace squall::harness
