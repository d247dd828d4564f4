// The lines of a source file without comments, for any language with the comments of C or of
// Python. It parses no statements: line_sites.hpp takes the structure from the indentation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/jobs/compare/change_sites.hpp"

namespace squall::harness::compare {

struct CodeLine {
    std::uint32_t number = 0;
    std::size_t indent = 0;  ///< The bytes before `text`.
    std::string text;        ///< Not empty. Inner comments are blanks, so columns stay valid.
    bool changed = false;
};

/// Returns the lines that have code before the patch (`mark` is '-') or after it ('+').
[[nodiscard]] std::vector<CodeLine> code_lines(const PatchedFile& file, char mark);

/// Returns the identifiers, keywords and numbers. They refer to `text`.
[[nodiscard]] std::vector<std::string_view> names_in(std::string_view text);

[[nodiscard]] std::string_view without_blanks(std::string_view text);

}  // namespace squall::harness::compare
