// The stages at which recovery can stop before a cluster has a lasting leader. Pure.
#pragma once

#include <optional>
#include <set>

#include "harness/verdict/triage/period_messages.hpp"

namespace squall::harness::triage::stages {

/// Finds a node that receives several of the messages, and sends none in the whole period.
[[nodiscard]] std::optional<Stoppage> silent_node(const PeriodMessages& judged,
                                                  const Messages& messages);

/// Each of the terms had a leader, but not the same one.
[[nodiscard]] Stoppage changing_leaders(const PeriodMessages& judged,
                                        const std::set<std::uint64_t>& terms);

/// The node led each of the terms.
[[nodiscard]] Stoppage repeated_elections(const PeriodMessages& judged,
                                          NodeId leader,
                                          const std::set<std::uint64_t>& terms);

/// No append has arrived since `since`.
[[nodiscard]] std::optional<Stoppage> election(const PeriodMessages& judged, Time since);

}  // namespace squall::harness::triage::stages
