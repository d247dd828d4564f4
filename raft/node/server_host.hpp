// The key-value server as runtime::RaftLoop drives it. Its output goes to the network, the status
// board, the metrics and the event log. Only the network thread calls it.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "raft/node/metrics.hpp"
#include "raft/node/network.hpp"
#include "raft/node/status.hpp"
#include "raft/server/server.hpp"

namespace squall::raft::node {

class ServerHost {
  public:
    /// All of it outlives the host.
    struct Parts {
        Network& network;
        StatusBoard& status;
        Metrics& metrics;
        std::size_t max_sessions = limits::default_max_sessions;  ///< From the command line.
    };

    ServerHost(NodeId id, server::Server server, const Parts& parts);

    [[nodiscard]] server::Output step(Time now, std::vector<server::Input> inputs);

    [[nodiscard]] Time next_deadline() const { return server_.next_deadline(); }

    void deliver(server::Output& output);

  private:
    [[nodiscard]] std::size_t reply_room() const;
    void note(const std::vector<TraceEvent>& events);
    void publish();
    void warn_of_session_limit();

    NodeId id_;
    server::Server server_;
    Parts parts_;
    std::shared_ptr<const MembersStatus> members_;  ///< As last published.
    bool forgotten_ = false;                        ///< It has said that it lost its disk.
    std::uint64_t other_disk_ = 0;                  ///< Refusals::other_disk after the last step.
    bool met_other_cluster_ = false;
    std::uint64_t snapshots_rejected_ = 0;
    bool restored_ = false;  ///< Status::lost_data after the last step.
    bool warned_of_sessions_ = false;
    std::vector<NodeId> differing_;  ///< Replica::differing_members after the last step.
};

}  // namespace squall::raft::node
