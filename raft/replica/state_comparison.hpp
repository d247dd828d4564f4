// Detects a replica whose state has diverged. The running hash covers every entry and its result,
// so replicas that agree at one index agree at all earlier ones.
//
// Followers send their latest hash with every heartbeat reply, and the leader compares it with its
// own at that index. Two replicas cannot tell which of them is wrong, so only a quorum decides: the
// leader announces the newest hash that a quorum shares, and a follower with another one stops. The
// leader stops if a quorum differs from it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "raft/core.hpp"

namespace squall::raft::replica {

class StateComparison {
  public:
    explicit StateComparison(NodeId self) : self_(self) {}

    /// The state after the next entry, or after a snapshot.
    void applied(StateHash state) { applied(state.index, std::span(&state.hash, 1)); }

    /// The states after consecutive entries, of which there is at least one.
    void applied(Index first, std::span<const std::uint64_t> hashes);

    /// Takes a message that the core has accepted. `standing` is the one before it.
    void receive(const Envelope& envelope, const Standing& standing, const Membership& members);

    /// Adds the hashes to the heartbeats and their replies.
    void stamp(std::vector<Envelope>& messages, const Membership& members);

    /// Returns an index at which this replica differs from a quorum, or 0.
    [[nodiscard]] Index diverged_at() const { return diverged_at_; }

    /// Returns the followers whose latest hash in `term` differs from this replica's.
    [[nodiscard]] std::vector<NodeId> differing(Term term) const;

  private:
    /// A follower that lags further behind is compared once it has caught up.
    static constexpr Index kept = 16384;

    struct Report {
        Index index = 0;
        bool equal = false;
    };

    [[nodiscard]] std::optional<std::uint64_t> hash_at(Index index) const;
    void expect(StateHash confirmed);
    void confirm(const Membership& members);

    NodeId self_;
    std::vector<std::uint64_t> hashes_;  ///< A ring that begins at `first_`.
    Index first_ = 0;
    StateHash latest_;
    StateHash expected_;   ///< A quorum's state that this replica has yet to reach.
    StateHash confirmed_;  ///< A quorum's state, for this replica's heartbeats.
    Term term_ = 0;        ///< Of the reports.
    std::map<NodeId, Report> reports_;
    Index diverged_at_ = 0;
};

}  // namespace squall::raft::replica
