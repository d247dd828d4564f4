#include "harness/drivers/sim/extra/response_rules.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"
#include "raft/bulk.hpp"
#include "raft/settings.hpp"

namespace squall::harness::sim {

namespace {

void judge_header(const ObservedStep& step,
                  const ObservedNode& node,
                  const raft::Envelope& envelope,
                  Findings& findings) {
    if (envelope.from != step.config.id) {
        findings.violation(node, "message-sender", "sent a message in the name of another node");
    } else if (envelope.to == envelope.from || envelope.to == raft::no_node) {
        findings.deviation("a node sends a message to itself or to no node");
    }
    const raft::Message& message = envelope.message;
    const auto* vote = std::get_if<raft::VoteRequest>(&message);
    const auto* reply = std::get_if<raft::VoteReply>(&message);
    const raft::Term term = raft::term_of(message) - (vote != nullptr && vote->pre_vote ? 1 : 0);
    // A response to a pre-vote may echo the proposed term. A message of an earlier term is
    // equivalent to a delayed one.
    if (term > node.standing.term && (reply == nullptr || !reply->pre_vote)) {
        findings.violation(
            node,
            "message-term",
            "sent a message of a term that it had not reached",
            fmt::format(
                "a {} with term {} in term {}", raft::name_of(message), term, node.standing.term));
    } else if (term < node.before.term || term > node.standing.term) {
        findings.deviation("a node sends a message without its current term");
    }
}

void judge_size(const ObservedStep& step,
                const ObservedNode& node,
                const raft::Message& message,
                Findings& findings) {
    const auto judge = [&](std::uint64_t size, std::uint64_t limit, const char* deviation) {
        // Plans have limits of a few bytes, which a minimum batch may exceed many times over.
        constexpr std::uint64_t batch_bytes = std::uint64_t{16} << 10U;
        if (size > 8 * limit + batch_bytes) {
            findings.violation(node,
                               "message-size",
                               "sent a message far above its size limit",
                               fmt::format("{} bytes with a limit of {}", size, limit));
        } else if (size > limit) {
            findings.deviation(deviation);
        }
    };
    if (const auto* chunk = std::get_if<raft::SnapshotChunk>(&message)) {
        judge(chunk->data.size(),
              step.config.snapshot_chunk_bytes,
              "a leader sends a snapshot chunk above the configured size");
    }
    const auto* append = std::get_if<raft::AppendRequest>(&message);
    if (append == nullptr || append->entries.size() < 2 || node.reconfigured) {
        return;
    }
    std::size_t bytes = 0;
    for (const raft::Entry& entry : append->entries) {
        bytes += entry.data.size();
    }
    const std::uint64_t agreed =
        raft::value_of(step.members.settings, raft::Setting::max_append_bytes);
    // A batch may end with the entry that crosses the limit, however large that is.
    const std::uint64_t limit = agreed == 0 ? step.config.max_append_bytes : agreed;
    judge(std::min(bytes, bytes - append->entries.back().data.size() + limit + 1),
          limit,
          "a leader sends a batch above the configured size");
}

/// The message was the only input of the step.
void judge_effect(const ObservedStep& step,
                  const ObservedNode& node,
                  const raft::Envelope& envelope,
                  Findings& findings) {
    const raft::Message& message = envelope.message;
    const raft::Term term = raft::term_of(message);
    // A granted pre-vote may echo the proposed term.
    const auto* vote = std::get_if<raft::VoteReply>(&message);
    const bool response =
        vote != nullptr ? !vote->pre_vote || !vote->granted : response_term(message) != 0;
    if (response && node.standing.term < term) {
        findings.violation(
            node,
            "response-term",
            "ignored the later term of a response",
            fmt::format("stayed in term {} after term {}", node.standing.term, term));
    }
    if (!is_from_leader(step, envelope) || term < node.before.term) {
        return;
    }
    if (node.standing.term != term || node.standing.leader != envelope.from) {
        findings.violation(
            node,
            "follow-leader",
            "did not follow the current leader",
            fmt::format(
                "a {} of n{} in term {}", raft::name_of(message), node_of(envelope.from), term));
    }
    const auto* heartbeat = std::get_if<raft::Heartbeat>(&message);
    if (heartbeat != nullptr && heartbeat->commit <= node.last.index &&
        node.commit < heartbeat->commit) {
        findings.deviation("a follower does not adopt the commit index of a heartbeat at once");
    }
}

void judge_hint(const ObservedStep& step, raft::Index previous, Findings& findings) {
    for_each_sent<raft::AppendReply>(step, [&](raft::NodeId, const raft::AppendReply& reply) {
        // A response may also belong to an earlier request.
        if (!reply.success && reply.previous == previous &&
            (reply.conflict.index == 0 || reply.conflict.index > previous)) {
            findings.deviation("a follower rejects an append without suggesting an earlier index");
        }
    });
}

/// A follower announces its large forwards without a request.
[[nodiscard]] bool is_announcement(const raft::Message& message) {
    const auto* reply = std::get_if<raft::HeartbeatReply>(&message);
    return reply != nullptr && raft::bulk::announced_bytes(reply->round) != 0;
}

/// The response teaches it the current term. A new server ignores requests without its disk,
/// and one that has lost data ignores all.
[[nodiscard]] bool is_outdated_candidate(const ObservedStep& step,
                                         const ObservedNode& node,
                                         const raft::Envelope& envelope) {
    const auto* request = std::get_if<raft::VoteRequest>(&envelope.message);
    const bool addressed = envelope.disk == 0 ? step.members.level == raft::first_level &&
                                                    !step.config.replaced && node.last.index > 0
                                              : step.has_disk(envelope.disk);
    return request != nullptr && request->term < node.before.term &&
           envelope.to == step.config.id && addressed && !step.lost_data;
}

}  // namespace

void ResponseRules::observe(const ObservedStep& step,
                            const ObservedNode& node,
                            Findings& findings) {
    State& state = states_[step.config.id];
    for (const raft::Envelope& envelope : step.output.messages) {
        judge_header(step, node, envelope, findings);
        judge_size(step, node, envelope.message, findings);
    }
    // §5.1: a snapshot that describes a prefix of the log must not discard the entries after it.
    if (!step.writes.empty() && step.writes.front().discard_log && step.writes.front().snapshot &&
        !node.started) {
        const raft::LogId last = step.writes.front().snapshot->last;
        const bool known = last.index <= state.commit || term_at(state, last.index) == last.term;
        if (known && last.index < state.last) {
            findings.violation(node,
                               "snapshot-keeps-suffix",
                               "discarded the entries after a snapshot that matched its log");
        } else if (known) {
            findings.deviation("a follower installs a snapshot whose entries it already has");
        }
    }
    const auto* only = step.inputs.size() == 1 && !node.started
                           ? std::get_if<raft::replica::PeerInput>(step.inputs.data())
                           : nullptr;
    if (only != nullptr && only->envelope.to == step.config.id) {
        judge_effect(step, node, only->envelope, findings);
        const auto* append = std::get_if<raft::AppendRequest>(&only->envelope.message);
        if (append != nullptr && append->term == node.before.term) {
            judge_hint(step, append->previous.index, findings);
        }
    }
    judge_debts(state, step, node, findings);
    follow_log(state, step, node);
}

/// Valid only above the commit index.
std::optional<raft::Term> ResponseRules::term_at(const State& state, raft::Index index) {
    const auto after = state.terms.upper_bound(index);
    return index > state.last || after == state.terms.begin()
               ? std::nullopt
               : std::optional(std::prev(after)->second);
}

void ResponseRules::follow_log(State& state, const ObservedStep& step, const ObservedNode& node) {
    const auto append = [&state](raft::LogId entry) {
        state.terms.erase(state.terms.lower_bound(entry.index), state.terms.end());
        if (state.terms.empty() || state.terms.rbegin()->second != entry.term) {
            state.terms.emplace(entry.index, entry.term);
        }
    };
    if (node.started) {
        state.terms.clear();
        for (std::size_t i = 0; i < step.found.terms.size(); ++i) {
            append({step.found.terms[i], step.found.first + i});
        }
    }
    for (const raft::Persist& write : step.writes) {
        for (const raft::Entry& entry : write.append) {
            append(entry.id());
        }
    }
    state.last = node.last.index;
    state.commit = node.commit;
}

/// One response may serve several requests. A new term cancels the responses of the old one.
void ResponseRules::judge_debts(State& state,
                                const ObservedStep& step,
                                const ObservedNode& node,
                                Findings& findings) {
    const bool new_term = node.standing.term != node.before.term;
    if (node.started || new_term) {
        state.owed.clear();
    }
    for (const raft::replica::Input& input : step.inputs) {
        const auto* peer = std::get_if<raft::replica::PeerInput>(&input);
        if (peer == nullptr || !(is_from_leader(step, peer->envelope) ||
                                 is_outdated_candidate(step, node, peer->envelope))) {
            continue;
        }
        // In raft::Message, each of these requests precedes its response.
        const std::pair response{peer->envelope.from, peer->envelope.message.index() + 1};
        ++state.unanswered[response];
        // A node reports its loss of data by rejecting an append that it never received.
        if (step.lost_data && std::holds_alternative<raft::Heartbeat>(peer->envelope.message)) {
            ++state.unanswered[{response.first, raft::Message(raft::AppendReply{}).index()}];
        }
        if (!new_term || raft::term_of(peer->envelope.message) == node.standing.term) {
            state.owed.insert(response);
        }
    }
    for (const raft::Envelope& envelope : step.output.messages) {
        const std::pair response{envelope.to, envelope.message.index()};
        state.owed.erase(response);
        // The unusable snapshots of the check "input-rules" are not among the inputs.
        if (response_term(envelope.message) != 0 && !rejects_snapshot(envelope.message) &&
            !is_announcement(envelope.message) && --state.unanswered[response] < 0) {
            findings.deviation("a node sends more responses than it received requests");
        }
    }
    if (!node.unconfirmed.empty()) {
        return;
    }
    for (const auto& [requester, kind] : std::exchange(state.owed, {})) {
        // Without a leader, nothing else tells the candidate the term, and it may have the only
        // eligible log. A leader repeats its requests, and "convergence" bounds the delay.
        if (kind == raft::Message(raft::VoteReply{}).index() &&
            node.before.leader == raft::no_node && node.standing.leader == raft::no_node) {
            findings.violation(node,
                               "inform-candidate",
                               "did not tell an outdated candidate the current term",
                               fmt::format("n{}", node_of(requester)));
        } else {
            findings.deviation("a node does not respond to each request at once");
        }
    }
}

}  // namespace squall::harness::sim
