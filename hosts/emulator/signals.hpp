// The program's signals, from itself and from Squall. A signal ends the wait of the thread that
// takes it, and its handler runs when that thread's call returns. The real handlers belong to the
// emulator.
#pragma once

#include <functional>
#include <optional>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/channel.hpp"

namespace squall::emulator {

/// In each set, signal 1 is the lowest bit.
struct ThreadSignals {
    std::uint64_t blocked = 0;
    std::uint64_t pending = 0;
    std::uint64_t awaited = 0;             ///< By `sigtimedwait`.
    std::optional<std::uint64_t> saved{};  ///< The thread's own mask, while a call replaces it.
    std::optional<Nanos> interrupted{};    ///< The deadline of a wait that a signal has ended.
};

/// Returns whether a signal ends a wait of the thread.
[[nodiscard]] bool is_signaled(const ThreadSignals& thread);

/// Sends a signal from the parent process.
void receive_signal(int number);

/// Installs the mask of a call such as `ppoll`.
void begin_call(long number, const Arguments& arguments);

/// Delivers signals, and corrects the result of an interrupted call. Returns false if the call must
/// be repeated.
[[nodiscard]] bool finish_call(long number, long& result);

/// Raises SIGPIPE, and returns -EPIPE.
long broken_pipe();

[[noreturn]] void die_of_signal(int number);

/// Runs code of the program from within a call.
void run_as_program(const std::function<void()>& code);

}  // namespace squall::emulator
