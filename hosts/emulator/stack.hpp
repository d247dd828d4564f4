// The stack of the running thread, for crashes, limits and the step that Squall inspects.
#pragma once

#include <string>

namespace squall::emulator {

/// Returns a line for each frame of the program, with the names from its symbol tables. Addresses
/// are relative to their files, as addr2line expects them.
[[nodiscard]] std::string format_stack();

/// Returns Python's stack if there is one, and otherwise addresses with the paths of their files.
[[nodiscard]] std::string inspected_stack();

}  // namespace squall::emulator
