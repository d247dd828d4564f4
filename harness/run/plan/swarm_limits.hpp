// The limits at which nodes turn clients away or forget something. With their usual values no short
// run comes near them. Part of the swarm, and pure like it.
#pragma once

#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// In some runs a few of them are small. Everything else about the plan is drawn already.
/// `factor` multiplies the probability of each.
void draw_small_limits(Plan& plan, bool real_time, std::uint64_t factor = 1);

/// Gives `percent` of the plans the latency of a cluster that spans several sites. Unlike a fault,
/// it outlasts the healing. Call it after the limits have been drawn.
void draw_distance(Plan& plan, std::uint64_t percent);

}  // namespace squall::harness
