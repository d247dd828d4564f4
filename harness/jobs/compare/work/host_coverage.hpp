// The coverage of a patch to a host. Coverage tools write their counts when the process exits, so
// each measured run has a process and a directory of its own.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/jobs/compare/coverage.hpp"
#include "harness/jobs/compare/line_profile.hpp"
#include "harness/jobs/compare/work/user_checkout.hpp"
#include "harness/support/os/files.hpp"

namespace squall::harness::compare::work {

/// A temporary directory for the counts of one process.
class ProfileDirectory {
  public:
    [[nodiscard]] std::string path() const { return directory_.path(); }

    /// Returns the variables that tell the process where to write.
    [[nodiscard]] std::map<std::string, std::string> environment() const;

    /// Returns an empty profile if there are no files. Throws Failure if they give no counts.
    [[nodiscard]] LineProfile read() const;

    /// Identifies the blocks that ran, for search::Observation::code. Unreadable counts give none.
    [[nodiscard]] std::vector<std::uint64_t> blocks() const;

  private:
    os::ScratchDirectory directory_{""};
};

/// Starts the plan's host once, and returns whether it writes counts that the user has not
/// directed elsewhere. Throws Failure if it is no host.
[[nodiscard]] bool writes_coverage(const Plan& plan);

struct HostCoverage {
    std::shared_ptr<const ProbeMap> map;
    std::map<std::string, std::string> names = {};  ///< See `profile_names`.

    /// A process that died before it wrote its counts has reached nothing.
    [[nodiscard]] RunCoverage of_run(const ProfileDirectory& directory) const;
};

/// Starts the plan's host once, and relates its counters to the changes of the checkout since the
/// commit `base`. Returns null if it writes no counts. Throws Failure if it is no host.
[[nodiscard]] std::shared_ptr<const HostCoverage> find_host_coverage(const Plan& plan,
                                                                     UserCheckout& checkout,
                                                                     const std::string& base);

}  // namespace squall::harness::compare::work
