// The number of completed operations that makes a run worth judging. Run continues until it has
// them, and `coverage` requires them.
#pragma once

#include <algorithm>
#include <cstdint>

#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// The operations before the final phase; 0: as many as there is time for.
[[nodiscard]] inline std::uint64_t operations_asked(const Plan& plan) {
    if (plan.operations) {
        return plan.operations->size();
    }
    const Duration busy =
        plan.idle_from > Time{} ? std::min(plan.idle_from, plan.time_limit) : plan.time_limit;
    const auto drawn = static_cast<std::uint64_t>(plan.rate * history::to_seconds(busy));
    return drawn - std::min<std::uint64_t>(drawn, plan.deleted_operations.size());
}

inline constexpr std::uint64_t answers_enough = 100;

/// Only a quarter, because faults may keep a correct cluster from serving most of the time.
[[nodiscard]] inline std::uint64_t answers_wanted_of(std::uint64_t asked) {
    return std::clamp<std::uint64_t>((asked + 3) / 4, 1, answers_enough);
}

[[nodiscard]] inline std::uint64_t answers_wanted(const Plan& plan) {
    return plan.rate == 0 ? answers_enough : answers_wanted_of(operations_asked(plan));
}

}  // namespace squall::harness
