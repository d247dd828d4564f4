// The file in which the processes of an instrumented build count their probes.
#pragma once

#include <memory>
#include <string>

#include "harness/jobs/compare/coverage.hpp"
#include "harness/support/os/files.hpp"

namespace squall::harness::compare::work {

class CounterFile {
  public:
    /// Creates a temporary file. Throws Failure.
    explicit CounterFile(std::shared_ptr<const compare::ProbeMap> map);

    /// The value for compare::counters_variable.
    [[nodiscard]] const std::string& path() const { return path_; }

    /// Returns what ran since the previous call, and resets the counters. No process may be
    /// counting meanwhile. Throws Failure.
    compare::RunCoverage take();

  private:
    std::shared_ptr<const compare::ProbeMap> map_;
    os::ScratchDirectory directory_{""};
    std::string path_;
};

}  // namespace squall::harness::compare::work
