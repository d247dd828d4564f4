// Node events from a source that sees a node's state between its steps. Rules then use exact values
// where they otherwise infer bounds from messages.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checker/rules/message.hpp"
#include "checker/trace/trace.hpp"

namespace squall::checker::rules {

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };

struct Standing {
    Role role = Role::follower;
    Term term = 0;
    NodeId leader = 0;
};

struct Vote {
    Term term = 0;
    NodeId candidate = 0;  ///< 0: none.

    friend bool operator==(const Vote&, const Vote&) = default;
};

/// The state that a start found on the disk.
struct Recovered {
    Vote vote;
    Index snapshot = 0;
    LogId last;
    std::vector<Term> terms{};  ///< Of the entries that end with `last`. May be empty.
};

/// A change that the node asked its disk for.
struct LogWrite {
    enum class Action : std::uint8_t { append, truncate_from, replace_by_snapshot, compact_to };
    Action action = Action::append;
    LogId entry;
};

/// The numbers are equal if the configurations are, including any fields of the implementation.
struct ConfigurationUse {
    std::uint64_t used = 0;
    std::uint64_t logged = 0;  ///< The last one in the part of the log that applies.
};

struct StoredSnapshot {
    Index index = 0;
    ConfigurationUse configuration;
};

struct ReadOutcome {
    std::uint64_t id = 0;
    bool served = false;
    std::optional<Index> index{};
};

/// The order within a step is unknown. States are those at its end.
struct Step {
    NodeId node = 0;
    TraceEventId event;  ///< The latest one, which locates a finding.
    Time now{};          ///< On the node's own clock.

    std::vector<Message> received;
    std::vector<Message> sent;
    std::vector<std::uint64_t> reads_begun;
    std::vector<ReadOutcome> reads_ended;
    std::vector<LogWrite> writes;
    std::vector<StoredSnapshot> snapshots;

    Standing before;
    Standing after;
    bool started = false;
    bool single_input = false;
    bool log_changed = false;
    bool role_changed = false;
    bool reconfigured = false;
    bool writing = false;  ///< A write is not yet durable.
    /// It may ignore vote requests, because they may be meant for a former server with its id.
    bool mistakable = false;
    /// It stepped down with an uncommitted configuration, a working disk and a responding quorum.
    bool resigned_during_change = false;

    LogId last;
    Index commit = 0;
    Index commit_of_leaders = 0;  ///< The highest that any node has reached while it led.
    Vote durable_vote;
    Index durable_index = 0;         ///< Read only if it sends an acknowledgement.
    Index durable_before_start = 0;  ///< At a start from an undamaged disk; otherwise 0.
    Index recovered_index = 0;       ///< At a start. The same step may then truncate the log.

    // All but the last are read only if `reconfigured`.
    TraceConfiguration members;
    ConfigurationUse configuration;
    Duration lease{};
    Duration election_min{};
    Duration longest_timeout{};  ///< Of all election timeouts and leases in the cluster so far.
};

}  // namespace squall::checker::rules
