// How both sides of a comparison are run: built from revisions, or as the commands that were named.
#pragma once

#include <string>

#include "harness/jobs/compare/work/build.hpp"
#include "harness/jobs/compare/work/host_coverage.hpp"
#include "harness/jobs/compare/work/options.hpp"
#include "harness/jobs/compare/work/processes.hpp"
#include "harness/jobs/compare/work/session.hpp"

namespace squall::harness::compare::work {

struct ComparedSides {
    BuiltSide base;
    BuiltSide patch;
    campaign::NodeProgram real_base;
    campaign::NodeProgram real_patch;
    /// Not null if the sides are hosts.
    std::shared_ptr<campaign::Simulator> base_host;
    std::shared_ptr<campaign::Simulator> patch_host;
    std::shared_ptr<const HostCoverage> host_coverage;  ///< Of the patch; null: not measured.
    /// For plans that come from flags: the base's system, and its plans unless one is replayed.
    std::optional<Plan> like;
    std::optional<request::Planner> planner;
    std::shared_ptr<const compare::ProbeMap> probes;  ///< Of the patch; null: not measured.
    std::vector<std::string> api_programs;  ///< Names of the example services that both sides have.

    bool emulated = false;  ///< The simulators run `real_base` and `real_patch` unchanged.
    bool sampled = false;   ///< See share_samples.

    /// Both have a simulator.
    [[nodiscard]] bool simulated() const {
        return emulated || base_host || (!base.simulator.empty() && !patch.simulator.empty());
    }

    /// Returns the sides of Squall's own Raft as whole programs in the simulator.
    [[nodiscard]] ComparedSides in_emulator() const {
        ComparedSides whole;
        whole.real_base = real_base;
        whole.real_patch = real_patch;
        whole.emulated = true;
        return whole;
    }

    /// Returns the simulator of one side. Unless it is a host, it is a new child process of the
    /// calling thread, whose errors go to `log`.
    [[nodiscard]] std::shared_ptr<campaign::Executor> simulator(
        bool of_patch, const std::string& log, const std::atomic<int>& stop_requests) const;
};

/// Fills in what the session says of the sides. Equal trees are not built. Throws UsageError,
/// BuildError, Failure and Interrupted.
[[nodiscard]] ComparedSides build_sides(const CompareOptions& options,
                                        const std::string& scratch,
                                        CompareSession& session);

/// The same for commands, settings, and revisions of the user's repository.
[[nodiscard]] ComparedSides user_sides(const CompareOptions& options,
                                       const std::string& scratch,
                                       CompareSession& session);

}  // namespace squall::harness::compare::work
