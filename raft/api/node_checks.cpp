#include "raft/api/node_checks.hpp"

#include <cstdio>
#include <set>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft/quorum.hpp"

namespace squall::raft::api {

namespace {

void require(bool condition, const std::string& message) {
    if (!condition) {
        throw std::invalid_argument(message);
    }
}

/// Programs written for 0.1.0 have no logger, and need these warnings most.
void warn_visibly(const Logger& logger, NodeId id, std::string_view text) {
    const Logger standard_error = [](LogLevel, std::string_view line) {
        fmt::print(stderr, "squall::raft: warning: {}\n", line);
    };
    report(
        logger ? logger : standard_error, LogLevel::warning, fmt::format("node {}: {}", id, text));
}

}  // namespace

void check_core_config(const CoreConfig& core) {
    require(core.id != no_node && core.id != joining_mark,
            fmt::format("config.core.id is {}; give each node its own id from 1 to {}",
                        core.id,
                        joining_mark - 1));
    const std::set<NodeId> voters(core.voters.begin(), core.voters.end());
    require(!voters.contains(no_node) && !voters.contains(joining_mark),
            "config.core.voters contains a reserved id; ids begin at 1");
    require(voters.size() <= Configuration::max_voters,
            fmt::format("config.core.voters has {} ids; the limit is {}",
                        voters.size(),
                        Configuration::max_voters));
    require(voters.size() == core.voters.size(), "config.core.voters lists an id twice");
    require(core.heartbeat_interval > Duration::zero() &&
                core.election_timeout_min > Duration::zero() &&
                core.election_timeout_min <= core.election_timeout_max,
            "config.core needs a positive heartbeat_interval, and 0 < election_timeout_min <= "
            "election_timeout_max");
}

void check_node_parts(const NodeParts& parts) {
    check_core_config(parts.config.core);
    require(parts.config.max_sessions > 0 && parts.config.max_waiting > 0,
            "config.max_sessions and config.max_waiting must be at least 1");
    require(parts.request_timeout > Duration::zero(),
            "request_timeout must be positive; Duration::max() turns it off");
    require(parts.make_state_machine != nullptr,
            "make_state_machine is empty; pass a function that returns a new state machine");
}

void warn_of_incomplete_store(const Logger& logger, NodeId id, const LogStore& log) {
    if (log.threading() == LogStore::Threading::unspecified) {
        warn_visibly(
            logger,
            id,
            "LogStore::write runs concurrently with the state machine and the transport; override "
            "LogStore::threading to return `serial` if they share unlocked state, else "
            "`concurrent`");
    }
    if (log.disk() == 0) {
        warn_visibly(
            logger,
            id,
            "the log store has no identity, so an emptied or foreign store goes unnoticed and can "
            "lose acknowledged writes; override LogStore::disk to return a random nonzero number "
            "that is created and stored with the log");
    } else if (log.disks().empty()) {
        warn_visibly(logger,
                     id,
                     "the log store cannot change its identity, so acknowledged writes can be lost "
                     "if this node moves and its old copy starts again; override LogStore::disks");
    }
}

void warn_of_single_disk(const Logger& logger, NodeId id) {
    warn_visibly(logger,
                 id,
                 "the transport accepts only one disk id, so acknowledged writes can be lost if "
                 "this node moves and its old copy starts again; override Transport::know_disks");
}

void warn_of_submit_timeout(const NodeParts& parts) {
    if (parts.logger || parts.request_timeout == default_request_timeout) {
        warn_visibly(
            parts.logger,
            parts.config.core.id,
            "a command timed out as `unknown` but is still retried, so submitting it again applies "
            "it twice; set request_timeout to its maximum to wait without limit");
    }
}

void log_changes(const Logger& logger, const NodeStatus& before, const NodeStatus& after) {
    const Status& now = after.core;
    const auto log = [&](LogLevel level, const std::string& text) {
        report(logger, level, fmt::format("node {}: {}", now.id, text));
    };
    if (now.role != before.core.role || now.leader != before.core.leader ||
        now.term != before.core.term) {
        log(LogLevel::info,
            fmt::format(
                "{} in term {}, {}",
                to_string(now.role),
                now.term,
                now.leader == no_node ? "no leader" : fmt::format("leader {}", now.leader)));
    }
    const Membership& members = after.members;
    if (members.voters != before.members.voters || members.learners != before.members.learners ||
        members.joining != before.members.joining) {
        log(LogLevel::info,
            fmt::format("voters {}, learners {}, joining {}",
                        members.voters,
                        members.learners,
                        members.joining));
    }
    if (now.snapshot != before.core.snapshot) {
        log(LogLevel::info, fmt::format("snapshot at index {}", now.snapshot));
    }
    if (now.refusals.unusable_snapshots != before.core.refusals.unusable_snapshots) {
        log(LogLevel::warning,
            "rejected the leader's snapshot: it is damaged, or the state machine cannot restore "
            "it");
    }
    if (now.snapshots_rejected != before.core.snapshots_rejected) {
        log(LogLevel::warning,
            "a follower could not use this node's snapshot and will get a new one; check this "
            "disk, and the follower's state machine");
    }
    if (now.refusals.other_cluster != 0 && before.core.refusals.other_cluster == 0) {
        log(LogLevel::warning,
            "refused a message of another cluster; to join that one, start with an empty log store "
            "and no voters");
    }
    if (now.displaced && !before.core.displaced) {
        log(LogLevel::warning,
            "an existing cluster knows this id with another disk; remove it there, and add it "
            "again "
            "with an empty log store and no voters");
    }
}

}  // namespace squall::raft::api
