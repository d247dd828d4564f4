// One node's part in the election of a leader where nothing is replicated: whom it votes for, and
// whether it leads. Pure: `Election` gives it a thread, a clock and a disk.
//
// Nodes may disagree on who belongs to them, for each is told by its own user. So two things carry
// all guarantees. A term belongs to one node: its last five digits are the id of the only one that
// can lead it. And whoever agrees to a node promises to agree to no other for an election timeout;
// a leader leads only while the promises of a majority last.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "raft/message.hpp"
#include "raft/types.hpp"

namespace squall::raft::api {

/// Ids in an election are below it.
inline constexpr NodeId election_ids_end = 100'000;

/// The only node that can lead this term.
[[nodiscard]] constexpr NodeId owner_of(Term term) {
    return static_cast<NodeId>(term % election_ids_end);
}

class Elector {
  public:
    struct Config {
        NodeId id = no_node;
        std::size_t min_node = 0;  ///< Nobody stands or leads who knows fewer other nodes.
        Duration election_timeout{};
        Duration heartbeat_interval{};
        std::uint64_t seed = 0;
        NodeId ids_end = election_ids_end;  ///< A term modulo this is the id that can lead it.
    };

    /// To be made durable first; then the messages may be sent, and others may hear who leads.
    struct Output {
        std::optional<HardState> persist;
        std::vector<Envelope> messages;
    };

    Elector(const Config& config, HardState recovered, Time now);

    void add(NodeId node) { nodes_.emplace(node, never); }

    void remove(NodeId node);

    /// Fires what is due. Harmless when nothing is.
    void tick(Time now);
    /// When tick wants to be called next, at the latest.
    [[nodiscard]] Time next_deadline() const;

    /// Foreign input: nonsense, and what comes from unknown nodes, is dropped.
    void step(Time now, const Envelope& envelope);

    [[nodiscard]] Output take_output();

    /// As far as this node knows; it leads `term()`.
    [[nodiscard]] NodeId leader() const { return leader_; }

    [[nodiscard]] Term term() const { return kept_.term; }

    /// Where this node leads: until when it may say so if it hears nothing more.
    [[nodiscard]] Time leads_until() const;

  private:
    static constexpr Time never = Time::min();

    [[nodiscard]] Term next_term() const;
    [[nodiscard]] bool believable(Term term);
    [[nodiscard]] bool free_for(NodeId node) const;
    void agree_to(NodeId node, Term term);
    void restart_election_timer();

    void handle(NodeId from, const VoteRequest& request);
    void handle(NodeId from, const VoteReply& reply);
    void handle(NodeId from, const Heartbeat& heartbeat);
    void handle(NodeId from, const HeartbeatReply& reply);

    void stand();
    void campaign();
    void ask_for_votes(Term term, Role role);
    void count_votes();
    void lead();
    void send_heartbeats();
    [[nodiscard]] std::uint64_t round_now() const;
    void step_down();
    void send(NodeId to, Message message);

    Config config_;
    Time now_;
    HardState kept_;  ///< The highest term in which it agreed to a node, and that node.
    Term seen_ = 0;   ///< The highest term in which others did.
    Role role_ = Role::follower;
    NodeId leader_ = no_node;
    /// All others, and since when each has agreed to this node, which asked at that time.
    std::map<NodeId, Time> nodes_;

    NodeId promised_to_;
    Time promised_until_;
    Time election_at_{};
    std::uint64_t timeouts_drawn_ = 0;

    Term asked_term_ = 0;  ///< For which it wants votes...
    Time asked_at_{};      ///< ...since then.
    Time led_since_{};
    Time heartbeat_at_{};
    Output out_;
};

}  // namespace squall::raft::api
