// Transactions in words: their steps are lists in lists, which nobody can read at a glance.
#pragma once

#include <string>

#include "history/value.hpp"

namespace squall::harness::report {

/// "read x, append 3 to y, write z=4".
[[nodiscard]] std::string asked_words(const history::Value& steps);

/// What its reads returned: "x=[1, 2], z=nil". Of long lists, the end. Empty: it read nothing.
[[nodiscard]] std::string found_words(const history::Value& steps);

}  // namespace squall::harness::report
