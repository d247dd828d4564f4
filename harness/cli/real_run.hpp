// The options of `squall run`, and the steps that all its modes take for one run.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/cli/keep_going.hpp"
#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/experiment/election_time.hpp"
#include "harness/jobs/request/planner.hpp"

namespace squall::harness::cli {

struct RunOptions {
    request::Request plan;
    std::uint64_t seeds = 1;
    std::uint64_t repeat = 0;
    bool measure_elections = false;
    unsigned jobs = 0;  ///< 0: as many as the machine carries.
    std::string out;
    std::string node_binary;
    bool log_stderr = false;
    bool until_violation = false;
    std::string until_check;
    bool shrink = false;
    bool keep_data = false;
    std::string budget;  ///< Of shrinking. Empty: the default.
    bool search = false;
    bool no_shrink = false;
    bool until_failure = false;
    std::string time;  ///< Of a search. Empty: it runs all seeds.
    std::string summary;
    KeepGoingFlags keep_going;
    KeepGoing* groups = nullptr;  ///< If set, it takes the invalid runs, and the sweep continues.
    std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();

    /// Whether many runs look for one failure, and the other runs are not reported.
    [[nodiscard]] bool hunts() const { return search || until_failure; }
};

/// Returns the classes that the user named for a search, or those that a replayed plan still has.
[[nodiscard]] std::vector<std::string> classes_to_hit(const RunOptions& options, const Plan& plan);

/// Runs the plan in `directory`. Concurrent runs show no progress line.
[[nodiscard]] campaign::Trial conduct(const RunOptions& options,
                                      const request::Planner& planner,
                                      const Plan& plan,
                                      const std::string& directory,
                                      const std::atomic<int>& stop_requests);

/// Prints, stores and possibly shrinks the run, and returns the exit code. The verdict is printed
/// before anything is written, because the disk may be the part that failed.
int report_run(const RunOptions& options, campaign::Trial& trial);

[[nodiscard]] campaign::Trial trial_of(experiment::FailedCalibration failed,
                                       const std::string& directory);

}  // namespace squall::harness::cli
