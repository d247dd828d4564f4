// Finds the cause of a crash in the end of a program's log, for the headline. Failure groups are
// named by `telling_line` instead, whose choice must stay stable. Pure.
#pragma once

#include <string>
#include <string_view>

namespace squall::harness {

/// Returns the innermost `Caused by` or the last exception of the stack trace that ends `log`.
/// Returns an empty string if there is none, or if the program went on logging after it.
[[nodiscard]] std::string traced_cause(std::string_view log);

/// Returns `traced_cause`, or else the message of a panic, an assertion, an uncaught C++
/// exception, or the first line that begins like "Error: ". Returns an empty string if `log` has
/// none of these.
[[nodiscard]] std::string root_cause(std::string_view log);

}  // namespace squall::harness
