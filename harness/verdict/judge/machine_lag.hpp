// A slow machine excuses a missed deadline only if it was slow at that time.
#pragma once

#include <algorithm>

#include "harness/run/record.hpp"

namespace squall::harness {

/// Returns the worst lag that can have affected the period, or that of the whole run if the times
/// of the lags are unknown.
[[nodiscard]] inline Duration worst_lag(const RunRecord& record, Time from, Time to) {
    if (record.lag.samples.empty()) {
        return record.lag.loop_lag_max;
    }
    // Waits for a CPU are summed over an election timeout, and an election may follow them.
    const Duration margin = 2 * record.plan.timing.election_max;
    Duration worst{};
    for (const LagSample& sample : record.lag.samples) {
        if (sample.at + margin >= from && sample.at - sample.lag - margin <= to) {
            worst = std::max(worst, sample.lag);
        }
    }
    return worst;
}

[[nodiscard]] inline bool machine_stalled(const RunRecord& record, Time from, Time to) {
    return 2 * worst_lag(record, from, to) > record.plan.timing.election_max;
}

}  // namespace squall::harness
