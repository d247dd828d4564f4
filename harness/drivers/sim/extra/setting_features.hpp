// Part of the check "features": the settings that a cluster agrees on, and their effects. The
// functions that return nothing throw FeatureProbe::Broken.
#pragma once

#include "harness/drivers/sim/extra/feature_probe.hpp"

namespace squall::harness::sim {

/// Returns whether the request succeeds, and all nodes then have a settled configuration that
/// satisfies the predicate.
[[nodiscard]] bool changes_to(FeatureProbe& probe,
                              NodeId asked,
                              raft::replica::MembersInput request,
                              const std::function<bool(const raft::Membership&)>& holds);

[[nodiscard]] raft::replica::Input any_write();

void set_settings(FeatureProbe& probe, const raft::Settings& settings);
void try_timeouts(FeatureProbe& probe);
void try_backpressure(FeatureProbe& probe, std::uint64_t limit);
void try_lease(FeatureProbe& probe, std::uint64_t drift_permille);

}  // namespace squall::harness::sim
