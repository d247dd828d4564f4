// The share of writes that each node gets, which is redrawn every Plan::mix_period. A write can
// hide a stale read, because it makes a deposed leader wait for its log, so some nodes get only
// reads. After the main phase, the workload's own mix applies. Part of Run; pure.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/run/cluster.hpp"
#include "harness/run/plan/plan.hpp"
#include "history/random.hpp"
#include "nemesis/active_faults.hpp"

namespace squall::harness {

enum class Blend : std::uint8_t { usual, only_reads, mostly_reads, mostly_writes };

/// Returns whether each generated operation of the plan can be replaced by a read. Queues and locks
/// have no reads, and a watch would wait for a write.
[[nodiscard]] bool can_only_read(const Plan& plan);

/// Returns a request that only reads the same keys. Requires `can_only_read`.
[[nodiscard]] workloads::Request as_read(workloads::Request request);

class Mix {
  public:
    /// `plan` must outlive it.
    explicit Mix(const Plan& plan);

    /// Must be called before operations are invoked at `now`.
    void advance(Time now, const nemesis::ActiveFaults& faults);

    void stop();

    [[nodiscard]] Blend of(NodeId node) const;

    /// The nodes that retried writes and write-once keys must avoid too. A connected leader needs
    /// those writes, so these are the isolated nodes with only reads, or all in a quiet period.
    [[nodiscard]] NodeMask shielded() const { return quiet() ? ~NodeMask{} : shielded_; }

  private:
    [[nodiscard]] Blend drawn(NodeId node) const;
    [[nodiscard]] bool quiet() const;

    const Plan& plan_;
    history::Stream stream_;
    bool varies_;
    std::uint64_t period_ = 0;     ///< The first one has the usual mix, so that keys get values.
    std::vector<FaultId> faults_;  ///< The faults from which `isolated_` was computed.
    NodeMask isolated_ = 0;
    NodeMask shielded_ = 0;  ///< A subset of `isolated_`.
};

}  // namespace squall::harness
