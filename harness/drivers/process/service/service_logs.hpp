// What the nodes of a described service say of their roles in their logs. Where the lines have
// terms, it is kept as traces (leader_claims.hpp), so that the timeline shows it and two leaders of
// one term are found.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "checker/check.hpp"
#include "harness/drivers/process/node/leader_claims.hpp"
#include "harness/drivers/process/node/log_tail.hpp"
#include "harness/systems/maelstrom/leader_pattern.hpp"
#include "harness/systems/services/description.hpp"

namespace squall::harness::process {

class ServiceLogs {
  public:
    explicit ServiceLogs(const services::Description& service);

    /// Whether traces are written here: the nodes write none then.
    [[nodiscard]] bool keep_traces() const { return keep_traces_; }

    /// `directory` is the node's own, with its log.
    void watch(history::NodeId node, const std::string& directory);

    using OnRole = std::function<void(std::string_view role, std::uint64_t term)>;

    /// For a node whose log comes through `hear`. `trace` gets what `watch` would write to files.
    void listen(history::NodeId node, OnRole trace);
    void hear(history::NodeId node, std::string_view bytes);

    /// Returns null if the definition has no patterns.
    [[nodiscard]] LogTail* reader(history::NodeId node);

    void begin_life(history::NodeId node);
    void end_life(history::NodeId node);

    /// Reads what is new. Throws Failure when a trace cannot be written.
    void look();

    /// Reads the rest, after all nodes have ended.
    void drain();

    /// Returns the check `node-log`, if the definition has failure patterns or a log has a gap.
    [[nodiscard]] std::vector<checker::Check> checks() const;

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
        std::uint64_t order = 0;  ///< Among the lines of all nodes.
    };

    struct Node {
        history::NodeId id = 0;
        LogTail log;
        LeaderClaims traces;
        std::optional<Said> said;  ///< In this life.
        OnRole trace{};            ///< If set, there are no files.
    };

    [[nodiscard]] LogTail::OnLine scanner(Node& node);
    void find_failure(Node& node, std::string_view line);
    void find_role(Node& node, std::string_view line);

    /// The role, with the pattern of the lines that tell of it.
    std::map<std::string, maelstrom::LeaderPattern> patterns_;
    std::map<history::NodeId, Node> nodes_;
    std::uint64_t roles_said_ = 0;
    bool keep_traces_ = false;
    std::vector<std::pair<std::string, Pattern>> failure_lines_;
    checker::Check failures_{.name = "node-log", .detector = "protocol"};
};

}  // namespace squall::harness::process
