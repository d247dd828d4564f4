// A service may need longer to start and to be verified than a short plan lasts. Its search
// therefore runs the faults of one short plan after another on the same cluster. They form one
// plan with one history, so the audit covers the keys of all rounds, and a failure replays and
// shrinks like any other. Pure.
#pragma once

#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/search/features.hpp"

namespace squall::harness::search {

/// What a cluster did without faults, when it had the machine to itself.
struct Capacity {
    Duration start{};      ///< Until it served.
    double rate = 0;       ///< Successful operations per second; 0: unknown.
    double cpu_share = 0;  ///< Of the machine, at that rate.

    /// Estimates the share of the machine that a cluster needs for `load` operations per second.
    [[nodiscard]] double cpu_share_at(double load) const;
};

struct Chain {
    std::string workload{};  ///< Replaces the drawn one, unless it is empty.
    /// Classes that come first, each once and alone. Only the first one keeps its place.
    std::vector<std::string> opening{};
    Capacity capacity{};
    bool heavy = false;  ///< The load is a larger share of the capacity.
    /// If elections are fast, the opening is followed only by ramps, at a light load.
    bool ramps = false;
    Duration length_max{};  ///< 0: no round is added, and none is cut.
};

/// Extends a short plan. The opening and the plan's own faults come first. Further rounds follow,
/// each after a restart of all nodes, until the start and the end of the run take about a tenth of
/// its time.
[[nodiscard]] Plan chain_plans(Plan plan, const Chain& chain, const Scope& scope);

}  // namespace squall::harness::search
