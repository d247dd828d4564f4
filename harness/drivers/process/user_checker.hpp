// Runs the [checker] command of a service on the directory of a finished run.
#pragma once

#include <atomic>
#include <string>

#include "harness/run/record.hpp"

namespace squall::harness::process {

/// Adds the check `user-checker` to the record, or makes the run void if the command is broken.
/// Does nothing without such a command, or if the run is incomplete.
void run_user_checker(const std::string& directory,
                      const std::atomic<int>* stop_requests,
                      RunRecord& record);

}  // namespace squall::harness::process
