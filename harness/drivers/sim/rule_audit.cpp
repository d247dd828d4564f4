#include "harness/drivers/sim/rule_audit.hpp"

#include <algorithm>
#include <utility>

#include "harness/run/server_ids.hpp"
#include "harness/systems/messages/neutral_message.hpp"

namespace squall::harness::sim {
namespace {

checker::rules::Standing neutral_standing(const raft::Standing& standing) {
    using checker::rules::Role;
    static_assert(static_cast<Role>(raft::Role::follower) == Role::follower &&
                  static_cast<Role>(raft::Role::candidate) == Role::candidate &&
                  static_cast<Role>(raft::Role::leader) == Role::leader);
    return {static_cast<Role>(standing.role), standing.term, standing.leader};
}

}  // namespace

RuleAudit::RuleAudit(std::vector<std::string> ignored)
    : rules_({.features = {.pre_vote = true,
                           .check_quorum = true,
                           .stickiness = true,
                           .read_index = true,
                           .leases = true},
              .steps = true,
              .ignored = std::move(ignored),
              .node_of = node_of}) {}

void RuleAudit::started(raft::NodeId server, std::uint64_t incarnation, const FoundOnDisk& found) {
    rules_.recovered(server,
                     incarnation,
                     {{found.hard_state.term, found.hard_state.voted_for},
                      found.snapshot.index,
                      {found.terms.empty() ? found.snapshot.term : found.terms.back(),
                       found.first + found.terms.size() - 1},
                      found.terms});
}

const ObservedNode& RuleAudit::observe(const ObservedStep& step, history::Time now) {
    if (founders_.empty()) {
        founders_ = step.config.voters;
    }
    const ObservedNode& node = cluster_.observe(step);
    translate_inputs(step);
    translate_outputs(step, now);
    translate_state(step, node);
    rules_.step(step_);
    return node;
}

std::vector<checker::Check> RuleAudit::checks() const {
    std::vector<checker::Check> checks{{.name = "durable-acknowledgement",
                                        .detector = "trace",
                                        .idle = true,
                                        .details = {"no node restarted"}}};
    checker::rules::merge_checks(checks, rules_.checks());
    return checks;
}

void RuleAudit::translate_inputs(const ObservedStep& step) {
    step_.received.clear();
    step_.reads_begun.clear();
    step_.single_input = step.inputs.size() == 1;
    bool mistaken = std::ranges::count(mistaken_, step.config.id) > 0;
    bool unaddressed = false;
    for (const raft::replica::Input& input : step.inputs) {
        if (const auto* peer = std::get_if<raft::replica::PeerInput>(&input)) {
            const raft::Envelope& envelope = peer->envelope;
            translate(envelope, step_.received.emplace_back());
            unaddressed = unaddressed || envelope.disk == 0;
            if (envelope.disk != 0 && !step.has_disk(envelope.disk) &&
                !std::exchange(mistaken, true)) {
                mistaken_.push_back(step.config.id);
            }
        } else if (const auto* client = std::get_if<raft::replica::ClientInput>(&input)) {
            const auto* question = std::get_if<raft::replica::Question>(&client->request);
            if (question != nullptr && question->freshness != raft::replica::Freshness::stale) {
                step_.reads_begun.push_back(client->token);
            }
        }
    }
    step_.mistakable = step.lost_data || mistaken || (step.config.replaced && unaddressed);
}

void RuleAudit::translate_outputs(const ObservedStep& step, history::Time now) {
    using enum checker::rules::LogWrite::Action;
    step_.sent.clear();
    step_.reads_ended.clear();
    step_.writes.clear();
    step_.snapshots.clear();
    for (const raft::Envelope& envelope : step.output.messages) {
        translate(envelope, step_.sent.emplace_back());
        step_.sent.back().sent = now;
    }
    for (const auto& [token, reply] : step.output.replies) {
        step_.reads_ended.push_back(
            {token, reply.status == raft::replica::ReplyStatus::ok, reply.position.index});
    }
    for (const raft::Persist& write : step.writes) {
        if (write.snapshot) {
            const raft::Index index = write.snapshot->last.index;

            step_.snapshots.push_back(
                {index, numbered(write.snapshot->members, cluster_.committed_members(index))});
            if (write.discard_log) {
                step_.writes.push_back({replace_by_snapshot, {0, index}});
            }
        }
        if (write.truncate_from) {
            step_.writes.push_back({truncate_from, {0, *write.truncate_from}});
        }
        for (const raft::Entry& entry : write.append) {
            step_.writes.push_back({append, {entry.term, entry.index}});
        }
        if (write.compact_to) {
            step_.writes.push_back({compact_to, {0, *write.compact_to}});
        }
    }
}

void RuleAudit::translate_state(const ObservedStep& step, const ObservedNode& node) {
    step_.node = step.config.id;
    step_.event = node.event;
    step_.now = step.now;
    step_.before = neutral_standing(node.before);
    step_.after = neutral_standing(node.standing);
    step_.started = node.started;
    step_.log_changed = node.log_changed;
    step_.role_changed = node.role_changed;
    step_.reconfigured = node.reconfigured;
    step_.writing = !node.unconfirmed.empty();
    step_.resigned_during_change =
        node.role_changed && node.before.role == raft::Role::leader &&
        node.configurations.upper_bound(node.commit) != node.configurations.end() &&
        resigned_needlessly(step, node, cluster_);
    step_.last = {node.last.term, node.last.index};
    step_.commit = node.commit;
    step_.commit_of_leaders = cluster_.committed();
    step_.durable_vote = {node.durable_state.term, node.durable_state.voted_for};
    // A stalled disk makes this costly, and only acknowledgements need it.
    if (std::ranges::any_of(step_.sent, &checker::rules::Message::granted)) {
        step_.durable_index = node.unchanged_part(node.last.index);
    }
    step_.durable_before_start = node.started && !step.damaged ? node.owed : 0;
    step_.recovered_index = node.durable_last;
    step_.longest_timeout = cluster_.longest_timeout();
    if (!node.reconfigured) {
        return;
    }
    step_.members = {0, step.members.voters, step.members.outgoing, {}};
    step_.lease = node.lease;
    step_.election_min = node.election_min;
    const raft::Membership* latest = node.configurations.empty()
                                         ? cluster_.committed_members(node.base)
                                         : &*node.configurations.rbegin()->second;
    const bool joining = latest == nullptr && step.members.voters.empty();
    step_.configuration =
        joining ? checker::rules::ConfigurationUse{} : numbered(step.members, latest);
}

/// `logged` is null before the first configuration entry.
checker::rules::ConfigurationUse RuleAudit::numbered(const raft::Membership& used,
                                                     const raft::Membership* logged) const {
    const bool same = logged != nullptr ? used == *logged
                                        : std::ranges::is_permutation(used.voters, founders_) &&
                                              !used.joint() && used.learners.empty() &&
                                              used.joining.empty() && used.settings.empty();
    return {0, same ? 0U : 1U};
}

}  // namespace squall::harness::sim
