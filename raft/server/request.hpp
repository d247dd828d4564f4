// What clients of the key-value store ask and get. docs/reference/protocol.md has the bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/limits.hpp"
#include "raft/replica/reply.hpp"
#include "raft/types.hpp"

namespace squall::raft::server {

enum class Operation : std::uint8_t {
    get = 1,
    put = 2,
    cas = 3,
    erase = 4,
    append = 5,
    cas_or_create = 6,  ///< As cas, but sets an absent key, too.
    add = 7,            ///< To the decimal integer that the key holds.
    get_anywhere = 8,   ///< As get, and as current, but served by followers, too.
    get_stale = 9,      ///< What this node has applied, however long ago that was current.
    transaction = 10,   ///< Several steps at once (transaction.hpp).
    // What follows is in objects.hpp.
    take = 11,    ///< The first element of a list.
    next = 12,    ///< Counts up, and answers the new number.
    lock = 13,    ///< `value` is the holder.
    unlock = 14,  ///< By its holder.
    last = unlock
};

/// Nodes of the first release do not know these.
[[nodiscard]] constexpr bool is_new(Operation operation) {
    return operation >= Operation::transaction;
}

[[nodiscard]] constexpr bool is_read(Operation operation) {
    return operation == Operation::get || operation == Operation::get_anywhere ||
           operation == Operation::get_stale;
}

/// `session` and `sequence` make mutations exactly-once (dissertation §6.3): a client uses a
/// session of its own, numbers its mutations 1, 2, 3... and re-sends one under the same number.
/// Session 0: none, at-least-once.
struct Request {
    std::uint64_t session = 0;
    std::uint64_t sequence = 0;
    Operation operation = Operation::get;
    std::string key;  ///< transaction: empty.
    /// put, cas, cas_or_create: new value; append: suffix; add: decimal; transaction: its steps;
    /// lock, unlock: the holder.
    std::string value;
    /// cas: expected value; nothing = the key must be absent. cas_or_create: never nothing.
    std::optional<std::string> expected;
    /// A follower has the leader carry the mutation out. Of a session only, so that it is safe to
    /// send it twice.
    bool forward = false;
    friend bool operator==(const Request&, const Request&) = default;
};

using replica::Reply;
using replica::ReplyStatus;

inline constexpr std::size_t max_key_bytes = limits::key_bytes;
inline constexpr std::size_t max_value_bytes = limits::value_bytes;

}  // namespace squall::raft::server
