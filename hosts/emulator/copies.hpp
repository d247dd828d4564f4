// A run needs dozens of processes of a client program, and Python spends more time on its imports
// than on their requests. So one process runs the beginning that is the same for all: the calls
// that neither see nor affect the simulated world. At the first other call it stops, and forks a
// copy for each request of Squall. Only the copy reads a `start`, and continues with that call.
//
// Invariant: no code of the user has seen entropy or a clock before the fork, so
// copies never share a generator or an id that fresh processes would not share.
#pragma once

#include <string_view>

#include "hosts/emulator/calls.hpp"

namespace squall::emulator {

/// With this variable, the program is a Python interpreter, and the standard input is a socket.
/// Each request on it carries the three streams of a copy, which responds with its process id.
inline constexpr std::string_view original_variable = "SQUALL_EMULATOR_ORIGINAL=";

/// Makes this process an original if the environment asks for it, and returns whether it did.
[[nodiscard]] bool begin_as_original(char** environment);

/// Precedes each call. Ends the common beginning unless the call can be part of it.
void admit_to_original(long number, const Arguments& arguments);

/// Ends the common beginning, if it still lasts. Then it returns only in the copies.
void become_copy();

/// Precedes each use of entropy.
void become_copy_for_entropy();

}  // namespace squall::emulator
