// Legal designs that differ from the dissertation's Raft. A system declares them, and each relaxes
// one policy of the checks without weakening a safety condition (docs/reference/checks.md).
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "history/event.hpp"

namespace squall::checker {

inline constexpr std::array<std::string_view, 6> variant_names{"removed_leader_commits",
                                                               "pre_vote_exceptions",
                                                               "several_leaders_per_term",
                                                               "reads_through_log",
                                                               "no_log",
                                                               "entries_by_index"};

struct Variants {
    /// A removed or demoted leader keeps committing, without counting itself.
    bool removed_leader_commits = false;
    /// The first campaign of a process, and one for each call of the operator, need no pre-vote.
    bool pre_vote_exceptions = false;
    /// Leaders of one term are ordered by node. Each reported term is `term * 1000000 + node`.
    bool several_leaders_per_term = false;
    /// Reads are entries, so a deposed leader may serve those that its successor has committed.
    bool reads_through_log = false;
    /// Nodes only elect leaders, so a heartbeat is the proof of a leadership.
    bool no_log = false;
    /// Followers store an entry at the index that it carries, so an append may begin with entries
    /// from before its position.
    bool entries_by_index = false;

    /// Skips any name that is not among `variant_names`, because stored runs are not validated.
    void add(std::span<const std::string> names);

    /// Returns the term in which `node` campaigns after it has been in `term`.
    [[nodiscard]] std::uint64_t term_after(std::uint64_t term, history::NodeId node) const;

    /// Returns a reported term without its node.
    [[nodiscard]] std::uint64_t plain_term(std::uint64_t term) const;
};

}  // namespace squall::checker
