// Lends the objects of the checkout's optimized build to the build of another revision.
//
// That build is an ordinary CMake build, so the revision may add files or change flags. Before it
// runs, each object whose command and inputs are the same in both builds is copied to a staging
// directory. A compiler launcher takes an object from there if it can, and otherwise compiles it.
// The checkout is only read.
#pragma once

#include <atomic>
#include <cstddef>
#include <string>
#include <vector>

#include "harness/jobs/compare/ninja_build.hpp"

namespace squall::harness::compare::work {

/// Precedes every compilation of a build that is configured with `reuse_option`.
inline constexpr const char* reuse_launcher = "sh reuse.sh ";

/// Writes the launcher into a build directory, and returns the CMake option that selects it.
[[nodiscard]] std::string reuse_option(const std::string& build);

/// Returns a CMake variable of the checkout's optimized build, or an empty string.
[[nodiscard]] std::string checkout_setting(const std::string& root, const std::string& name);

/// Replaces the staged objects of `wanted` with those that the checkout at `root` can lend, and
/// returns their number. `wanted` must be configured with the checkout's compiler.
[[nodiscard]] std::size_t stage_objects(const std::string& root,
                                        const compare::FinishedBuild& wanted,
                                        const std::string& scratch,
                                        const std::atomic<int>* stop_requests);

}  // namespace squall::harness::compare::work
