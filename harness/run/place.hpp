// A node's place in the cluster, as its leader tells it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/server_ids.hpp"

namespace squall::harness {

enum class Place : std::uint8_t { voter, learner, nobody };

struct PlaceChange {
    ServerId node = 0;
    Place to = Place::voter;
    std::string address{};  ///< Empty: as before.
    std::optional<std::uint32_t> priority{};
    friend bool operator==(const PlaceChange&, const PlaceChange&) = default;
};

/// Where each member is or will be once the changes under way are done. Whoever is missing is
/// nobody.
using Places = std::map<history::NodeId, Place>;

[[nodiscard]] Places places_of(const std::vector<history::NodeId>& voters,
                               const std::vector<history::NodeId>& joining,
                               const std::vector<history::NodeId>& leaving,
                               const std::vector<history::NodeId>& learners);

/// Replicated settings by their number in docs/reference/protocol.md.
using ClusterSettings = std::map<std::uint8_t, std::uint64_t>;

/// The rest of a node's configuration, by Raft id.
struct MemberDetails {
    bool committed = false;  ///< As `settled`, but members may wait to join or leave.
    std::vector<ServerId> joining;
    std::vector<ServerId> leaving;
    std::map<ServerId, std::string> addresses;
    std::map<ServerId, std::uint32_t> priorities;
    ClusterSettings settings;
    std::vector<ServerId> moving{};  ///< They have a new address, and no new disk id yet.
};

/// A node's knowledge of its cluster's identity.
enum class Affiliation : std::uint8_t {
    none,
    refuses,  ///< It has no committed one, and has refused a message as another cluster's.
    pending,
    durable
};

/// What a node says of the cluster's members.
struct SeenMembers {
    Places places;
    bool settled = false;      ///< It is committed, and no change is under way.
    bool knows_disks = false;  ///< Of all voters.
    MemberDetails details{};
    Affiliation affiliation = Affiliation::none;
    std::uint64_t commit = 0;
    std::uint64_t last_index = 0;
};

}  // namespace squall::harness
