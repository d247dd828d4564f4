#include "harness/run/deadlines.hpp"

#include <algorithm>

namespace squall::harness {

Deadlines deadlines_of(Deadlines::Moment now, Deadlines::Moment until, const Plan& plan) {
    const Duration election = plan.timing.election_max;
    const auto end = until + Deadlines::overtime;
    // A cluster that stays down shows that after twice its recovery bound, which a search raises to
    // 16 elections. Recovery gets that long, but at most two thirds of the remaining time.
    const Duration proof =
        2 * (std::max(plan.recovery_bound, 16 * election) + election) + plan.hook_time;
    // For the last runs, those two thirds must cover the usual recovery. They cover all of `proof`
    // if that takes at most a quarter of the campaign's time.
    const Duration usual =
        std::max<Duration>({plan.recovery_bound, 12 * election, std::chrono::seconds(15)}) +
        plan.hook_time;
    const Duration reserve = std::max(3 * usual / 2, std::min(3 * proof / 2, (end - now) / 4));
    return {.last_start = std::min(until, std::max(end - reserve, now + (end - now) / 5)),
            .heal = end - std::min(proof, 2 * (end - now) / 3),
            .end = end};
}

}  // namespace squall::harness
