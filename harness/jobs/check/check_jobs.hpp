// Judges files side by side in processes of their own: so their memory can be measured, their time
// can be bounded from outside, and what one does to itself harms no other. Small files share a
// process; one that is stopped leaves the rest to the next.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/check/check_file.hpp"

namespace squall::harness::check {

struct CheckJobs {
    std::size_t at_once = 1;
    std::optional<std::chrono::nanoseconds> time;  ///< For each file; what is not judged then is
                                                   ///< unknown.
};

/// `done` gets the results in the order of the files. Call it before any thread exists. Throws
/// Failure when a process cannot be made or dies.
void check_files(const std::vector<std::string>& files,
                 const CheckFileOptions& options,
                 const CheckJobs& jobs,
                 const std::function<void(const CheckedFile&)>& done);

}  // namespace squall::harness::check
