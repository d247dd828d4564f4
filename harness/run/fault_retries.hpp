// Extends the main phase while a requested fault class has not taken effect (Plan::retry_faults).
// Overlapping faults can leave a cluster without a leader for every scheduled transfer, for
// example. Each retry therefore waits until all faults have ended and the cluster serves again.
// Before any retry, it waits for Plan::min_ok successful operations, and with
// Plan::full_recovery for those that `coverage` requires.
// A run that needs neither is unchanged. Part of Run; pure.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/run/faults.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// Upper bound on the time that retries add to the main phase.
[[nodiscard]] Duration retry_time_max(const Plan& plan);

class FaultRetries {
  public:
    /// Both arguments must outlive this object.
    FaultRetries(const Plan& plan, FaultBook& faults) : plan_(plan), faults_(faults) {}

    /// Returns whether the main phase continues, and schedules the next retry when it is due. Call
    /// it after every input from the time limit on, until it returns false.
    [[nodiscard]] bool continue_main_phase(Time now,
                                           std::uint64_t succeeded,
                                           std::uint64_t answered);

    /// Records that a client operation succeeded.
    void served() { served_ = true; }

    /// The time at which the current wait is abandoned. Empty unless the main phase was extended.
    [[nodiscard]] std::optional<Time> deadline() const { return deadline_; }

  private:
    const Plan& plan_;
    FaultBook& faults_;
    std::uint32_t rounds_ = 0;
    std::uint64_t answered_ = 0;  ///< At the previous call.
    std::optional<Time> deadline_;
    bool served_ = false;  ///< Since the last fault ended.
    bool idle_ = false;    ///< At the previous call, no fault was active or scheduled.
};

}  // namespace squall::harness
