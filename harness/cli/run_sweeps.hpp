// The modes of `squall run` with many runs. They share one loop, and differ in what they keep and
// how they count. Each returns the exit code.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/cli/real_run.hpp"

namespace squall::harness::cli {

/// Runs seeds until one is bad or the user interrupts. Keeps only the last run that passed. If no
/// reported seed is invalid, a violation of a parallel run or of the calibration is the result.
int run_seeds(const RunOptions& options,
              const request::Planner& planner,
              std::uint64_t base,
              std::optional<experiment::FailedCalibration> calibration);

/// Runs one plan again and again, also after a failure. Keeps the first run of each verdict.
int repeat_plan(const RunOptions& options, const request::Planner& planner);

/// Runs short plans (--search) or copies of one plan (--until-failure) until the first violation.
/// Keeps that run, or one that shows why the result is not valid.
int hunt_failure(const RunOptions& options,
                 const request::Planner& planner,
                 std::uint64_t base,
                 std::optional<experiment::FailedCalibration> calibration);

}  // namespace squall::harness::cli
