// What distinguishes loaded, idle and background plans from short ones. See Method.
#pragma once

#include <vector>

#include "harness/search/families.hpp"
#include "harness/search/features.hpp"

namespace squall::harness::search {

/// Changes the length and the load that were drawn for a short plan.
void resize_for_family(Method method, const Scope& scope, Plan& plan);

/// Draws all faults of a loaded plan. `drawn` lists the features that may accompany the changes of
/// leader.
void draw_leader_changes(const std::vector<Feature>& drawn,
                         const FeatureSet& possible,
                         const Scope& scope,
                         Plan& plan);

/// Lets the clients stop early, and adds faults that leave a node behind until then.
void make_idle(const FeatureSet& possible, const Scope& scope, Plan& plan);

/// Adds one or two conditions that last for the whole run, if the system allows any.
void add_background(const FeatureSet& possible, const Scope& scope, Plan& plan);

/// Delays all messages for the whole run. On a local network a round trip takes microseconds, so
/// faults would seldom meet a message in flight, and candidates would seldom compete.
void add_latency(Draws& draws, Plan& plan);

}  // namespace squall::harness::search
