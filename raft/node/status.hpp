// What a node tells about itself on request (docs/reference/protocol.md, "Status"). Each step
// publishes it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "raft/core.hpp"
#include "raft/node/metrics.hpp"

namespace squall::raft::node {

struct MembersStatus {
    Membership members;
    bool settled = false;
    std::vector<DiskId> disks{};  ///< Of this node.
    friend bool operator==(const MembersStatus&, const MembersStatus&) = default;
};

struct NodeStatus {
    raft::Status core;
    std::shared_ptr<const MembersStatus> members;  ///< Null before the first step.
    Index applied = 0;
    std::uint64_t applied_hash = 0;
};

class StatusBoard {
  public:
    void publish(const NodeStatus& status) {
        const std::scoped_lock lock(mutex_);
        status_ = status;
    }

    [[nodiscard]] NodeStatus read() const {
        const std::scoped_lock lock(mutex_);
        return status_;
    }

  private:
    mutable std::mutex mutex_;
    NodeStatus status_;
};

/// `addresses`: where each peer is dialled, as far as known. `gauges`: what is not counted but
/// stands somewhere, such as queue sizes; listed with the counters. `incarnation` is 0 without a
/// trace.
[[nodiscard]] std::string status_json(const NodeStatus& status,
                                      std::uint64_t incarnation,
                                      const Metrics& metrics,
                                      const std::map<NodeId, std::string>& addresses,
                                      const std::map<std::string, std::uint64_t>& gauges);

}  // namespace squall::raft::node
