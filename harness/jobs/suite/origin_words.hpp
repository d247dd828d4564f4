// Between which versions of the program a failure came in, in words. Pure.
#pragma once

#include <string>

#include "harness/jobs/suite/summary.hpp"

namespace squall::harness::suite {

/// "first seen at a1b2c3, last good 9f8e7d, 4 commits between"; of one that is gone also where it
/// was seen last. Empty: no version is known.
[[nodiscard]] std::string origin_words(const SuiteGroup& group);

/// Returns the known defect that a group matches and how to excuse it, unless it is quarantined.
[[nodiscard]] std::string known_defect_words(const SuiteGroup& entry);

}  // namespace squall::harness::suite
