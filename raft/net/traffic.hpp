// Counters of what happens on sockets, written by the network thread and read by any. They order
// nothing.
#pragma once

#include <atomic>
#include <cstdint>

namespace squall::raft::net {

/// Never used to decide anything, so no ordering is asked for.
class Counter {
  public:
    void add(std::uint64_t amount = 1) { value_.fetch_add(amount, std::memory_order_relaxed); }

    [[nodiscard]] std::uint64_t value() const { return value_.load(std::memory_order_relaxed); }

  private:
    std::atomic<std::uint64_t> value_ = 0;
};

struct Traffic {
    // Frames that ended their connection.
    Counter frames_too_long;
    Counter frames_bad_checksum;
    Counter frames_malformed;  ///< Whole, but no message.
    Counter hellos_refused;    ///< No hello, or none for this node.
    Counter frames_truncated;  ///< The connection ended in the middle of one.

    // Connections.
    Counter connections;          ///< Accepted, on every port.
    Counter connections_refused;  ///< All places were taken and nobody was idle.
    Counter connections_evicted;  ///< Idle longest when all places were taken.
    Counter handshakes_failed;    ///< Of accepted TLS connections.
    Counter stalled_senders;      ///< No hello, or no end of a frame, in time.
    Counter stalled_readers;      ///< Did not take what was sent.
    Counter peers_replaced;       ///< Earlier connections of peers that dialled again.
    Counter dials;                ///< Connections to peers that came about.

    Counter messages_sent;
    Counter messages_received;
    Counter messages_dropped;  ///< For lack of a connection or of room, either way.
};

}  // namespace squall::raft::net
