// Restores a member's directory from a backup. Pure; both tiers carry it out.
//
// No Raft survives a rollback that the node cannot notice: it may break any promise that it has
// forgotten. So the network withholds every message from and to the restored node, except for
// heartbeats that reveal the loss. Once the node has responded to one, it is responsible for what
// it does. If none comes before the fault is healed, the node gets its latest directory back. It
// has promised nothing in the meantime, so that is no second rollback.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "harness/run/server_ids.hpp"
#include "nemesis/fault.hpp"

namespace squall::harness {

/// Decides which messages reach or leave a restored server.
class RollbackGate {
  public:
    /// What the gate needs to know of a message.
    struct Message {
        enum class Kind : std::uint8_t { other, heartbeat, heartbeat_response };

        ServerId from = 0;
        ServerId to = 0;
        Kind kind = Kind::other;
        std::uint64_t term = 0;    ///< The sender's. 0 in a pre-vote, which names a later one.
        std::uint64_t commit = 0;  ///< A heartbeat's claim about the receiver's log.
    };

    /// Each returns false if the message must be dropped. Every message that a member sends in the
    /// run must be passed to `lets_out`.
    [[nodiscard]] bool lets_out(const Message& message);
    [[nodiscard]] bool lets_in(const Message& message);

    void close(ServerId server);
    /// Nothing gets in until the end of the restored log is known.
    void see_log(std::uint64_t last_index);

    void open() { closed_.reset(); }

    [[nodiscard]] bool is_closed() const { return closed_.has_value(); }

  private:
    struct Closed {
        ServerId server = 0;
        std::uint64_t last_index = 0;
        bool revealed = false;
    };

    std::optional<Closed> closed_;
    std::map<ServerId, std::uint64_t> terms_;  ///< The latest that each server has named.
};

/// The steps of one backup at a time.
class Backup {
  public:
    /// What the tier does to the node's directory before it starts the node.
    enum class Step : std::uint8_t {
        none,
        copy,     ///< Replaces the spare directory by a copy of the node's.
        exchange  ///< Exchanges the node's directory and the spare one.
    };

    // ---- for the tiers

    /// Call it before each start, while the node has no process.
    [[nodiscard]] Step take_step(history::NodeId node, RollbackGate& gate);
    void see_node(history::NodeId node,
                  std::uint64_t commit,
                  std::uint64_t last_index,
                  RollbackGate& gate);

    // ---- for MembersBook. The first two return whether the node must restart.

    /// Takes the copy, or restores it once the node has committed more.
    [[nodiscard]] bool advance(nemesis::FaultId id, history::NodeId node, ServerId server);
    [[nodiscard]] bool heal(nemesis::FaultId id);
    void lose_directory(history::NodeId node);

    /// Returns the node whose directory was or is being copied, or 0.
    [[nodiscard]] history::NodeId node() const { return phase_ == Phase::idle ? 0 : node_; }

    /// Returns whether a member has been rolled back and has not caught up yet.
    [[nodiscard]] bool is_behind() const { return phase_ >= Phase::restoring; }

    /// Returns whether the fault's node has been told of its loss.
    [[nodiscard]] bool was_noticed(nemesis::FaultId id) const { return noticed_.contains(id); }

  private:
    enum class Phase : std::uint8_t {
        idle,
        copying,
        copied,
        outdated,  ///< The node has committed entries that the copy lacks.
        restoring,
        gated,
        undoing,
        catching_up
    };

    void notice();

    Phase phase_ = Phase::idle;
    nemesis::FaultId id_ = 0;
    history::NodeId node_ = 0;
    ServerId server_ = 0;
    std::uint64_t copied_last_ = 0;  ///< At or beyond the end of the copy's log. 0: unknown.
    std::uint64_t commit_ = 0;       ///< The node's, before the restore.
    std::set<nemesis::FaultId> noticed_;
};

}  // namespace squall::harness
