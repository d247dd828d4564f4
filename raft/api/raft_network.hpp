// The calls between nodes, which the user of `Raft` makes with an RPC library: gRPC, HTTP or
// anything else that takes bytes to a node and brings bytes back.
//
// Each of the three takes the request to node `to`, calls the handler of the same name there, and
// returns what that handler returned. Nothing, or an exception: the call failed. The cluster then
// goes on as after a lost message, so nothing has to be tried again here.
//
// They are called on threads of `Raft`, up to three at a time for each node. They may block, and
// then delay calls of the same name to the same node only. They have to end at some time, since
// `Raft::shutdown` waits for them. They may call and shut down their `Raft`, but not destroy it.
#pragma once

#include <optional>
#include <string>

#include "raft/types.hpp"

namespace squall::raft::api {

class RaftNetwork {
  public:
    RaftNetwork() = default;
    virtual ~RaftNetwork() = default;
    RaftNetwork(const RaftNetwork&) = delete;
    RaftNetwork& operator=(const RaftNetwork&) = delete;

    [[nodiscard]] virtual std::optional<std::string> append_entries(NodeId to,
                                                                    const std::string& request) = 0;
    [[nodiscard]] virtual std::optional<std::string> vote(NodeId to,
                                                          const std::string& request) = 0;
    [[nodiscard]] virtual std::optional<std::string> install_snapshot(
        NodeId to, const std::string& request) = 0;

    /// The cluster has these members now, with the addresses that they joined with. Called on the
    /// node's thread, first before the constructor of `Raft` returns; must not block. An exception
    /// stops the node.
    virtual void know(const Membership& members) { static_cast<void>(members); }
};

}  // namespace squall::raft::api
