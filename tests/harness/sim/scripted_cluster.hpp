// Feeds hand-written steps of a three-node cluster to a RuleAudit.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/sim/extra/step_rules.hpp"
#include "harness/drivers/sim/rule_audit.hpp"

namespace squall::harness::sim {

/// Calls after `at` describe one step, and `step` takes it. Election timeouts are 100 to 200 ms.
class ScriptedCluster {
  public:
    ScriptedCluster() {
        for (raft::NodeId id = 1; id <= 3; ++id) {
            raft::CoreConfig& config = nodes_[id].config;
            config.id = id;
            config.voters = {1, 2, 3};
            config.election_timeout_min = std::chrono::milliseconds(100);
            config.election_timeout_max = std::chrono::milliseconds(200);
            at(id).starts({}).step();
        }
    }

    ScriptedCluster& at(raft::NodeId id) {
        id_ = id;
        return *this;
    }

    ScriptedCluster& after_ms(int ms) {
        now_ += std::chrono::milliseconds(ms);
        return *this;
    }

    /// The node recovers entries of these terms, from index 1.
    ScriptedCluster& starts(std::vector<raft::Term> terms, bool damaged = false) {
        Node& node = nodes_[id_];
        const raft::LogId last{terms.empty() ? 0 : terms.back(), terms.size()};
        ++node.incarnation;
        node.found.terms = std::move(terms);
        node.damaged = damaged;
        node.standing = {raft::Role::follower, last.term, raft::no_node};
        output_.trace.emplace_back(raft::InitTrace{{last.term, raft::no_node}, {}, last});
        return *this;
    }

    ScriptedCluster& becomes(raft::Role role, raft::Term term, raft::NodeId leader = 0) {
        nodes_[id_].standing = {role, term, leader};
        output_.trace.emplace_back(raft::RoleTrace{role, term, leader});
        return *this;
    }

    ScriptedCluster& receives(raft::NodeId from, raft::Message message) {
        inputs_.emplace_back(raft::replica::PeerInput{{from, id_, std::move(message)}});
        return *this;
    }

    ScriptedCluster& sends(raft::NodeId to, raft::Message message) {
        output_.messages.push_back({id_, to, std::move(message)});
        return *this;
    }

    ScriptedCluster& writes(raft::Persist write) {
        write.id = ++nodes_[id_].written;
        writes_.push_back(std::move(write));
        return *this;
    }

    ScriptedCluster& votes(raft::Term term, raft::NodeId candidate) {
        raft::Persist write;
        write.hard_state = {term, candidate};
        return writes(std::move(write));
    }

    ScriptedCluster& appends(raft::Entry entry) {
        raft::Persist write;
        write.append.push_back(std::move(entry));
        return writes(std::move(write));
    }

    ScriptedCluster& uses(raft::Membership members) {
        nodes_[id_].members = std::move(members);
        return *this;
    }

    /// Appends a configuration entry of term 1 and uses it.
    ScriptedCluster& configures(raft::Index index, raft::Membership members) {
        members.level = raft::newest_level;
        return appends({1, index, raft::EntryKind::configuration, encode(members)}).uses(members);
    }

    /// The writes of earlier steps are durable.
    ScriptedCluster& syncs() {
        inputs_.emplace_back(raft::replica::PersistedInput{nodes_[id_].written});
        return *this;
    }

    ScriptedCluster& commits(raft::Index index) {
        const raft::Standing& standing = nodes_[id_].standing;
        raft::CommitTrace commit{index, standing.term, {}};
        if (standing.role == raft::Role::leader) {
            commit.match[id_] = index;
        }
        output_.trace.emplace_back(std::move(commit));
        return *this;
    }

    ScriptedCluster& gets_read(
        raft::replica::Freshness freshness = raft::replica::Freshness::current) {
        inputs_.emplace_back(
            raft::replica::ClientInput{1, raft::replica::Question{"k", freshness}});
        return *this;
    }

    ScriptedCluster& answers_read(raft::Index index) {
        raft::replica::Reply reply;
        reply.position.index = index;
        output_.replies.push_back({1, std::move(reply)});
        return *this;
    }

    ScriptedCluster& sets_timer_ms(int ms) {
        next_timer_ = std::chrono::milliseconds(ms);
        return *this;
    }

    ScriptedCluster& sets_timers(bool sets) {
        timerless_ = !sets;
        return *this;
    }

    ScriptedCluster& believes_match(raft::NodeId peer, raft::Index match) {
        peers_.push_back({.id = peer, .match = match});
        return *this;
    }

