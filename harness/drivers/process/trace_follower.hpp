// Reads what nodes tell of their elections (docs/reference/trace-format.md) while they write it,
// and says when terms, votes or leaders contradict each other. What was contradictory once stays
// so, in whatever order nodes are read. All other lines of a trace are passed over, because there
// are thousands of them a second; they are judged when the run has ended. The same holds for a node
// whose trace cannot be read.
#pragma once

#include <cstdint>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/trace/trace.hpp"
#include "harness/drivers/process/trace_numbers.hpp"
#include "harness/run/node_names.hpp"

namespace squall::harness::process {

class TraceFollower {
  public:
    TraceFollower(std::string run_directory,
                  const NodeNames& names,
                  std::vector<std::string> ignored_checks = {});

    /// Reads the next piece of some node's trace. Returns false if no node has written anything.
    bool read_next();

    /// The first violation, once.
    [[nodiscard]] std::optional<checker::Check> take_violation();

  private:
    /// One life of a node.
    struct Life {
        std::string path;
        history::NodeId number = 0;  ///< As the node calls itself.
        std::uint64_t incarnation = 0;
    };

    struct Node {
        std::string directory;
        std::optional<Life> life;  ///< The one that is read.
        std::optional<Life> next;  ///< It has begun, so that the one before is complete.
        std::ifstream file;
        std::string rest;  ///< A line without its end.
        bool given_up = false;
    };

    [[nodiscard]] static std::optional<Life> header_of(const std::string& path);
    [[nodiscard]] static std::optional<Life> life_after(const Node& node);
    [[nodiscard]] bool all_have_begun();
    bool read_piece(Node& node);
    void take_lines(Node& node);
    void take(const Node& node, std::string_view line);

    std::string run_directory_;
    NodeNames names_;
    std::vector<std::string> ignored_checks_;
    std::vector<Node> nodes_;
    std::size_t turn_ = 0;
    /// Known when every node has begun a trace.
    std::optional<TraceNumbers> numbers_;
    checker::TraceChecker checker_;
    std::optional<checker::Check> found_;
    bool done_ = false;
};

}  // namespace squall::harness::process
