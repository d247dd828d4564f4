// The simulator's side of NodeAccess: Squall's own clients on simulated connections.
#pragma once

#include "harness/drivers/emulated/client_links.hpp"
#include "harness/drivers/process/link/client_connection.hpp"

namespace squall::harness::emulated {

/// The references must outlive the result and its connections.
[[nodiscard]] process::NodeAccess virtual_access(const Surroundings& world,
                                                 ClientLinks& links,
                                                 const systems::SocketSystem& system,
                                                 NodeId nodes,
                                                 std::uint16_t port);

}  // namespace squall::harness::emulated
