// junit.xml: the checks of a run as test cases, for CI systems. Invalid is a failure; unknown and
// void are errors, since neither says that the system is right. A check that had nothing to judge
// is skipped.
#pragma once

#include <string>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness::report {

[[nodiscard]] std::string junit(const Results& results);

}  // namespace squall::harness::report
