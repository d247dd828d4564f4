#include "raft/replica/state_comparison.hpp"

#include <algorithm>
#include <utility>

#include "raft/assert.hpp"

namespace squall::raft::replica {

namespace {

template <class Predicate>
[[nodiscard]] bool holds_for_quorum(const Membership& members, const Predicate& holds) {
    const auto majority = [&holds](const std::vector<NodeId>& voters) {
        return 2 * std::ranges::count_if(voters, holds) > std::ssize(voters);
    };
    return majority(members.voters) && (!members.joint() || majority(members.outgoing));
}

}  // namespace

void StateComparison::applied(Index first, std::span<const std::uint64_t> hashes) {
    ASSERT(!hashes.empty());
    if (hashes_.empty() || first != latest_.index + 1) {
        hashes_.clear();
        first_ = first;
    }
    // Each part ends with the ring at the latest, so the expected state is still in the ring.
    while (!hashes.empty()) {
        const std::size_t place = (first - first_) % kept;
        const auto part = hashes.first(std::min<std::size_t>(hashes.size(), kept - place));
        hashes_.resize(std::max(hashes_.size(), place + part.size()));
        std::ranges::copy(part, std::span(hashes_).subspan(place).begin());
        first += part.size();
        hashes = hashes.subspan(part.size());
        latest_ = {first - 1, part.back()};
        if (expected_.index != 0 && expected_.index <= latest_.index) {
            expect(std::exchange(expected_, {}));
        }
    }
}

std::optional<std::uint64_t> StateComparison::hash_at(Index index) const {
    if (index == 0 || index > latest_.index || latest_.index - index >= hashes_.size()) {
        return std::nullopt;
    }
    ASSERT(index >= first_);
    return hashes_[(index - first_) % kept];
}

/// A follower that always lags keeps the first hash until it gets there.
void StateComparison::expect(StateHash confirmed) {
    if (confirmed.index > latest_.index) {
        expected_ = expected_.index == 0 ? confirmed : expected_;
    } else if (hash_at(confirmed.index).value_or(confirmed.hash) != confirmed.hash) {
        diverged_at_ = confirmed.index;
    }
}

void StateComparison::receive(const Envelope& envelope,
                              const Standing& standing,
                              const Membership& members) {
    if (members.cluster == 0 || envelope.cluster != members.cluster) {
        return;
    }
    if (const auto* heartbeat = std::get_if<Heartbeat>(&envelope.message)) {
        expect(heartbeat->state);
    }
    const auto* reply = std::get_if<HeartbeatReply>(&envelope.message);
    if (reply == nullptr || standing.role != Role::leader || reply->term != standing.term) {
        return;
    }
    const std::optional<std::uint64_t> own = hash_at(reply->state.index);
    if (!own || !members.disks.contains(envelope.from)) {
        return;
    }
    if (std::exchange(term_, standing.term) != standing.term) {
        reports_.clear();
    }
    reports_[envelope.from] = {reply->state.index, *own == reply->state.hash};
    const auto differs = [this](NodeId node) {
        const auto report = reports_.find(node);
        return report != reports_.end() && !report->second.equal;
    };
    if (differs(envelope.from) && holds_for_quorum(members, differs)) {
        diverged_at_ = reply->state.index;
    }
}

void StateComparison::confirm(const Membership& members) {
    std::erase_if(reports_,
                  [&members](const auto& entry) { return !members.disks.contains(entry.first); });
    const auto consider = [&](Index index) {
        const auto agrees = [&](NodeId node) {
            const auto report = reports_.find(node);
            return node == self_ || (report != reports_.end() && report->second.equal &&
                                     report->second.index >= index);
        };
        const std::optional<std::uint64_t> own = hash_at(index);
        if (index > confirmed_.index && own && holds_for_quorum(members, agrees)) {
            confirmed_ = {index, *own};
        }
    };
    consider(latest_.index);
    for (const auto& [node, report] : reports_) {
        consider(report.index);
    }
}

void StateComparison::stamp(std::vector<Envelope>& messages, const Membership& members) {
    if (members.level < determinism_level) {
        return;  // Some members may be unable to decode it.
    }
    bool current = false;
    for (Envelope& envelope : messages) {
        if (auto* heartbeat = std::get_if<Heartbeat>(&envelope.message)) {
            if (!std::exchange(current, true)) {
                confirm(members);
            }
            heartbeat->state = confirmed_;
        } else if (auto* reply = std::get_if<HeartbeatReply>(&envelope.message)) {
            reply->state = latest_;
        }
    }
}

std::vector<NodeId> StateComparison::differing(Term term) const {
    std::vector<NodeId> nodes;
    for (const auto& [node, report] : reports_) {
        if (term == term_ && !report.equal) {
            nodes.push_back(node);
        }
    }
    return nodes;
}

}  // namespace squall::raft::replica
