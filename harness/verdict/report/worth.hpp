// What a valid run is worth: how many documented bugs a run like it shows, and what it never tried.
#pragma once

#include <string>
#include <vector>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness::report {

/// "One run of this configuration detected 14 of 52 injected bugs; 50 runs detected 31."
/// Empty: the run is not valid.
[[nodiscard]] std::string worth_words(const Results& results);

/// The classes of faults that were not injected once, of those that any run may have.
[[nodiscard]] std::vector<std::string> classes_never_hit(const Results& results);

}  // namespace squall::harness::report