    ScriptedCluster& ticks() {
        inputs_.emplace_back(raft::replica::TickInput{});
        return *this;
    }

    ScriptedCluster& overstates_log() {
        status_error_ = 1;
        return *this;
    }

    ScriptedCluster& applies(raft::Index index, raft::SessionEffect effect) {
        output_.trace.emplace_back(raft::ApplyTrace{index, {1}, {0}, {effect}});
        return *this;
    }

    /// The node restarts with an empty disk, to be added.
    ScriptedCluster& joins() {
        nodes_[id_].config.voters.clear();
        audit_.forget(id_);
        return uses({}).starts({});
    }

    /// Returns the check "step-rules", which `violated` leaves out.
    [[nodiscard]] checker::Check step_check() const { return steps_.check(); }

    ScriptedCluster& has_lost_data(bool lost) {
        nodes_[id_].lost_data = lost;
        return *this;
    }

    ScriptedCluster& step() {
        const Node& node = nodes_[id_];
        const ObservedStep taken{node.config,
                                 node.incarnation,
                                 now_,
                                 inputs_,
                                 writes_,
                                 output_,
                                 node.standing,
                                 node.members,
                                 node.found,
                                 node.damaged,
                                 {},
                                 node.lost_data};
        const ObservedNode& seen = audit_.observe(taken);
        raft::Status status{id_,
                            node.standing.role,
                            node.standing.term,
                            node.standing.leader,
                            seen.commit,
                            0,
                            seen.last.index,
                            seen.last.index};
        status.members_committed =
            !node.members.joint() &&
            seen.configurations.upper_bound(seen.commit) == seen.configurations.end() &&
            (status.role != raft::Role::leader || seen.commit > 0);
        status.last += std::exchange(status_error_, 0);
        steps_.observe(taken,
                       seen,
                       audit_.cluster(),
                       {status,
                        timerless_ ? raft::Time::max() : now_ + next_timer_,
                        std::exchange(peers_, {})});
        next_timer_ = {};
        inputs_.clear();
        writes_.clear();
        output_ = {};
        return *this;
    }

    /// n1 wins term 1 with the vote of n2 and appends a no-op, which n2 stores.
    ScriptedCluster& elect() {
        at(1).receives(2, raft::VoteReply{0, 1, true, true});
        becomes(raft::Role::candidate, 1).votes(1, 1).step();
        syncs().receives(2, raft::VoteReply{1, 1, false, true}).becomes(raft::Role::leader, 1, 1);
        appends({1, 1, raft::EntryKind::noop, {}}).step().syncs().step();
        at(2).becomes(raft::Role::follower, 1, 1).appends({1, 1, raft::EntryKind::noop, {}}).step();
        return syncs().step();
    }

    /// The follower acknowledges a heartbeat of n1, which receives the response.
    ScriptedCluster& heartbeat(raft::NodeId follower) {
        const raft::HeartbeatReply reply{1, 0};
        at(follower).receives(1, raft::Heartbeat{1, 0, 0}).sends(1, reply).step();
        return at(1).receives(follower, reply).step();
    }

    /// n1 and n2 agree on a lease of 500 ms, at index 2.
    ScriptedCluster& agree_on_lease() {
        raft::Membership members{1, 2, 3};
        members.settings[raft::Setting::lease_ms] = 500;
        at(1).configures(2, members).step().syncs().step();
        return at(2).configures(2, members).step().syncs().step();
    }

    /// Returns the names of the violated checks.
    [[nodiscard]] std::string violated() const {
        std::string names;
        for (const checker::Check& check : audit_.checks()) {
            if (check.verdict != checker::Verdict::valid) {
                names += (names.empty() ? "" : " ") + check.name;
            }
        }
        return names;
    }

  private:
    struct Node {
        raft::CoreConfig config;
        std::uint64_t incarnation = 0;
        raft::Standing standing;
        raft::Membership members{1, 2, 3};
        FoundOnDisk found;
        bool damaged = false;
        bool lost_data = false;
        raft::PersistId written = 0;
    };

    RuleAudit audit_;
    StepRules steps_{{.max_sessions = 1, .session_guard = 3}};
    raft::Duration next_timer_{};
    bool timerless_ = false;
    std::vector<raft::Progress> peers_;
    raft::Index status_error_ = 0;
    std::map<raft::NodeId, Node> nodes_;
    raft::NodeId id_ = 1;
    raft::Time now_{};
    std::vector<raft::replica::Input> inputs_;
    std::vector<raft::Persist> writes_;
    raft::replica::Output output_;
};

}  // namespace squall::harness::sim
