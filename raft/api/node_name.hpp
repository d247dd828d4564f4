// Derives a node id from a name, such as an address or a UUID, so that nodes agree on their ids
// without coordination. The ids are stored and sent to peers: the function must never change.
#pragma once

#include <cstdint>
#include <string_view>

#include "raft/random.hpp"
#include "raft/types.hpp"

namespace squall::raft::api {

/// A 32-bit hash that is never `no_node` or `joining_mark`. Two names have the same id with a
/// probability of 2^-32; the caller must detect that.
[[nodiscard]] constexpr NodeId node_id_of(std::string_view name) {
    std::uint64_t state = 0;
    for (const char letter : name) {
        state = mix(state ^ static_cast<unsigned char>(letter));
    }
    return static_cast<NodeId>(1 + state % (joining_mark - 1));
}

}  // namespace squall::raft::api
