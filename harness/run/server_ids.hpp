// Raft ids of nodes. A node that is replaced under a new id keeps its name in histories and
// reports: its Raft id grows by `servers_apart`.
#pragma once

#include <cstdint>

#include "history/event.hpp"

namespace squall::harness {

using ServerId = std::uint32_t;

inline constexpr ServerId servers_apart = 1000;

/// The id of a member that is added and never starts. No plan has so many nodes.
inline constexpr ServerId absent_server = 99;

/// 0 for no server.
[[nodiscard]] constexpr history::NodeId node_of(ServerId server) {
    return server == 0 ? 0 : (server - 1) % servers_apart + 1;
}

}  // namespace squall::harness
