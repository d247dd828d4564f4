// Runs the pauses of a calibration (Plan::probes_failover) one after another. Each begins when the
// cluster serves, and ends as soon as another node serves a write. A fast system is therefore
// measured quickly, and a slow one gets as long as it needs. Part of Run; pure.
#pragma once

#include <optional>

#include "harness/run/faults.hpp"
#include "harness/run/operations.hpp"

namespace squall::harness {

class FailoverProbe {
  public:
    /// Both arguments must outlive this object.
    FailoverProbe(const Plan& plan, FaultBook& faults) : plan_(plan), faults_(faults) {}

    /// Takes each operation that completes in the main phase.
    void see(Time now, const Completed& ended);

    /// Records that the current pause has taken hold.
    void begun(Time now) { paused_at_ = now; }

    /// Records that it is over.
    void ended(Time now);

    /// Returns whether the main phase can end.
    [[nodiscard]] bool done() const { return done_; }

  private:
    const Plan& plan_;
    FaultBook& faults_;
    std::size_t next_ = 0;  ///< Index into the plan's faults.
    std::optional<Time> paused_at_;
    Time rested_at_{};  ///< The maximum during a pause.
    Duration spent_{};
    bool done_ = false;
};

}  // namespace squall::harness
