// The basis of a verdict in words, the same in the terminal, Markdown, JUnit and HTML.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness::report {

struct BasisRow {
    std::string label;
    std::string text;
};

/// Empty for a void run, and for results without a basis.
[[nodiscard]] std::vector<BasisRow> basis_rows(const Results& results);

/// Begins a remark that the report shows above the findings.
inline constexpr std::string_view known_defect_note =
    "this matches a known defect (docs/found.md): ";

/// Returns the remarks, and then the deviations of all checks.
[[nodiscard]] std::vector<std::string> run_notes(const Results& results);

}  // namespace squall::harness::report
