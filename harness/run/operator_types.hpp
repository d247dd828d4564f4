// The observations and requests of a cluster's operator.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/run/place.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// The cluster according to a leader.
struct LeaderView {
    NodeId node = 0;
    std::uint64_t term = 0;
    bool settled = false;  ///< It is committed, and no change is under way.
    Places places;         ///< By Raft id.
    MemberDetails details{};
    /// Every node has a configuration that records disks, so it would recognize an empty one.
    bool disks_known = false;
    /// The system lets a removed server return empty with its id, without telling the disks apart,
    /// and every member has saved this configuration.
    bool reuses_ids = false;
};

/// One request to a leader. Empty: nothing is missing.
struct MembersRequest {
    std::vector<PlaceChange> changes;
    ServerId leader = 0;
    ClusterSettings settings{};

    [[nodiscard]] bool empty() const { return changes.empty() && leader == 0 && settings.empty(); }
};

/// The number of addresses that a node uses in turn.
inline constexpr std::uint32_t addresses_per_node = 4;

/// The command line of a node's next start.
struct NodeIdentity {
    ServerId server = 0;
    std::uint32_t address = 0;                 ///< Below `addresses_per_node`.
    bool joins = false;                        ///< It is no founder.
    bool wiped = false;                        ///< Its disk was emptied while it was a member.
    std::vector<nemesis::FlagChange> flags{};  ///< For `with_flags`.
};

using AddressOf = std::function<std::string(NodeId node, std::uint32_t address)>;

}  // namespace squall::harness
