// Remembers every message of a run for its report: what was said, when it left, and what became of
// it. It decides nothing and changes nothing: with or without it a run is the same.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/run/attempts.hpp"
#include "harness/run/node_message.hpp"
#include "raft/message.hpp"

namespace squall::harness::sim {

class MessageLog {
  public:
    explicit MessageLog(bool keep) : keep_(keep) {}

    /// Number of a message in the log; 0: it is not in it.
    using Id = std::uint64_t;

    Id sent(history::Time now, const raft::Envelope& envelope, Fate fate, bool copy = false);
    Id asked(history::Time now, history::ClientId client, history::NodeId node);
    Id answered(history::Time now,
                history::ClientId client,
                history::NodeId node,
                const NodeReply& reply);

    /// Logs a message that is not one of our Raft. Only if `keeps()`.
    Id add(history::Time now, NodeMessage&& message);

    [[nodiscard]] bool keeps() const { return keep_; }

    void ended(history::Time now, Id id, Fate fate);

    /// The node has crashed, and never read the messages that arrived after that time.
    void mark_unread(history::NodeId node, history::Time last_read);

    [[nodiscard]] std::vector<NodeMessage> take();

  private:
    bool keep_;
    std::vector<NodeMessage> messages_;  ///< A ring, once it has `messages_max`.
    Id count_ = 0;
};

}  // namespace squall::harness::sim
