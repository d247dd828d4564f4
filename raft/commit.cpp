// Committing entries (§5.3, §5.4.2).
#include <algorithm>
#include <functional>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"

namespace squall::raft {

void Core::Impl::advance_leader_commit() {
    // Durable matches only: the leader counts itself as far as its own disk has confirmed.
    const bool counts_itself =
        !configuration_.contains(config_.id) && config_.bugs.has(zoo::Bug::self_count_nonvoter);
    Index index = configuration_.quorum_value(
        [this](NodeId voter) {
            const Progress* peer = find_peer(voter);
            return peer == nullptr ? log_.durable() : peer->match;
        },
        counts_itself ? 1 : 0);
    if (config_.bugs.has(zoo::Bug::learner_ack) || config_.bugs.has(zoo::Bug::removed_ack)) {
        index = std::max(index, held_by_any_majority(*leading()));
    }
    // §5.4.2: only an entry of the current term commits by counting replicas; the ones before it
    // come along by log matching.
    if (index > commit_ &&
        (log_.term_at(index) == hard_state_.term || config_.bugs.has(zoo::Bug::commit_old_terms))) {
        set_commit(index);
    }
    tell_who_forwarded(*leading());
}

/// A follower can answer for what it forwarded once it knows of the commit, so it does not have to
/// wait for the next heartbeat.
void Core::Impl::tell_who_forwarded(Leader& self) {
    for (Progress& peer : self.peers) {
        const Index common = std::min(commit_, peer.match);
        if (peer.forwarded != 0 && peer.forwarded <= common) {
            peer.forwarded = 0;
            send(peer.id, Heartbeat{hard_state_.term, common, round_, config_.level});
        }
    }
}

/// Bugs learner_ack and removed_ack: as many as a majority of the voters, whoever they are.
Index Core::Impl::held_by_any_majority(const Leader& self) const {
    std::vector<Index> held{log_.durable()};
    const std::vector<NodeId> learners = non_voters(members());
    for (const Progress& peer : self.peers) {
        const bool learns = std::ranges::binary_search(learners, peer.id);
        if (!learns || config_.bugs.has(zoo::Bug::learner_ack)) {
            held.push_back(peer.match);
        }
    }
    const std::size_t others = std::min(members().voters.size() / 2, held.size() - 1);
    std::ranges::sort(held, std::greater<>());
    return held[others];
}

void Core::Impl::advance_follower_commit(Index index) {
    if (index > commit_) {
        set_commit(index);
    }
}

void Core::Impl::set_commit(Index index) {
    ASSERT(index > commit_);
    ASSERT(unchecked() || index <= log_.last().index);
    if (Leader* self = leading()) {
        for (Index passed = commit_ + 1; passed <= index; ++passed) {
            self->uncommitted_bytes -= cost_of(log_.at(passed).data.size());
        }
    }
    commit_ = index;
    if (config_.traces) {
        trace_commit();
    }
    if (role() == Role::follower && config_.bugs.has(zoo::Bug::apply_at_commit)) {
        adopt_configuration(std::min(index, log_.last().index));
        trace_configuration();
    }
}

void Core::Impl::trace_commit() {
    CommitTrace event{commit_, hard_state_.term, {}};
    if (leading() != nullptr) {
        for (const NodeId voter : configuration_.voters()) {
            const Progress* peer = find_peer(voter);
            event.match[voter] = peer == nullptr ? log_.durable() : peer->match;
        }
    }
    trace(std::move(event));
}

void Core::Impl::take_committed() {
    // What is not durable here could be forgotten by a crash after the application saw it. While a
    // received snapshot is on its way to the disk, nothing before or after it is handed out.
    const Index end = std::min(commit_, log_.durable());
    // The first logged session limits hold for the entries before them too, so a follower that may
    // be about to receive them waits. They come with the identity, or in an upgraded cluster later.
    const Level awaited = newcomer_ ? config_.level : std::min(config_.level, identity_level);
    const bool early =
        followed_.identified && members().level < awaited && role() == Role::follower;
    if (!installing_ && !early && end > applied_) {
        log_.copy(applied_ + 1, end, out_.committed);
        applied_ = end;
    }
}

}  // namespace squall::raft
