// What the nodes of a described service say of their roles in their logs. Where the lines have
// terms, it is kept as traces (leader_claims.hpp), so that the timeline shows it and two leaders of
// one term are found.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "harness/maelstrom/leader_pattern.hpp"
#include "harness/process/node/leader_claims.hpp"
#include "harness/process/node/log_tail.hpp"
#include "harness/services/description.hpp"

namespace squall::harness::process {

class ServiceLogs {
  public:
    explicit ServiceLogs(const services::Description& service);

    /// Whether traces are written here: the nodes write none then.
    [[nodiscard]] bool keep_traces() const { return keep_traces_; }

    /// `directory` is the node's own, with its log.
    void watch(history::NodeId node, const std::string& directory);

    void begin_life(history::NodeId node);
    void end_life(history::NodeId node);

    /// Reads what is new. Throws Failure when a trace cannot be written.
    void look();

    struct Role {
        std::string name = "unknown";
        std::uint64_t term = 0;  ///< 0: not told.
    };

    /// By the node's own word, but nobody leads whom another one has followed.
    [[nodiscard]] Role role(history::NodeId node) const;

  private:
    struct Said {
        std::string role;
        std::uint64_t term = 0;
        std::chrono::steady_clock::time_point at;
    };

    struct Node {
        LogTail log;
        LeaderClaims traces;
        std::optional<Said> said;  ///< In this life.
    };

    void read(Node& node);
    void hear(Node& node, std::string_view line);

    /// The role, with the pattern of the lines that tell of it.
    std::map<std::string, maelstrom::LeaderPattern> patterns_;
    std::map<history::NodeId, Node> nodes_;
    bool keep_traces_ = false;
};

}  // namespace squall::harness::process
