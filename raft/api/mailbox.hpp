// A handle on a member of a cluster, for programs that only send commands and queries.
//
//     mailbox.send("any bytes").get();   // applied once by the whole cluster
//     mailbox.query("any bytes").get();  // linearizable
//
// raft/api/member.hpp makes the member.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <future>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "raft/api/done.hpp"
#include "raft/api/node.hpp"
#include "raft/limits.hpp"

namespace squall::raft::api {

struct MailboxStatus {
    struct Peer {
        NodeId id = no_node;
        std::string address;     ///< Empty: unknown.
        bool voter = false;      ///< Still catches up otherwise.
        bool reachable = false;  ///< There is a connection to it now; always so for this node.
    };

    NodeId id = no_node;
    NodeId leader = no_node;  ///< As far as this member knows.
    Role role = Role::follower;
    std::vector<Peer> members;
    std::size_t waiting = 0;  ///< Requests without a response.
    std::string failure;      ///< Why the member has stopped by itself; empty: it has not.
};

class MailboxLink;

/// Cheap to copy; all functions may be called on any thread. A mailbox belongs to one incarnation
/// of its member and may outlive it. It then holds neither the port nor the directory.
///
/// Every request completes exactly once, with one of these statuses:
/// * `ok`, or `malformed` if the state machine rejected it;
/// * `overloaded`: not applied, because the backlog is full or the member is not running;
/// * `not_leader`: not applied, because the member was removed or a query timed out;
/// * `unknown`: possibly applied, because the member stopped or a command timed out.
///
/// Callbacks run on a thread of the library, or on the thread that makes the request, starts the
/// member or stops it. They must not block, which rules out `leave` and `remove`. An exception from
/// a callback on the node's thread stops the member (see MailboxStatus::failure).
class Mailbox {
  public:
    /// Wraps a node of your own. `room`: bytes of requests that may wait for a response.
    /// `reachable`: returns the connected members, if the transport knows them. Throws
    /// std::invalid_argument if `node` is null.
    explicit Mailbox(std::shared_ptr<Node> node,
                     std::size_t room = limits::inbox_bytes,
                     std::function<std::set<NodeId>()> reachable = {});

    /// Copies share the backlog. There is no move, so that no mailbox is ever empty.
    Mailbox(const Mailbox&) = default;
    Mailbox& operator=(const Mailbox&) = default;

    /// Has the cluster apply a command exactly once, after the earlier commands of this member.
    /// Does not block. `done` may be empty.
    void send(std::string command, Done done) const;
    [[nodiscard]] std::future<replica::Reply> send(std::string command) const;

    /// Runs a linearizable query. Does not block. `done` may be empty.
    void query(std::string question, Done done) const;
    [[nodiscard]] std::future<replica::Reply> query(std::string question) const;

    /// Removes this member from the cluster, as `remove` does.
    [[nodiscard]] replica::Reply leave(
        std::chrono::milliseconds patience = std::chrono::seconds(10)) const;

    /// Removes a member, whether it is running or not, and blocks until this member has seen the
    /// removal. Majorities of the voters before and after it must be running. Returns `ok`, also if
    /// `id` is not a member; `malformed` for the only voter; `overloaded` or `not_leader` if this
    /// member is not running or was removed; `unknown` after the timeout, when the removal may
    /// still happen. Throws std::invalid_argument for id 0.
    [[nodiscard]] replica::Reply remove(
        NodeId id, std::chrono::milliseconds timeout = std::chrono::seconds(10)) const;

    /// Returns this member's view, which may be outdated. Before the start, only `waiting` is set.
    [[nodiscard]] MailboxStatus status() const;

  private:
    friend class Member;
    class Room;

    Mailbox(std::size_t room, std::shared_ptr<MailboxLink> link);

    void request(bool query, std::string bytes, Done done) const;

    std::shared_ptr<MailboxLink> link_;
    std::shared_ptr<Room> room_;
};

}  // namespace squall::raft::api
