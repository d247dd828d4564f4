// The program's signals. No other process sends any, so only those that it raises itself exist.
// Their handlers run at once, on the calling thread. The real handlers belong to the emulator.
#pragma once

#include <functional>

namespace squall::emulator {

/// Raises SIGPIPE, and returns -EPIPE if the program survives that.
long broken_pipe();

[[noreturn]] void die_of_signal(int number);

/// Runs code of the program from within a call.
void run_as_program(const std::function<void()>& code);

}  // namespace squall::emulator
