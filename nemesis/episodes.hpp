// Divides a run into episodes of one to three fault classes, with a rest after each. Where all
// classes overlap all the time, the cluster rarely serves, and an isolated leader matters only if
// the others can elect the next one. Pure.
#pragma once

#include <span>
#include <vector>

#include "nemesis/fault_class.hpp"

namespace squall::nemesis {

/// Returns whether a run of this length can give each class an episode.
[[nodiscard]] bool fits_episodes(std::size_t classes, Duration length, Duration election_timeout);

/// Returns the interval that leaves a cluster just enough time to serve between episodes.
[[nodiscard]] Duration usual_episode_interval(Duration election_timeout);

/// Returns a time that is longer than the gaps within an episode, and shorter than any rest.
[[nodiscard]] Duration episode_gap(Duration election_timeout);

/// Like make_schedule. An episode begins new faults for about `interval`. Above the usual interval,
/// a rest is about as long as its episode, so half of the run has faults, as in Maelstrom.
[[nodiscard]] std::vector<PlannedFault> make_episodes(std::span<const FaultClass* const> classes,
                                                      const ScheduleParameters& parameters);

}  // namespace squall::nemesis
