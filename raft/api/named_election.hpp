// An `Election` (raft/api/election.hpp) among nodes whose ids are strings, such as UUIDs. Its
// guarantees and contracts hold here, too. All nodes of an election must use the same class.
//
//     NamedElection election({.id = uuid, .nodes = other_uuids, .send = send_bytes});
//     election.arrived(from_uuid, bytes);
//     if (election.status().leader == uuid) { ... }
//
// A term belongs to a 32-bit hash of its leader's id. A node refuses an id whose hash equals that
// of another id that it has ever known, which happens to one pair in four billion.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "raft/api/election.hpp"

namespace squall::raft::api {

struct NamedElectionStatus {
    std::string leader{};   ///< As far as this node knows; empty: none.
    Term term = 0;          ///< Which no other node ever leads; 0 without a leader.
    bool ended = false;     ///< This node takes no part any more.
    std::string failure{};  ///< Why it ended by itself; empty: it did not.
    friend bool operator==(const NamedElectionStatus&, const NamedElectionStatus&) = default;
};

/// The fields mean what those of `ElectionParts` do.
struct NamedElectionParts {
    std::string id;  ///< Any bytes but none, as all ids here.
    std::vector<std::string> nodes{};
    std::size_t min_node = 1;
    std::size_t max_node = 63;
    Duration election_timeout = std::chrono::milliseconds(300);
    Duration heartbeat_interval = std::chrono::milliseconds(50);
    std::function<void(const std::string& to, std::string_view bytes)> send;
    std::function<void(const NamedElectionStatus&)> on_change{};
    /// A `DiskLogStore` takes any number as its id, but the same at every start.
    LogStore* log = nullptr;
    Logger logger{};
    Duration message_timeout{};
};

class NamedElection {
  public:
    /// Begins to take part. Throws as `Election` and `add_node` do.
    explicit NamedElection(NamedElectionParts parts);

    void arrived(std::string_view from, std::string_view bytes);

    /// Throws std::invalid_argument if the id is empty or its hash collides, and when `max_node`
    /// others are known.
    void add_node(const std::string& node);
    void remove_node(std::string_view node);

    [[nodiscard]] NamedElectionStatus status() const;

    void stop() { election_.stop(); }

  private:
    class Names;

    [[nodiscard]] ElectionParts numbered(NamedElectionParts parts) const;

    std::shared_ptr<Names> names_;  ///< Shared with the callbacks, which may destroy this.
    Election election_;
};

}  // namespace squall::raft::api
