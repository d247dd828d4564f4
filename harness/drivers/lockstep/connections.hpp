// Connections between hosted nodes, as their kernels would keep them. Each has two streams, whose
// segments cross the faulty links and are sent again until they arrive. Acknowledgements and
// windows are not modelled.
//
// Invariant: a process gets a prefix of the segments that its peer has sent, and then at most a
// reset.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/drivers/lockstep/effects.hpp"
#include "harness/drivers/sim/event_queue.hpp"
#include "harness/drivers/sim/events.hpp"
#include "harness/drivers/sim/virtual_network.hpp"
#include "harness/systems/dialect/observer.hpp"

namespace squall::harness::lockstep {

/// The memory of a queued message, beside its line.
inline constexpr std::size_t message_overhead = 256;

/// Returns whether the message opens or ends a connection.
[[nodiscard]] bool is_control(const PeerMessage& message);

/// Returns the entry of a message for the message log.
[[nodiscard]] NodeMessage log_entry(nemesis::Link link,
                                    const PeerMessage& message,
                                    const dialect::Decoded& decoded);

class Connections {
  public:
    /// The present state of a node.
    struct Peer {
        ServerId listener = 0;  ///< 0: no process is up.
        bool running = false;
        bool reachable = true;  ///< It has power, and room for input.
    };

    /// All must outlive the connections.
    struct World {
        const Time& now;
        sim::VirtualNetwork& network;
        sim::EventQueue<sim::Happening>& events;
        sim::MessageLog& messages;
        std::function<Peer(NodeId)> peer;
    };

    struct Ticket {
        std::uint64_t stream = 0;  ///< 0: there is nothing to send.
        std::uint64_t number = 0;
    };

    struct Segment {
        PeerMessage message;
        dialect::Decoded decoded;
        sim::MessageLog::Id logged = 0;
        Time written{};
        bool arrived = false;
    };

    Connections(const Plan& plan, World world);

    /// Hands a message to the sender's kernel, where it outlives a kill. Returns nothing for data
    /// on a connection that the sender does not have. Throws HostFailure on a misuse.
    [[nodiscard]] std::optional<Ticket> write(ServerId from,
                                              PeerMessage message,
                                              dialect::Decoded decoded);
    /// Puts a written message on its link. Faults that it triggers may come in between.
    void send(Ticket ticket);

    /// Returns the segments that the receiver can now read, in order.
    [[nodiscard]] std::vector<Segment> arrive(const sim::SegmentArrives& event);
    /// If the sender's patience has run out, the connection ends, and the result is the reset for
    /// the sender's own process.
    [[nodiscard]] std::optional<PeerMessage> retransmit(std::uint64_t id);

    /// The sender gives up data that has not arrived within this time, as with TCP_USER_TIMEOUT.
    /// Zero means never.
    void set_patience(ServerId from, const std::string& connection, Duration patience);

    /// Peers get a reset: after the written data, or without power only at the next start.
    void node_ended(NodeId node, bool unpowered);
    void node_started(NodeId node);

    [[nodiscard]] std::size_t bytes() const { return bytes_; }

    /// Returns a control message as if `from` had written it.
    [[nodiscard]] static PeerMessage control(ServerId from,
                                             ServerId to,
                                             const std::string& name,
                                             const char* type);

  private:
    /// The state of a stream's sender. From `silent` on, its process has lost the connection.
    enum class Sender : std::uint8_t { listening, open, closed, silent, reset };

    /// The dialer's stream has an even id, and the opposite one the next.
    struct Stream {
        std::string name;
        ServerId from = 0;
        ServerId to = 0;
        Sender sender = Sender::open;
        std::map<std::uint64_t, Segment> segments{};  ///< Not yet read, by number.
        std::set<std::uint64_t> lost{};               ///< Those that await a retransmission.
        bool timer_set = false;
        Duration backoff{};
        Duration patience{};

        [[nodiscard]] nemesis::Link link() const { return {node_of(from), node_of(to)}; }
    };

    void dial(ServerId from, const PeerMessage& message);
    [[nodiscard]] Ticket append(std::uint64_t id, PeerMessage message, dialect::Decoded decoded);
    void send_control(std::uint64_t id, const char* type);
    void lose(Ticket ticket, Fate fate);
    /// Drops the segments from that number on.
    void discard(Stream& stream, std::uint64_t first = 0);
    /// The sender's process loses the connection. It may be forgotten then.
    void abandon(std::uint64_t id, Sender state);
    void forget(std::uint64_t id);
    [[nodiscard]] Segment* find(Ticket ticket);
    [[nodiscard]] std::vector<std::uint64_t> streams_from(NodeId node) const;

    World world_;
    history::Stream skews_;
    Duration backoff_max_;
    std::map<std::uint64_t, Stream> streams_;
    std::map<std::string, std::uint64_t> dialed_;  ///< The dialer's stream of each connection.
    std::uint64_t dials_ = 0;
    std::uint64_t numbered_ = 0;
    std::size_t bytes_ = 0;
};

}  // namespace squall::harness::lockstep
