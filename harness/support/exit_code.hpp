// The exit codes of every command; docs/reference/checks.md says what they mean.
#pragma once

namespace squall::harness {

inline constexpr int exit_valid = 0;
inline constexpr int exit_invalid = 1;
inline constexpr int exit_unknown = 2;
inline constexpr int exit_void = 3;
inline constexpr int exit_usage = 64;

}  // namespace squall::harness
