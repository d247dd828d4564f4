// Elects a leader among nodes that replicate nothing: for a job that one of several processes has
// to do. You bring the network: one call that sends bytes to a node. What arrives there, hand to
// `arrived`.
//
//     Election election({.id = 1, .nodes = {2, 3}, .send = send_bytes, .on_change = tell});
//     election.arrived(from, bytes);
//     if (election.status().leader == 1) { ... }
//
// Everything may be called on any thread. `send` and `on_change` run on the election's own thread:
// they must return soon, and may call, stop or destroy the election. An exception from them or from
// the log store ends it, with the message in `ElectionStatus::failure`. For ids that are strings,
// see raft/api/named_election.hpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "raft/api/log_store.hpp"
#include "raft/logger.hpp"
#include "raft/types.hpp"

namespace squall::raft::api {

struct ElectionStatus {
    NodeId leader = no_node;  ///< As far as this node knows.
    Term term = 0;            ///< Which no other node ever leads; 0 without a leader.
    bool ended = false;       ///< This node takes no part any more.
    std::string failure{};    ///< Why it ended by itself; empty: it did not.
    friend bool operator==(const ElectionStatus&, const ElectionStatus&) = default;
};

struct ElectionParts {
    NodeId id = no_node;          ///< From 1 to 99,999, as all ids here.
    std::vector<NodeId> nodes{};  ///< The others that are known from the start.
    /// Fewer other nodes than that elect nobody.
    std::size_t min_node = 1;
    /// More other nodes than that are refused.
    std::size_t max_node = 63;
    /// Without a leader for so long, or up to twice as long, a node stands for election.
    Duration election_timeout = std::chrono::milliseconds(300);
    Duration heartbeat_interval = std::chrono::milliseconds(50);
    /// Must not block, except with `message_timeout`. What is sent may be lost, repeated, delayed
    /// and reordered.
    std::function<void(NodeId to, std::string_view bytes)> send;
    /// Whenever `status` has changed.
    std::function<void(const ElectionStatus&)> on_change{};
    /// Of this node alone; keeps its term and vote. None: a restart forgets them. It must outlive
    /// the election, and is free once that has ended.
    LogStore* log = nullptr;
    /// Receives changes of the leader, and failures.
    Logger logger{};
    /// Writes terms, votes and leaders to SQUALL_TRACE_DIR, if that is set, for Squall to check.
    /// The ids must be Squall's (docs/reference/trace-format.md).
    bool traces{};
    /// If positive, `send` may block: it runs on one thread per peer, so a slow peer delays only
    /// its own messages. A message that has waited this long is dropped, with a warning. `stop`
    /// waits for the calls in progress. `send` may then stop the election, but not destroy it.
    Duration message_timeout{};
};

class Election {
  public:
    /// Begins to take part. Throws std::invalid_argument, in words, for parts that cannot work,
    /// std::logic_error if a running node uses the log store, and whatever the store throws.
    explicit Election(ElectionParts parts);
    /// As `stop`. Inside a callback, no further callback follows, not even for the end.
    ~Election();
    Election(const Election&) = delete;
    Election& operator=(const Election&) = delete;

    /// Bytes that this node was sent. Nonsense is dropped, and so is what unknown nodes send, and
    /// everything after the end. Never blocks.
    void arrived(NodeId from, std::string_view bytes);

    /// Throws std::invalid_argument for an impossible id, and when `max_node` others are known. A
    /// known id changes nothing.
    void add_node(NodeId node);
    /// Of the node itself: it ends, and leads no more. An unknown id changes nothing.
    void remove_node(NodeId node);

    /// Never blocks; also valid after the end.
    [[nodiscard]] ElectionStatus status() const;

    /// Takes no more part: `on_change` has been told so, and nothing is called any more.
    /// Idempotent. Inside a callback it returns at once; nothing more is sent, and `on_change` gets
    /// the end afterwards.
    void stop();

  private:
    friend class NamedElection;
    class Impl;
    using NameOf = std::function<std::string(NodeId)>;

    /// Allows ids below `ids_end`, which the log shows as `name_of` says. Waits for `start`.
    Election(ElectionParts parts, NodeId ids_end, NameOf name_of);
    void start();

    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft::api
