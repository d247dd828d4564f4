// What only a leader can do: commands, other members, other settings. A follower hands them on
// where it may.
#include <algorithm>
#include <utility>

#include "raft/assert.hpp"
#include "raft/replica/replica_impl.hpp"

namespace squall::raft::replica {

void Replica::Impl::change_members(Time now, const MembersInput& input) {
    if (core_.standing().role != Role::leader) {
        Forward request;
        request.changes = input.changes;
        request.settings = input.settings;
        if (const auto id = core_.forward(now, std::move(request))) {
            forwarded_.emplace(*id, Forwarded{input.token, false});
            return;
        }
    }
    LogId entry;
    const std::optional<MembersError> error =
        !input.settings.empty()      ? core_.change_settings(now, input.settings, &entry)
        : is_transfer(input.changes) ? core_.transfer_leadership(now, input.changes.front().node)
                                     : core_.change_members(now, input.changes, &entry);
    if (error) {
        refuse_change(input.token, outcome_of(error));
    } else if (entry.index == 0) {
        answer(input.token, {});
    } else {
        mutations_.add(entry, input.token);
    }
}

void Replica::Impl::refuse_change(RequestToken token, ForwardOutcome outcome) {
    switch (outcome) {
        case ForwardOutcome::not_leader:
            refuse(token, ReplyStatus::not_leader);
            break;
        case ForwardOutcome::overloaded:
            refuse(token, ReplyStatus::overloaded);
            break;
        case ForwardOutcome::busy:
            refuse(token, ReplyStatus::overloaded, "another change is not done yet");
            break;
        case ForwardOutcome::no_quorum:
            refuse(token, ReplyStatus::overloaded, no_quorum_message);
            break;
        case ForwardOutcome::impossible:
            refuse(token,
                   ReplyStatus::malformed,
                   "the change would leave no voter or too many members, names no node, or no "
                   "cluster can work by these settings");
            break;
        case ForwardOutcome::unknown:
            refuse(token,
                   ReplyStatus::malformed,
                   "a member runs a program that does not know this change, or was never up "
                   "under this leader; upgrade or start it, or remove it with this change");
            break;
        case ForwardOutcome::appended:
        case ForwardOutcome::lost:
            refuse(token, ReplyStatus::unknown);
            break;
    }
}

void Replica::Impl::sample_applied(Time now) {
    constexpr int samples = 64;
    if (applied_at_.empty() ||
        now - applied_at_.back().first >= config_.session_idle_time / samples) {
        applied_at_.emplace_back(now, state_.last().index);
    }
    while (!applied_at_.empty() && now - applied_at_.front().first >= config_.session_idle_time) {
        idle_to_ = applied_at_.front().second;
        applied_at_.pop_front();
    }
}

/// Replicas have no common clock, so the leader decides which sessions are idle and logs that.
void Replica::Impl::make_room_for_sessions(Time now, const std::vector<std::string>& commands) {
    if (idle_to_ == 0 || core_.members().level < identity_level) {
        return;
    }
    const Sessions& sessions = state_.session_table();
    const auto room =
        static_cast<std::uint64_t>(std::ranges::count_if(commands, [&](const std::string& bytes) {
            const CommandId id = decode_command(bytes).value_or(Command{}).id;
            return id.session != 0 && id.sequence == 1 && !sessions.contains(id.session);
        }));
    // Each entry that is not applied yet may begin a session too.
    if (room > 0 &&
        sessions.expires_any({idle_to_, room + core_.status().last - state_.last().index})) {
        LogId entry;
        static_cast<void>(core_.propose(now, {encode_expiry({idle_to_, room})}, &entry));
    }
}

void Replica::Impl::propose(Time now, Mutations& mutations) {
    if (core_.standing().role != Role::leader) {
        hand_on(now, mutations);
    }
    if (mutations.tokens.empty()) {
        return;
    }
    make_room_for_sessions(now, mutations.commands);
    const bool early = config_.core.bugs.has(zoo::Bug::ack_before_commit);
    LogId first;
    const std::optional<ProposeError> error =
        core_.propose(now, early ? mutations.commands : std::move(mutations.commands), &first);
    if (error) {
        for (const RequestToken token : mutations.tokens) {
            refuse(token,
                   *error == ProposeError::not_leader ? ReplyStatus::not_leader
                                                      : ReplyStatus::overloaded);
        }
        return;
    }
    if (early) {
        acknowledge_early(first, mutations);
        return;
    }
    for (std::size_t i = 0; i < mutations.tokens.size(); ++i) {
        mutations_.add({first.term, first.index + i}, mutations.tokens[i]);
    }
}

/// Bug ack_before_commit: answers what the entries will yield if they survive.
void Replica::Impl::acknowledge_early(LogId first, const Mutations& mutations) {
    const LogId previous{first.term, first.index - 1};
    if (!speculative_ || speculative_->last() != previous) {
        speculative_ = state_.copy();
    }
    ASSERT(speculative_.has_value());  // The bug is for state machines that can be copied.
    for (std::size_t i = 0; i < mutations.tokens.size(); ++i) {
        const Entry entry{first.term, first.index + i, EntryKind::command, mutations.commands[i]};
        answer(mutations.tokens[i], speculative_->apply(entry));
    }
}

/// Has the leader carry out those mutations that may be handed on.
void Replica::Impl::hand_on(Time now, Mutations& mutations) {
    if (std::ranges::count(mutations.forward, true) == 0) {
        return;
    }
    Forward request;
    std::vector<RequestToken> tokens;
    Mutations rest;
    for (std::size_t i = 0; i < mutations.tokens.size(); ++i) {
        (mutations.forward[i] ? request.commands : rest.commands).push_back(mutations.commands[i]);
        (mutations.forward[i] ? tokens : rest.tokens).push_back(mutations.tokens[i]);
    }
    if (const auto id = core_.forward(now, std::move(request))) {
        for (const RequestToken token : tokens) {
            forwarded_.emplace(*id, Forwarded{token, true});
        }
        mutations = std::move(rest);
    }
}

/// Whoever waits for entries of this term may still get them. A leader that lost its place knows of
/// none, and neither does whoever had it append something.
Term Replica::Impl::hoped_term() const {
    const Standing standing = core_.standing();
    return standing.leader == no_node ? 0 : standing.term;
}

/// The leader says where the entries are. They are answered like one's own: once they are applied.
void Replica::Impl::settle_forwards(const std::vector<ForwardState>& forwards) {
    for (const ForwardState& forward : forwards) {
        Index index = forward.first.index;
        for (auto waiting = forwarded_.find(forward.id);
             waiting != forwarded_.end() && waiting->first == forward.id;
             waiting = forwarded_.erase(waiting)) {
            const auto [token, mutation] = waiting->second;
            if (forward.outcome != ForwardOutcome::appended) {
                // A message that arrives twice can be taken once and refused once. A change of
                // members may be asked for again; of a mutation nobody knows any more.
                refuse_change(token, mutation ? ForwardOutcome::lost : forward.outcome);
            } else if (index == 0) {
                answer(token, {});
            } else if (forward.first.term == hoped_term() && index > state_.last().index) {
                mutations_.add({forward.first.term, index++}, token);
            } else {
                refuse(token, ReplyStatus::unknown);
                ++index;
            }
        }
    }
}

}  // namespace squall::raft::replica
