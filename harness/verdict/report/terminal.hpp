// What a person reads in the terminal when a run is over.
#pragma once

#include <string>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness::report {

/// About a dozen lines. `directory` is where the run is kept, empty when nowhere. If the command
/// shrinks the run next, the next step is left to the summary of that.
[[nodiscard]] std::string terminal_summary(const Results& results,
                                           const std::string& directory,
                                           bool shrinks_next = false);

/// One line per check that is not valid, with its details beneath.
[[nodiscard]] std::string check_lines(const std::vector<checker::Check>& checks);

}  // namespace squall::harness::report
