// The ways into the emulator: trapped system calls, the clocks of the vDSO, `rdtsc`, and a few
// functions of the C library.
#pragma once

#include <string_view>

namespace squall::emulator {

/// Sets the traps of a new process, including those that a fork does not inherit.
void trap_calls();

/// Undoes the traps that would outlive an exec, or restores them after one has failed.
void set_inherited_traps(bool on);

/// Carries the working directory over an exec.
inline constexpr std::string_view directory_variable = "SQUALL_EMULATOR_DIRECTORY=";

/// Returns the path of this library.
[[nodiscard]] const char* library_path();

}  // namespace squall::emulator
