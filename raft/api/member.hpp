// A member of a TCP cluster that begins with one node and grows. It needs a state machine and an
// address; programs use it through `mailbox()`.
//
//     Member member({"10.0.0.2:7000", make_my_state_machine, "data"});
//     if (member.can_resume()) {
//         member.resume(id);
//     } else if (const auto leader = find_leader_info(peers)) {
//         member.join(id, *leader);
//     } else if (bootstrap) {  // One process, once: an unreachable cluster looks like none.
//         member.lead(id);
//     } else {
//         throw std::runtime_error("no member is reachable");
//     }
//     member.mailbox().send("any bytes").get();
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raft/api/admission.hpp"
#include "raft/api/mailbox.hpp"
#include "raft/api/tcp_transport.hpp"
#include "raft/logger.hpp"
#include "raft/replica/replica.hpp"

namespace squall::raft::api {

struct LeaderInfo {
    NodeId id = no_node;  ///< `no_node`: the cluster exists, but has no leader yet.
    std::string address;  ///< Of the leader, or else of a member.
};

/// Blocks until a leader confirms that it leads, or `patience` is over. Without a leader, the
/// result has the address of a peer that is running and the id `no_node`; `Member::join` accepts
/// it. A peer that accepts the connection and stays silent, or fails over TLS, counts as running.
/// Returns nothing only if no member of this cluster was reachable during the whole time.
/// Thread-safe. Throws std::runtime_error for a malformed address or unusable TLS files.
[[nodiscard]] std::optional<LeaderInfo> find_leader_info(
    const std::vector<std::string>& peers,
    std::chrono::milliseconds patience = std::chrono::seconds(3),
    std::uint64_t cluster = 1,
    const TcpOptions& network = {});

struct MemberParts {
    std::string listen;  ///< HOST:PORT; port 0: any.
    replica::MakeStateMachine make_state_machine;
    /// Of the log. Empty: in memory, which is enough while a majority never stops at once.
    std::string directory{};
    /// Only members that name the same number talk to each other.
    std::uint64_t cluster = 1;
    /// Bytes of requests that may wait, before the start and after it.
    std::size_t room = limits::inbox_bytes;
    /// The timeout of `lead` and `join`. For `join` it restarts whenever data arrives, up to a
    /// total of 100 times this value.
    std::chrono::milliseconds patience = std::chrono::seconds(10);
    /// Timeouts and limits; who belongs to the cluster is not read from it.
    replica::ReplicaConfig config{};
    /// Receives the events of the member, its node and its connections.
    Logger logger{};
    /// How long a request may wait for the start, and then for its response.
    std::chrono::milliseconds request_timeout = std::chrono::seconds(60);
    /// The advertised address and mutual TLS. Its logger defaults to `logger`.
    TcpOptions network{};
};

/// All functions may be called on any thread.
///
/// `lead`, `join` and `resume` each start a new incarnation and stop the previous one. They throw
/// * std::invalid_argument for a reserved id (0, 4294967295) or a missing state machine;
/// * std::logic_error from a callback of the node, during another start, or if the call would
///   destroy the cluster's data;
/// * std::runtime_error if the directory, the address or the cluster does not allow the start.
///
/// A call that is rejected for its arguments, its order or the contents of the directory leaves a
/// running member running. After any other failure the member is stopped and may be started again.
class Member {
  public:
    /// Uses neither the port nor the directory yet.
    explicit Member(MemberParts parts);
    /// Calls `stop`.
    ~Member();
    Member(const Member&) = delete;
    Member& operator=(const Member&) = delete;

    /// Founds a cluster with this node as its only member, and blocks until it leads. Requires that
    /// the directory holds no present or former member.
    void lead(NodeId id);

    /// Joins the cluster of the member at `leader.address` with an empty log, and blocks until this
    /// node is a voter. Requires `!can_resume()`. Works again after a removal, which discards the
    /// old log, and after a node lost its data. Refused while another process has the id.
    ///
    /// A failed join withdraws from the cluster, which may take ten more election timeouts. If that
    /// fails as well, the exception says so, and a log that contains the admission is kept.
    void join(NodeId id, const LeaderInfo& leader);

    /// Restarts from the directory, with the same id and address as before. Does not wait for the
    /// other members.
    void resume(NodeId id);

    /// Returns whether the directory holds a member. False if the start failed before the node
    /// was a member, and once it has seen its own removal. Throws std::runtime_error if the
    /// directory is unreadable.
    [[nodiscard]] bool can_resume() const;

    /// Stops without leaving the cluster, completes all requests, and releases the port and the
    /// directory. Idempotent. A start on another thread is cancelled, but not awaited. From a
    /// callback of the node, the directory stays locked until the next call of `stop` or start.
    void stop();

    /// Returns the mailbox of the running incarnation, or else of the next one. Requests wait for
    /// the start in order. They complete with `overloaded` after `request_timeout`, and from a
    /// failed start or `stop` until the next start begins.
    [[nodiscard]] Mailbox mailbox() const;

    /// Returns the address at which the other members reach this one. Throws std::logic_error
    /// unless the member has started and was not stopped.
    [[nodiscard]] std::string address() const;

  private:
    class Impl;
    /// Shared with calls in flight, whose callbacks may destroy this.
    std::shared_ptr<Impl> impl_;
};

}  // namespace squall::raft::api
