// Assertions about Squall's own invariants. NDEBUG does not affect them.
#pragma once

namespace squall::history {

/// The exit code of a void run.
inline constexpr int assertion_exit_code = 3;
/// Precedes the location in the message, so that a parent process can find it in a log.
inline constexpr const char* assertion_prefix = "internal error at ";

/// Prints the location and ends the process from any thread. It neither throws nor aborts, because
/// callers attribute exceptions to bad input, and SIGABRT to the simulated Raft.
[[noreturn, gnu::cold]] void assertion_failed(const char* file, int line, const char* condition);

}  // namespace squall::history

/// The condition must hold for any input and for any behaviour of the tested system.
#define SQUALL_ASSERT(condition) \
    ((condition) ? void() : ::squall::history::assertion_failed(__FILE__, __LINE__, #condition))
