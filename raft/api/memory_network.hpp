// Connects the nodes of one process, and can be cut, so that a service can be tested without
// sockets. Messages arrive at once and in order.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "raft/api/transport.hpp"

namespace squall::raft::api {

class MemoryNetwork {
  public:
    MemoryNetwork();
    ~MemoryNetwork();
    MemoryNetwork(const MemoryNetwork&) = delete;
    MemoryNetwork& operator=(const MemoryNetwork&) = delete;

    /// The transport of the node with this id; lives as long as the network.
    [[nodiscard]] Transport& at(NodeId id);

    /// Messages from and to this node are lost from now on.
    void isolate(NodeId id);
    /// Everybody reaches everybody again.
    void heal();

  private:
    class End;

    void deliver(Envelope message);

    /// Held while a message is handed over, so that none arrives after `stop`.
    std::mutex mutex_;
    std::map<NodeId, std::unique_ptr<End>> ends_;
    std::set<NodeId> isolated_;
};

}  // namespace squall::raft::api
