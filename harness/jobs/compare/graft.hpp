// A patch costs what it changes: of a finished build, the commands that have to run again in
// another directory, with the patched files, while everything else is taken from where it is. Pure:
// it gets what ninja says of the build, and writes a build.ninja.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/jobs/compare/ninja_build.hpp"

namespace squall::harness::compare {

inline constexpr const char* probed_suffix = ".probed.s";
/// With counters, the programs are linked with this source, which the caller supplies.
inline constexpr const char* counters_source_name = "counters.cpp";

struct Graft {
    std::string ninja;  ///< The build.ninja; its targets are the programs' names.
    /// Sources that CMake wrote, by their paths in the build directory: to be copied, with the
    /// paths of the checkout's files replaced by those of the patched ones.
    std::vector<std::string> generated;
    /// With counters: the files that the target `assembly` makes. Before the programs are built,
    /// each needs an instrumented copy whose name has `probed_suffix` appended.
    std::vector<std::string> assembly = {};
};

/// Not when the patch changes what is built or a file that the build does not know, or a path has
/// characters that mean something to a shell. `directory`: where it is to be done. `changed`: by
/// the patch, from the top of the tree.
[[nodiscard]] bool can_graft(const FinishedBuild& finished,
                             const std::string& directory,
                             const std::vector<std::string>& changed);

/// Returns the path of a program in a build directory: in bin/, unless its name has a directory.
[[nodiscard]] std::string program_file(const std::string& program);

/// `source`: where the patched tree is. Without changes, the programs are copied.
[[nodiscard]] Graft graft(const FinishedBuild& finished,
                          const std::string& source,
                          const std::vector<std::string>& changed,
                          const std::vector<std::string>& programs,
                          bool counters = false);

/// A generated source for the patched tree.
[[nodiscard]] std::string moved_source(std::string text,
                                       const FinishedBuild& finished,
                                       const std::string& source);

}  // namespace squall::harness::compare
