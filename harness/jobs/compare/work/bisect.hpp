// `squall bisect`: which commit brought a failure, by running one plan on the program of each
// commit as often as the rate of the failure asks for.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::compare::work {

struct BisectOptions {
    std::string good;  ///< Revisions.
    std::string bad;
    std::string build;  ///< For the shell, in the root of a checkout; empty: that of Squall.
    std::string check;  ///< That must fail; empty: one that fails in the bad commit, safety first.
    std::string out;
    std::uint64_t runs = 20;  ///< At most, to see the failure in the bad commit.
    unsigned jobs = 0;        ///< The maximum number of real clusters in parallel; 0: the default.
    std::string repository = ".";  ///< A directory of the checkout that has the commits.
    bool emulates = false;         ///< A program that could run on real processes is simulated.
};

/// The commits under test, from the good one to the bad one.
struct BisectCommits {
    struct Commit {
        std::string id;
        std::string subject;

        [[nodiscard]] std::string words() const { return id.substr(0, 10) + " " + subject; }
    };

    std::vector<Commit> commits;
    /// Makes `executor` run this commit. Returns the build's output if that failed.
    std::function<std::optional<std::string>(const Commit&)> build;
    campaign::Executor& executor;
    std::string out;  ///< An existing directory for failing runs.
};

/// As bisect, on any commits.
[[nodiscard]] int bisect_commits(const BisectOptions& options,
                                 const Plan& plan,
                                 const BisectCommits& subject,
                                 const std::atomic<int>& stop_requests);

/// Prints what each commit came to and the first bad one. Returns the exit code. Under a reaper
/// only. Throws UsageError, Failure, Interrupted.
[[nodiscard]] int bisect(const BisectOptions& options,
                         const Plan& plan,
                         const std::atomic<int>& stop_requests);

}  // namespace squall::harness::compare::work
