#include "harness/sim/response_rules.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"
#include "raft/settings.hpp"

namespace squall::harness::sim {

namespace {

[[nodiscard]] std::string judge_sent(const ObservedStep& step,
                                     const ObservedNode& node,
                                     const raft::Message& message) {
    const auto* vote = std::get_if<raft::VoteRequest>(&message);
    const raft::Term term = raft::term_of(message) - (vote != nullptr && vote->pre_vote ? 1 : 0);
    if (term < node.before.term || term > node.standing.term) {
        return fmt::format(
            "sent a {} with term {} in term {}", raft::name_of(message), term, node.standing.term);
    }
    if (const auto* chunk = std::get_if<raft::SnapshotChunk>(&message);
        chunk != nullptr && chunk->data.size() > step.config.snapshot_chunk_bytes) {
        return fmt::format("sent a snapshot chunk of {} bytes, above its limit",
                           chunk->data.size());
    }
    const auto* append = std::get_if<raft::AppendRequest>(&message);
    if (append == nullptr || append->entries.size() < 2 || node.reconfigured) {
        return {};
    }
    std::size_t bytes = 0;
    for (const raft::Entry& entry : append->entries) {
        bytes += entry.data.size();
    }
    const std::uint64_t agreed =
        raft::value_of(step.members.settings, raft::Setting::max_append_bytes);
    const std::uint64_t limit = agreed == 0 ? step.config.max_append_bytes : agreed;
    return bytes <= limit
               ? ""
               : fmt::format("sent {} entries with {} bytes at once, above the limit of {}",
                             append->entries.size(),
                             bytes,
                             limit);
}

/// The message was the only input of the step.
[[nodiscard]] std::string judge_effect(const ObservedStep& step,
                                       const ObservedNode& node,
                                       const raft::Envelope& envelope) {
    const raft::Message& message = envelope.message;
    const raft::Term term = raft::term_of(message);
    const bool response =
        std::holds_alternative<raft::VoteReply>(message) || response_term(message) != 0;
    if (response && node.standing.term < term) {
        return fmt::format(
            "stayed in term {} after a response of term {}", node.standing.term, term);
    }
    if (!is_from_leader(step, envelope) || term < node.before.term) {
        return {};
    }
    if (node.standing.term != term || node.standing.leader != envelope.from) {
        return fmt::format("did not follow n{} after its {} of term {}",
                           node_of(envelope.from),
                           raft::name_of(message),
                           term);
    }
    const auto* heartbeat = std::get_if<raft::Heartbeat>(&message);
    if (heartbeat != nullptr && heartbeat->commit <= node.last.index &&
        node.commit < heartbeat->commit) {
        return fmt::format("did not adopt the commit index {} of a heartbeat", heartbeat->commit);
    }
    return {};
}

/// The response teaches it the current term. A new server ignores requests without its disk.
[[nodiscard]] bool is_outdated_candidate(const ObservedStep& step,
                                         const ObservedNode& node,
                                         const raft::Envelope& envelope) {
    const auto* request = std::get_if<raft::VoteRequest>(&envelope.message);
    const bool addressed = envelope.disk == 0 ? step.members.level == raft::first_level &&
                                                    !step.config.replaced && node.last.index > 0
                                              : envelope.disk == step.config.disk;
    return request != nullptr && request->term < node.before.term &&
           envelope.to == step.config.id && addressed;
}

}  // namespace

void ResponseRules::observe(const ObservedStep& step,
                            const ObservedNode& node,
                            checker::TraceInvariant& invariant) {
    State& state = states_[step.config.id];
    const auto report = [&](const std::string& problem) { report_step(invariant, node, problem); };
    for (const raft::Envelope& envelope : step.output.messages) {
        const bool addressed = envelope.from == step.config.id && envelope.to != envelope.from &&
                               envelope.to != raft::no_node;
        report(addressed ? judge_sent(step, node, envelope.message)
                         : "sent a message with an impossible sender or receiver");
    }
    // §5.1: a snapshot that describes a prefix of the log must not discard the entries after it.
    if (!step.writes.empty() && step.writes.front().discard_log && step.writes.front().snapshot &&
        !node.started) {
        const raft::LogId last = step.writes.front().snapshot->last;
        report(last.index <= state.commit || term_at(state, last.index) == last.term
                   ? "discarded its log for a snapshot that it already had"
                   : "");
    }
    const auto* only = step.inputs.size() == 1 && !node.started
                           ? std::get_if<raft::replica::PeerInput>(step.inputs.data())
                           : nullptr;
    if (only != nullptr && only->envelope.to == step.config.id) {
        report(judge_effect(step, node, only->envelope));
        const auto* append = std::get_if<raft::AppendRequest>(&only->envelope.message);
        if (append != nullptr && append->term == node.before.term) {
            report(judge_append(state, step, *append));
        }
    }
    report(judge_debts(state, step, node));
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

/// Committed entries match those of every later leader, even if they are compacted.
std::string ResponseRules::judge_append(const State& state,
                                        const ObservedStep& step,
                                        const raft::AppendRequest& request) {
    const raft::Index previous = request.previous.index;
    const bool matches =
        previous <= state.commit || term_at(state, previous) == request.previous.term;
    std::string problem;
    for_each_sent<raft::AppendReply>(step, [&](raft::NodeId, const raft::AppendReply& reply) {
        if (reply.success != matches) {
            problem = fmt::format("{} an append after index {}, although its log {} there",
                                  matches ? "rejected" : "accepted",
                                  previous,
                                  matches ? "matched" : "did not match");
        } else if (!matches && (reply.conflict.index == 0 || reply.conflict.index > previous)) {
            problem = fmt::format("rejected an append after index {} and suggested index {}",
                                  previous,
                                  reply.conflict.index);
        }
    });
    return problem;
}

/// One response may serve several requests. A new term cancels the responses of the old one.
std::string ResponseRules::judge_debts(State& state,
                                       const ObservedStep& step,
                                       const ObservedNode& node) {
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
        if (!new_term || raft::term_of(peer->envelope.message) == node.standing.term) {
            state.owed.insert(response);
        }
    }
    for (const raft::Envelope& envelope : step.output.messages) {
        const std::pair response{envelope.to, envelope.message.index()};
        state.owed.erase(response);
        // The unusable snapshots of the check "input-rules" are not among the inputs.
        if (response_term(envelope.message) != 0 && !rejects_snapshot(envelope.message) &&
            --state.unanswered[response] < 0) {
            return fmt::format("sent n{} more responses than it had received requests",
                               node_of(envelope.to));
        }
    }
    if (state.owed.empty() || !node.unconfirmed.empty()) {
        return {};
    }
    return fmt::format("did not respond to a request of n{}",
                       node_of(std::exchange(state.owed, {}).begin()->first));
}

}  // namespace squall::harness::sim
