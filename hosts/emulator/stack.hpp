// The stack of the running thread, for crashes and limits.
#pragma once

#include <string>

namespace squall::emulator {

/// Returns a line for each frame of the program, with the names from its symbol tables. Addresses
/// are relative to their files, as addr2line expects them.
[[nodiscard]] std::string format_stack();

}  // namespace squall::emulator
