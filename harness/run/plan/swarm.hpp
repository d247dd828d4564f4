// Swarm testing (Groce et al. 2012): every seed draws a plan of its own, since many bugs need a
// certain size of cluster, small limits, a rare mix of faults or just one shape of them for a long
// time, which no single configuration has. Pure. What is drawn, and from where to where, stands in
// docs/internals/swarm.md.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/run/plan/draws.hpp"
#include "harness/run/plan/host_offer.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness {

struct SwarmOptions {
    /// Timings and lengths that real processes can keep.
    bool real_time = false;
    /// Also what earlier versions of Squall cannot read in a plan.
    bool newest = true;
    /// If not null, the plan is for this host. The caller adds the program.
    const HostOffer* host = nullptr;
    /// Replaces the drawn timing, for a host that has its own.
    std::optional<NodeTiming> timing = std::nullopt;
    /// Settings of the host that are not sampled, as JSON text.
    std::map<std::string, std::string> fixed_settings{};
    /// Replaces the sampled cluster size.
    std::optional<std::uint32_t> nodes = std::nullopt;
};

/// Everything about a run of the key-value store but the bug. Names only faults that the nodes of
/// raft-node can be given.
[[nodiscard]] Plan swarm_plan(std::uint64_t seed, const SwarmOptions& options = {});

/// Adds what a lease has to withstand: a leader that is cut off while it counts on the others. With
/// the `company` "kill", they die and return at that moment. With "transfer", the leader only hears
/// nothing, and is asked to transfer its role.
void ambush_leader(Draws& draws, Duration lease, std::string_view company, Plan& plan);

/// In some plans for a host that declares restores, replaces all faults by them, or adds a wipe.
void sample_restores(Plan& plan);

}  // namespace squall::harness
