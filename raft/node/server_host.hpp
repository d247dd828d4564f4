// The key-value server as runtime::RaftLoop drives it. Its output goes to the outbox, the status
// board, the metrics and the event log. Once the loop runs, only the loop's thread calls it.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <vector>

#include "raft/node/metrics.hpp"
#include "raft/node/outbox.hpp"
#include "raft/node/status.hpp"
#include "raft/server/server.hpp"

namespace squall::raft::node {

class ServerHost {
  public:
    /// All of it outlives the host.
    struct Parts {
        Outbox& outbox;
        StatusBoard& status;
        Metrics& metrics;
        /// What clients have not taken yet; written by the network thread.
        const std::atomic<std::size_t>& client_unsent_bytes;
    };

    ServerHost(NodeId id, server::Server server, const Parts& parts);

    [[nodiscard]] server::Output step(Time now, std::vector<server::Input> inputs);

    [[nodiscard]] Time next_deadline() const { return server_.next_deadline(); }

    void deliver(server::Output& output);

  private:
    [[nodiscard]] std::size_t reply_room() const;
    void note(const std::vector<TraceEvent>& events);
    void publish();

    NodeId id_;
    server::Server server_;
    Parts parts_;
    std::shared_ptr<const MembersStatus> members_;  ///< As last published.
    bool forgotten_ = false;                        ///< It has said that it lost its disk.
    std::uint64_t other_disk_ = 0;                  ///< Refusals::other_disk after the last step.
    bool restored_ = false;  ///< The warning about lost entries has been logged.
};

}  // namespace squall::raft::node
