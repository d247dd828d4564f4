// Changes of the membership (§6) as values: what an operator asks for, the configurations that lead
// there one after the other, and their bytes in the log.
//
// Every change of the voters goes through a joint configuration, whatever its size: the rule for
// single servers needs a restriction of its own, which was missed for years (Ongaro, raft-dev
// 2015). A configuration says itself what is still to be done, so whoever leads can carry it on.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/bytes.hpp"
#include "raft/types.hpp"

namespace squall::raft {

inline constexpr std::size_t max_members = 64;
inline constexpr std::size_t max_address_bytes = 256;

struct MemberChange {
    /// `leader`: leadership is handed to this voter (dissertation §3.10); alone in its list.
    /// `member`: a learner stays one, and anybody else becomes a voter. From `determinism_level`
    /// on.
    enum class To : std::uint8_t { voter = 1, learner = 2, nobody = 3, leader = 4, member = 5 };

    NodeId node = no_node;
    To to = To::voter;
    std::string address{};                    ///< Of its port for peers; empty: as before.
    std::optional<std::uint32_t> priority{};  ///< None: as before.
    /// Accepts the request even if no majority of the remaining voters is reachable.
    bool force = false;
    friend bool operator==(const MemberChange&, const MemberChange&) = default;
};

/// On the wire, MemberChange::force is this bit of `to`.
inline constexpr std::uint8_t forced_change = 0x80;

/// Leadership is to be handed over, and nothing else.
[[nodiscard]] inline bool is_transfer(const std::vector<MemberChange>& changes) {
    return changes.size() == 1 && changes.front().to == MemberChange::To::leader;
}

/// The membership with which `changes` begin. Nothing when they would leave no voter or too many
/// members. Equal to `now` when there is nothing to do.
[[nodiscard]] std::optional<Membership> with_changes(const Membership& now,
                                                     const std::vector<MemberChange>& changes);

/// The configuration after `now`, which is committed: out of a joint one, or into the one that
/// promotes who has caught up. Nothing when it has arrived, or waits for somebody who joins.
[[nodiscard]] std::optional<Membership> next_step(const Membership& now,
                                                  const std::function<bool(NodeId)>& caught_up);

/// The same without waiting for `overdue` joiners, which remain joiners. Leaving voters go only if
/// as many joiners take their place.
[[nodiscard]] std::optional<Membership> next_step(const Membership& now,
                                                  const std::function<bool(NodeId)>& caught_up,
                                                  const std::function<bool(NodeId)>& overdue);

/// Returns the joint configuration without the voters that `changes` remove or demote, if `changes`
/// name no joiner: they then replace nobody, and need not wait for the joiners of earlier requests.
/// `requested` is the result of with_changes.
[[nodiscard]] std::optional<Membership> independent_step(const Membership& requested,
                                                         const std::vector<MemberChange>& changes);

/// Returns the change that a node which was told to join requests, given the membership in its own
/// log. A member requests none, so that a restart does not promote a learner.
[[nodiscard]] std::optional<MemberChange> join_request(NodeId self,
                                                       std::string address,
                                                       const Membership& known);

/// Everybody who receives the log: voters, old and new, and learners. Ascending, each once.
[[nodiscard]] std::vector<NodeId> receivers(const Membership& members);

/// Those whose votes and acknowledgements count, in one majority or both. Ascending, each once.
[[nodiscard]] std::vector<NodeId> electors(const Membership& members);

/// Those who receive the log and do not count: learners, and who is joining. Ascending.
[[nodiscard]] std::vector<NodeId> non_voters(const Membership& members);

[[nodiscard]] std::string encode(const Membership& members);

/// Appends what `encode` makes.
void put(std::string& out, const Membership& members);

/// Fails the reader on anything that no cluster can have.
[[nodiscard]] Membership get_membership(ByteReader& reader);

/// Nothing when the bytes are not exactly one possible membership.
[[nodiscard]] std::optional<Membership> decode_membership(std::string_view bytes);

}  // namespace squall::raft
