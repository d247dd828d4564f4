// Finds the places that have to run before a patch can pass. docs/internals/compare-method.md
// states the rules.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/jobs/compare/source_outline.hpp"

namespace squall::harness::compare {

struct DiffLine {
    char mark = ' ';  ///< ' ', '+' or '-'.
    /// In the patched file. A removed line has the number of the line that follows it there.
    std::uint32_t number = 0;
    std::string text;
};

/// Includes both ends.
struct SourceSpan {
    std::size_t file = 0;  ///< Index into PatchSites::files.
    SourcePosition begin;
    SourcePosition end;
};

enum class SiteKind : std::uint8_t { code, declaration, removal };

/// The part of one statement on one added line, or the place of removed code.
struct ChangeSite {
    std::size_t file = 0;
    std::uint32_t line = 0;
    SiteKind kind = SiteKind::code;
    /// The code whose execution shows that the site ran. Of a declaration, any span suffices.
    /// Otherwise, the first span for which the compiler generated code decides.
    std::vector<SourceSpan> evidence;
};

struct PatchedFile {
    std::string path;
    std::vector<DiffLine> lines;  ///< The whole file.
};

struct PatchSites {
    std::vector<PatchedFile> files;
    std::vector<ChangeSite> sites;
    /// Changes that have no place to run, such as build files and removed functions.
    std::vector<std::string> unmeasured;
};

/// Reads the diff of one file, which must have the whole file as its context.
[[nodiscard]] PatchedFile read_patched_file(std::string path, std::string_view diff);

/// Throws Failure if the patch is too large to measure.
[[nodiscard]] PatchSites sites_of(std::vector<PatchedFile> files);

/// Returns the lines of a file that need counters.
[[nodiscard]] std::set<std::uint32_t> watched_lines(const PatchSites& patch, std::size_t file);

/// Returns the patched file with pragmas that turn optimisation off in the functions and types that
/// contain watched lines, because the optimiser merges and moves lines. Line numbers do not change.
[[nodiscard]] std::string unoptimised_source(const PatchSites& patch, std::size_t file);

}  // namespace squall::harness::compare
