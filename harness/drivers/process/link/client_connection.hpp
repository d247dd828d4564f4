// One client connection to one node: sends requests, hands over the messages that come back, and
// tells when it is gone. Goes straight to the node, never through a link proxy. Does not know what
// requests mean.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/drivers/process/link/addresses.hpp"
#include "harness/systems/system.hpp"

namespace boost::asio {
class io_context;
}

namespace squall::harness::process {

class ClientConnection {
  public:
    struct Events {
        std::function<void(const systems::FromNode&)> received;
        /// Once, at the end. `refused`: it was never established, so nothing was sent.
        std::function<void(bool refused)> closed;
    };

    virtual ~ClientConnection() = default;

    /// Bytes sent before the connection is established wait for it.
    virtual void send(const std::string& bytes) = 0;

    /// No event comes afterwards.
    virtual void close() = 0;
};

/// How clients reach the nodes 1 to `nodes` and the time, on real processes or in the simulator.
/// Events and callbacks never come from within a call.
struct NodeAccess {
    NodeId nodes = 0;
    std::function<std::shared_ptr<ClientConnection>(NodeId, ClientConnection::Events)> dial;
    std::function<Time()> now;
    /// The call cannot be cancelled.
    std::function<void(Duration, std::function<void()>)> call_later;
};

/// Both references must outlive the result and its connections.
[[nodiscard]] NodeAccess socket_access(boost::asio::io_context& io,
                                       const systems::SocketSystem& system,
                                       const std::map<NodeId, Endpoint>& nodes);

/// Hands the complete messages at the front of `bytes` to `events` until `closed` is set, and
/// removes them from the view. Returns false if one is malformed.
[[nodiscard]] bool take_messages(const systems::SocketSystem& system,
                                 std::string_view& bytes,
                                 const ClientConnection::Events& events,
                                 const bool& closed);

}  // namespace squall::harness::process
