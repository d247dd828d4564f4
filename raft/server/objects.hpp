// What the store can keep under a key beside a plain value: queues, locks and counters that answer.
// All of it is text that other operations see as well. docs/internals/state-machine.md has the
// forms.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/replica/state_machine.hpp"

namespace squall::raft::server {

/// A decimal integer of 64 bits.
[[nodiscard]] std::optional<std::int64_t> integer_of(std::string_view bytes);

/// What an operation answers and leaves behind.
struct Change {
    replica::Outcome outcome;
    std::optional<std::string> value;  ///< Nothing: the key stays as it is.
};

/// `held`: what is under the key; null: nothing.
using Held = const std::string*;

/// Takes the first element out of a list whose elements each end with a comma.
[[nodiscard]] Change take_first(Held held);

/// One more than the integer that is there. The new one is the answer.
[[nodiscard]] Change next_number(Held held);

/// Refused requests after which a lock that somebody holds is free again. Time has no place in a
/// replicated state: those who wait count it.
inline constexpr int lock_patience = 8;

/// Gives the lock to `holder`, with a fencing token that is greater than all before.
[[nodiscard]] Change lock(Held held, std::string_view holder);

/// Frees the lock, if it is `holder` who has it. `anybody`: whoever that is.
[[nodiscard]] Change unlock(Held held, std::string_view holder, bool anybody);

}  // namespace squall::raft::server
