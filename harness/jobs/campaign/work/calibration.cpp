#include "harness/jobs/campaign/work/calibration.hpp"

#include "harness/jobs/experiment/election_time.hpp"
#include "harness/run/deadlines.hpp"

namespace squall::harness::campaign {
namespace {

Trial trial_of(experiment::FailedCalibration& failed, const std::string& directory) {
    Trial trial(std::move(failed.run), failed.directory, std::move(failed.scratch));
    trial.identify(failed.directory);
    trial.results().directory = directory;
    return trial;
}

}  // namespace

std::optional<Trial> calibrate(request::Planner& planner,
                               const CampaignOptions& options,
                               const std::atomic<int>& interruptions) {
    std::optional<experiment::FailedCalibration> failed;
    experiment::ProcessRunOptions run{.stop_requests = &interruptions,
                                      .until_violation = options.search && !options.keep_going};
    if (options.time) {
        const Duration total = *options.time + Deadlines::overtime;
        run.deadlines = {.heal = options.begun + total / 2, .end = options.begun + total};
    }
    experiment::calibrate(planner, run, failed);
    return failed ? std::optional(trial_of(*failed, failed->directory)) : std::nullopt;
}

std::string measure_elections(const Plan& plan,
                              const std::string& out,
                              const std::atomic<int>& interruptions) {
    std::optional<experiment::FailedCalibration> failed;
    std::string seconds =
        experiment::measure_election_timeout(plan, {.stop_requests = &interruptions}, failed);
    if (failed && !out.empty()) {
        trial_of(*failed, out).keep(out);
    }
    return seconds;
}

}  // namespace squall::harness::campaign
