// How the operator starts the members of a cluster of raft-node and asks them for changes, on real
// processes and in the emulator.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/process/link/client_connection.hpp"
#include "harness/run/members.hpp"

namespace squall::harness::process {

/// Set if the plan rolls back. A flag would keep the earlier release from starting.
inline constexpr const char* keep_level_variable = "RAFT_KEEP_LEVEL_2";

/// Returns the node's arguments for its present identity. `launch` has only its directories and
/// the address at which it listens for peers.
[[nodiscard]] std::vector<std::string> member_arguments(
    const Plan& plan,
    const systems::SocketSystem& system,
    const MembersBook& book,
    NodeId node,
    systems::NodeLaunch launch,
    const std::function<std::string(NodeId)>& client_address);

/// Responses are ignored, because the leader's next status shows the result.
class OperatorConnections {
  public:
    /// Both must outlive it.
    OperatorConnections(const NodeAccess& access, const systems::SocketSystem& system)
        : access_(access), system_(system) {}

    ~OperatorConnections();
    OperatorConnections(const OperatorConnections&) = delete;
    OperatorConnections& operator=(const OperatorConnections&) = delete;

    void send(NodeId node, const MembersRequest& request);

  private:
    const NodeAccess& access_;
    const systems::SocketSystem& system_;
    std::map<NodeId, std::shared_ptr<ClientConnection>> connections_;
    std::uint64_t next_request_ = 1;
};

}  // namespace squall::harness::process
