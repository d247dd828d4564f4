// Follows the reads that nodes hold, and notices leaders that serve them from their own state.
// Pure.
#pragma once

#include <cstdint>
#include <map>

#include "checker/rules/message.hpp"

namespace squall::harness::dialect {

class OpenReads {
  public:
    using NodeId = history::NodeId;

    void sent(const checker::rules::Message& message) {
        if (message.kind != checker::rules::Kind::unknown) {
            nodes_[message.from].leads = is_leader_request(message.kind);
        }
    }

    void delivered(NodeId node) { ++nodes_[node].deliveries; }

    void began(NodeId node, std::uint64_t id) { nodes_[node].reads[id] = nodes_[node].deliveries; }

    /// The node has restarted, or may have forwarded its reads.
    void forget(NodeId node) { nodes_[node].reads.clear(); }

    /// Returns whether the node itself has served the read.
    bool ended(NodeId node, std::uint64_t id, bool served) {
        Node& server = nodes_[node];
        const auto read = server.reads.extract(id);
        if (!read || !served) {
            return false;
        }
        unconfirmed_ += server.leads && read.mapped() == server.deliveries ? 1U : 0U;
        return true;
    }

    /// Whether leaders serve reads without receiving any message meanwhile. A single such read may
    /// be a repeated request.
    [[nodiscard]] bool are_local() const { return unconfirmed_ >= 3; }

  private:
    struct Node {
        bool leads = false;
        std::uint64_t deliveries = 0;
        std::map<std::uint64_t, std::uint64_t> reads;  ///< By id: `deliveries` at its arrival.
    };

    std::map<NodeId, Node> nodes_;
    std::uint64_t unconfirmed_ = 0;
};

}  // namespace squall::harness::dialect
