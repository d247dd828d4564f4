// Abstracts a run's traces to the states at its protocol events. A state has no ids, terms or
// indices, so runs of different sizes share states, and the rare ones mark situations that few runs
// reach. It needs only traces, and so suits any Raft.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "checker/trace/trace.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::search {

struct Moment {
    /// The kind of event, whether there are leases, and the standing of the event's node and of the
    /// leader: role, term and whether it is saved, log, membership and a recent restart.
    std::uint64_t state = 0;
    Time at{};  ///< Since the start of the main phase.
    NodeId node = 0;
};

/// Returns the moments of the main phase, which began at `origin`, in order. The records must be in
/// the order of their times.
[[nodiscard]] std::vector<Moment> moments_of(const Plan& plan,
                                             Time origin,
                                             std::span<const checker::TraceRecord> traces);

/// Returns the different standings of all nodes after these records.
[[nodiscard]] std::set<std::uint64_t> standings_after(const Plan& plan,
                                                      std::span<const checker::TraceRecord> traces);

}  // namespace squall::harness::search
