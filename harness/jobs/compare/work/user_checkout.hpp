// A private copy of the user's repository, in which revisions of the user's program are built. The
// user's own checkout is only read.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/compare/work/bisect.hpp"

namespace squall::harness::compare::work {

class UserCheckout {
  public:
    using Commit = BisectCommits::Commit;

    /// Clones the repository around `directory` into `tree`. All members throw UsageError if git
    /// fails, and os::Interrupted.
    UserCheckout(const std::string& tree,
                 const std::atomic<int>& stop_requests,
                 const std::string& directory = ".");

    /// `name` is the flag or argument that gave the revision.
    [[nodiscard]] Commit commit(const std::string& name, const std::string& revision);

    /// From the good one to the bad one, along first parents.
    [[nodiscard]] std::vector<Commit> commits(const std::string& good, const std::string& bad);

    /// Checks out the commit, applies `patch_file` if one is named, and runs the shell command.
    /// Returns its output if it fails.
    [[nodiscard]] std::optional<std::string> build(const Commit& commit,
                                                   const std::string& command,
                                                   const std::string& patch_file = "");

    /// The root of this copy.
    [[nodiscard]] const std::string& tree() const { return tree_; }

    /// These describe the revision that was built last, without the effects of its build.
    [[nodiscard]] std::vector<std::string> files();
    [[nodiscard]] std::vector<std::string> changed_since(const std::string& base);
    /// The diff has the whole file as its context.
    [[nodiscard]] std::string whole_diff(const std::string& base, const std::string& path);

    /// Returns the path in this copy of a file of the user's checkout; other paths as they are.
    [[nodiscard]] std::string moved(const std::string& path) const;

    /// Returns the plan with its program and its definition's folder in this copy.
    [[nodiscard]] Plan moved(Plan plan) const;

    /// Returns whether the node's command, environment or configuration names a path in this copy.
    /// Otherwise every revision runs the same program. Throws UsageError naming `flag` if it runs a
    /// file of the user's checkout.
    [[nodiscard]] bool runs_own_files(const std::string& flag, const Plan& plan) const;

    /// Throws the UsageError for a program that no revision changes.
    [[noreturn]] static void refuse(const std::string& flag, const Plan& plan);

  private:
    void apply(const std::string& patch_file);
    std::string git(std::vector<std::string> words, const std::string& problem);

    const std::atomic<int>& stop_requests_;
    std::string root_;
    std::string tree_;
    std::string content_ = "HEAD";  ///< The git object that was last built, with its patch.
    std::string log_;               ///< Of git and of builds.
};

}  // namespace squall::harness::compare::work
