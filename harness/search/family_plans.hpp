// What distinguishes loaded, idle and background plans from short ones. See Method.
#pragma once

#include <cstdint>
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

/// A node that forgets or breaks a promise does harm if it deals with one part of the cluster
/// before and with the rest afterwards. So this isolates half of its peers from `since` until `at`,
/// and then the others. Often, a fast clock then lets the node act first.
void change_sides(
    Draws& draws, const FeatureSet& possible, NodeId node, Time since, Time at, Plan& plan);

/// Replaces all faults with many chances for the node to crash before its disk has caught up.
void draw_early_crashes(Draws& draws, const FeatureSet& possible, NodeId node, Plan& plan);

/// Lets one clock run slow and the others fast for the whole run, just within the drift that a
/// lease tolerates.
void add_bounded_drift(Draws& draws, std::uint32_t tolerated_percent, Plan& plan);

/// If a host's leaders read from a declared lease, aims some of its short plans at that.
void stress_declared_lease(const FeatureSet& possible, const Scope& scope, Plan& plan);

/// Delays all messages for the whole run. On a local network a round trip takes microseconds, so
/// faults would seldom meet a message in flight, and candidates would seldom compete.
void add_latency(Draws& draws, Plan& plan);

}  // namespace squall::harness::search
