// A replicated log of commands with two ends: a client that appends, and a channel that yields what
// is committed, in order and with its index. What the commands do is your program's business.
//
//     auto [client, committed] = commands::run({core_config, log, transport});
//     client.append_cmd("any bytes");                       // on the leader; others name it
//     while (const auto command = committed.next(patience)) {
//         use(command->position, command->bytes);           // the position is the index
//     }
//
// The node runs until `stop`, or until client and channel are both gone. Both are handles: they can
// be copied, and used on any thread. A handle that was moved from throws std::logic_error.
//
// Every call completes; a timeout above an hour counts as an hour. The log store, the transport and
// the logger run on the node's threads. The first two may stop the node, but must not drop its last
// handle; a call that would wait for the node throws std::logic_error there. An exception from the
// store or the transport stops the node: pending calls return an `Error`, and `Client::failure` has
// the message.
//
// The node writes a trace as `Node` does.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "raft/api/deliveries.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/tcp_cluster.hpp"
#include "raft/api/transport.hpp"
#include "raft/core.hpp"
#include "raft/logger.hpp"
#include "raft/replica/replica.hpp"

namespace squall::raft::api::commands {

struct Config {
    /// `id`, and `voters` where the cluster begins; none: the node waits to be added.
    CoreConfig core;
    LogStore& log;  ///< Outlives the node, as the transport. Both are free once it has stopped.
    Transport& transport;
    /// Where the consumer resumes: behind the last index that it has dealt with for good.
    Index first = 1;
    KeepLimits keep{};
    /// Where clients reach the nodes: what `NotLeader` tells.
    std::map<NodeId, std::string> addresses{};
    /// Entries between snapshots. By default, the log must also be as large as the previous one.
    Index snapshot_interval = replica::snapshots_by_size;
    Logger logger{};
};

/// The command is in the log at this index. Only `commit_cmd` means that it stays there.
struct Appended {
    Index index = 0;
};

/// Nothing was appended.
struct NotLeader {
    std::optional<std::string> address;  ///< Of the leader, if this node knows it.
};

struct Error {
    std::string text;
    bool may_take_effect = false;  ///< Otherwise the command never will.
};

using AppendResponse = std::variant<Appended, NotLeader, Error>;

/// An index, or why there is none.
using CurrentResponse = std::variant<Index, NotLeader, Error>;

/// The committed membership, or why it has not changed.
using MembersResponse = std::variant<Membership, NotLeader, Error>;

class CommandLog;

class Client {
  public:
    explicit Client(std::shared_ptr<CommandLog> log) : log_(std::move(log)) {}

    /// Appends a command if this node leads. It is not committed yet: the next leader may drop it.
    /// Waits for the previous write, but a minute at most.
    [[nodiscard]] AppendResponse append_cmd(std::string command);

    /// The same, but answers when the command is committed, or certainly never will be. An error
    /// after `patience` says that it may still be.
    [[nodiscard]] AppendResponse commit_cmd(std::string command, std::chrono::nanoseconds patience);

    /// The index of the last command that was committed before this call, on any node. A state that
    /// contains everything up to there is current. The channel has that command already.
    [[nodiscard]] CurrentResponse current(std::chrono::nanoseconds patience);

    /// Adds, removes, promotes or demotes nodes, or transfers the leadership, if this node leads.
    /// Returns once the result is committed; a new voter must run and catch up first. To replace a
    /// node that lost its disk, remove it, start it with no `voters` and with `replaced` set, and
    /// add it in a second call. After an `Error` with `may_take_effect`, repeating is harmless.
    [[nodiscard]] MembersResponse change_members(std::vector<MemberChange> changes,
                                                 std::chrono::nanoseconds timeout);

    /// The latest membership in this node's log, which may not be committed yet.
    [[nodiscard]] Membership members() const;

    /// A node that has stopped is a follower without a leader.
    [[nodiscard]] Status status() const;

    /// Why the node has stopped by itself; empty: it has not.
    [[nodiscard]] std::string failure() const;

    /// Completes pending calls and waits for the node's threads, unless it runs on one of them.
    /// Idempotent. The channel still yields what was committed here, and then nothing.
    void stop();

  private:
    std::shared_ptr<CommandLog> log_;
};

class Committed {
  public:
    explicit Committed(std::shared_ptr<CommandLog> log) : log_(std::move(log)) {}

    /// The next command; waits for it as long as `patience`, but an hour at most. Nothing: none
    /// came, or the node was stopped. Throws Forgotten when the command is not kept any more, and
    /// std::runtime_error when the node has failed.
    [[nodiscard]] std::optional<Delivery> next(std::chrono::nanoseconds patience);

    /// Leaves out what comes before `index`: the consumer has got its effects by other means.
    void skip_to(Index index);

    /// The node was stopped, and there is nothing left.
    [[nodiscard]] bool ended() const;

  private:
    std::shared_ptr<CommandLog> log_;
};

struct Commands {
    Client client;
    Committed committed;
};

/// Recovers and begins to take part. Throws std::invalid_argument for an impossible id or set of
/// voters, std::logic_error if another running node uses the log store or the transport,
/// std::runtime_error if the contents of the log store cannot be used, and whatever the store or
/// the transport throws. The stored data is unchanged then.
[[nodiscard]] Commands run(Config config);

/// The fields of `Config` that addresses and a directory do not determine.
struct RunOptions {
    Index first = 1;
    KeepLimits keep{};
    CoreConfig core{};  ///< Timeouts and limits; the id and the voters are not used.
    Index snapshot_interval = replica::snapshots_by_size;
    Logger logger{};  ///< Also for the transport, unless that has its own.
};

/// The same over TCP, with the log in `directory`. `NotLeader` names the leader's address in the
/// cluster. The node holds the port and the directory until it is stopped. Also throws as
/// `TcpCluster` and `DiskLogStore` do.
[[nodiscard]] Commands run(TcpClusterConfig cluster,
                           const std::string& directory,
                           RunOptions options = {});

}  // namespace squall::raft::api::commands
