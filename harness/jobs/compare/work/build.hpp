// Builds one side: the simulator and the node program of a tree, with the same flags on both sides.
// Finished programs are kept in the cache, by the tree and the compiler that they were made from.
// The cache also holds one build tree, which is changed from one side to the next. It compiles only
// the objects that the checkout's build cannot lend (object_reuse.hpp). If that tree is in use, the
// side is built in the scratch directory.
#pragma once

#include <atomic>
#include <map>
#include <string>
#include <vector>

#include "harness/jobs/compare/graft.hpp"
#include "harness/jobs/compare/probes.hpp"
#include "harness/jobs/compare/work/trees.hpp"

namespace squall::harness::compare::work {

struct BuiltSide {
    std::string node;       ///< raft-node.
    std::string simulator;  ///< squall-runner; empty: it could not be built.
    std::string problem;    ///< Why it could not.
    bool from_cache = false;
    std::vector<compare::Probe> probes = {};
    std::string not_instrumented = {};  ///< Why the programs lack the counters that were asked for.
    /// The paths of those of BuildOptions::examples that the revision has, by name.
    std::map<std::string, std::string> examples = {};
};

/// A side does not compile: what the compiler said.
class BuildError {
  public:
    BuildError(std::string side, std::string what)
        : side_(std::move(side)), what_(std::move(what)) {}

    /// "the patch, fix.patch,"
    [[nodiscard]] const std::string& side() const { return side_; }

    /// Lines, each with its end.
    [[nodiscard]] const std::string& what() const { return what_; }

  private:
    std::string side_;
    std::string what_;
};

struct BuildOptions {
    std::string role;  ///< "base" or "patch".
    std::string cache;
    std::string scratch;
    std::string log;  ///< Of this side, in the comparison's directory.
    unsigned jobs = 2;
    std::string base_tree;
    std::vector<std::string> changed;            ///< By this side, of that tree.
    const compare::PatchSites* sites = nullptr;  ///< The code to count; null: none.
    std::vector<std::string> examples = {};      ///< Names of API programs to build as well.
    const std::atomic<int>* stop_requests = nullptr;
};

/// Throws BuildError when raft-node cannot be built, Failure when nothing could be.
[[nodiscard]] BuiltSide build_side(GitCheckout& checkout,
                                   const compare::Side& side,
                                   const BuildOptions& options);

}  // namespace squall::harness::compare::work
