// The words of the system under test that a report quotes: warnings and errors from the logs of the
// involved nodes, and error responses.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/report/material.hpp"

namespace squall::harness::report {

/// Returns the warnings and errors around the headline's finding, in the order of time. An unknown
/// run has no such moment, and gets those of the whole run.
[[nodiscard]] std::vector<NodeQuote> select_log_excerpts(const Results& results,
                                                         const Material& material);

/// "2.1 s", or "2.1 s to 5.3 s, 14 times".
[[nodiscard]] std::string when_said(const NodeQuote& quote);

/// Returns a line such as "n2 (2.1 s): disk full" for each quote.
[[nodiscard]] std::vector<std::string> quote_lines(std::span<const NodeQuote> quotes,
                                                   const NodeNames& names);

/// Returns at most `most` such lines, with one for all nodes that said the same. Errors come first,
/// and then the texts of the fewest nodes, which tell most.
[[nodiscard]] std::vector<std::string> brief_quote_lines(std::span<const NodeQuote> quotes,
                                                         const NodeNames& names,
                                                         std::size_t most);

}  // namespace squall::harness::report
