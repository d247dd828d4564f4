// The two trees of a comparison, as git sees them: the base, and the base with what the patch makes
// of `raft/`. The user's checkout, index and object store are only read: objects that the patch
// makes go to the scratch directory, and no worktree is registered, so that none can be left
// behind.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "harness/jobs/compare/change_sites.hpp"
#include "harness/jobs/compare/changes.hpp"
#include "harness/jobs/compare/comparison.hpp"
#include "harness/support/os/tool.hpp"

namespace squall::harness::compare::work {

struct CompareTrees {
    compare::Side base;
    compare::Side patch;
    std::vector<compare::ChangedFile> changes;  ///< In raft/.
    std::vector<std::string> not_taken;         ///< Changed elsewhere.
    std::vector<std::string> remarks;
};

class GitCheckout {
  public:
    /// The checkout around the current directory. Throws UsageError when there is none.
    GitCheckout(std::string scratch, const std::atomic<int>& stop_requests);

    /// Throws UsageError naming the flag: no such revision, no such file, a patch that does not
    /// apply, not this project.
    [[nodiscard]] CompareTrees trees(const std::string& base, const std::string& patch);

    /// Returns the complete diffs of `trees.changes`, in the same order.
    [[nodiscard]] std::vector<compare::PatchedFile> patched_files(const CompareTrees& trees);

    /// Makes the files below `directory` those of a tree, which it remembers in the file `index`
    /// (an absolute path; both need not exist). Only files that differ are written, so that what
    /// was compiled from the others stays good. Others that git does not know of stay.
    void write_tree(const std::string& tree,
                    const std::string& directory,
                    const std::string& index);

    [[nodiscard]] const std::string& root() const { return root_; }

    /// The build descriptions of a tree, as one text that is the same if they are.
    [[nodiscard]] std::string build_files(const std::string& tree);

  private:
    /// `index`: within the scratch directory, or an absolute path. `files`: where they are.
    [[nodiscard]] os::ToolResult git(std::vector<std::string> words,
                                     const std::string& index = "",
                                     const std::string& files = "");
    std::string must(std::vector<std::string> words,
                     const std::string& index = "",
                     const std::string& files = "");
    [[nodiscard]] std::string commit_of(const std::string& flag, const std::string& revision);
    [[nodiscard]] std::vector<std::string> changed_paths(std::vector<std::string> words);
    void apply_file(const std::string& file, CompareTrees& trees);
    void take_revision(const std::string& revision, CompareTrees& trees);
    void require_project(const std::string& flag, const std::string& tree);

    std::string scratch_;
    const std::atomic<int>& stop_requests_;
    std::string root_;
    std::string objects_;  ///< The user's.
};

}  // namespace squall::harness::compare::work
