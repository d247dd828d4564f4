// A burst is one to three faults that start within an election timeout and involve one node. Faults
// that are scheduled independently rarely meet in the few milliseconds in which a protocol step is
// open.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/search/features.hpp"

namespace squall::harness::search {

struct Burst {
    Time at{};
    NodeId focus = 1;                ///< The target of the faults that do not aim at a role.
    std::span<const Feature> kinds;  ///< One fault for each; `is_fault` must hold.
    std::uint64_t draw = 0;          ///< Equal draws give equal shapes, offsets and durations.
    /// Synced data of the last node may be damaged. Not where members change, since it could
    /// become part of every majority.
    bool rot = false;
};

/// Appends the burst's faults to the plan. Call `tidy_faults` afterwards.
void add_burst(const Burst& burst, Plan& plan, const Scope& scope = {});

/// Sorts the faults, and cuts them off at the time limit.
void tidy_faults(Plan& plan);

/// Returns the classes of the possible faults, and "duplicate" if messages may be copied.
[[nodiscard]] std::vector<std::string> usable_classes(const Plan& plan, const Scope& scope);

}  // namespace squall::harness::search
