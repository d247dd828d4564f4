// How long a program of the user's own takes to elect another leader, seen from outside: the node
// that serves writes is stopped, and the time until another one serves some is measured. Faults are
// timed by that where --election-timeout is not given. The result is part of the plan, so that a
// stored plan needs no measurement.
#pragma once

#include <optional>
#include <span>

#include "harness/jobs/experiment/process_run.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/support/os/files.hpp"
#include "history/event.hpp"

namespace squall::harness::experiment {

/// Returns a run of the plan's program in which nodes are paused until another one serves. Pure.
[[nodiscard]] Plan election_time_plan(const Plan& plan);

/// Returns the longest time from a pause to a write that another node served, unless a pause ended
/// without such a write. Pure.
[[nodiscard]] std::optional<Duration> election_time(std::span<const history::Event> events);

/// A measuring run that violated safety. Its files last as long as `scratch`.
struct FailedCalibration {
    ProcessRun run;
    std::string directory;
    os::ScratchDirectory scratch;
};

/// Runs that plan, for a few failovers or at most 30 s. Reports the election timeout and
/// returns it in seconds, as a value for the option; if no failover happened, that is the plan's
/// own. The caller lives under a reaper, and must report `failed` if that is set. A simulation only
/// warns of a violation.
[[nodiscard]] std::string measure_election_timeout(const Plan& plan,
                                                   const ProcessRunOptions& run,
                                                   std::optional<FailedCalibration>& failed,
                                                   Tier tier = Tier::processes);

/// Gives the planner a measured election timeout if it lacks one. Returns the added options.
request::Request calibrate(request::Planner& planner,
                           const ProcessRunOptions& run,
                           std::optional<FailedCalibration>& failed);

}  // namespace squall::harness::experiment
