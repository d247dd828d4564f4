// Execution counts from the coverage tools of other languages: LCOV files and Go's text profiles.
// go_counters.hpp reads Go's binary files into the same form.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/jobs/compare/source_outline.hpp"

namespace squall::harness::compare {

/// Source text with one counter: a basic block of Go, or a whole line of LCOV.
struct CountedBlock {
    SourcePosition end;  ///< Excluded.
    std::uint64_t count = 0;
    friend bool operator==(const CountedBlock&, const CountedBlock&) = default;
};

/// By the position at which each block begins.
using CountedBlocks = std::map<SourcePosition, CountedBlock>;

/// By the tool's name for each source file.
using LineProfile = std::map<std::string, CountedBlocks>;

/// Adds the counts of a text in either format. Other text adds nothing. Throws Failure,
/// with the line number, if it is malformed.
void add_text_profile(std::string_view text, LineProfile& profile);

/// Returns the profile's name for each of the repository's `paths` that it covers. Absolute names
/// must lie under `root`. Others, such as Go's import paths, are matched by the prefix that
/// explains most of them, because file names alone are ambiguous.
[[nodiscard]] std::map<std::string, std::string> profile_names(
    const LineProfile& profile, const std::string& root, const std::vector<std::string>& paths);

}  // namespace squall::harness::compare
