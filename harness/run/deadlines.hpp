// Divides the time of a campaign, so that it ends at most `overtime` after its budget. Pure.
//
// A cluster that never recovers is the last to end, so merely abandoning late runs would hide
// liveness failures. All runs therefore heal early enough to show their recovery.
#pragma once

#include <chrono>

#include "harness/run/plan/plan.hpp"

namespace squall::harness {

struct Deadlines {
    using Moment = std::chrono::steady_clock::time_point;

    static constexpr Duration overtime = std::chrono::seconds(12);

    Moment last_start = Moment::max();  ///< No run but the first starts later.
    Moment heal = Moment::max();        ///< Ends the main phase; no later check is skipped.
    Moment end = Moment::max();         ///< Makes the run void.
};

/// Returns the deadlines of a campaign or run that starts `now`, for a budget that ends at `until`.
[[nodiscard]] Deadlines deadlines_of(Deadlines::Moment now,
                                     Deadlines::Moment until,
                                     const Plan& plan);

}  // namespace squall::harness
