// Counts what nodes have said: error responses and log lines. Repetitions become one range of time.
// Memory is bounded whatever they say. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "history/event.hpp"

namespace squall::harness {

struct NodeQuote {
    history::NodeId node = 0;
    std::string text;  ///< Of the first occurrence; later ones differ at most in numbers.
    std::uint64_t count = 1;
    history::Time first{};
    history::Time last{};
    bool warning = false;  ///< A log line below the level of an error.
};

class QuoteTally {
  public:
    void add(history::NodeId node, history::Time at, std::string_view text, bool warning = false);

    /// Returns the quotes by node, the most frequent ones first, and at most `per_node` of each.
    [[nodiscard]] std::vector<NodeQuote> most_frequent(std::size_t per_node) const;

  private:
    std::map<history::NodeId, std::map<std::string, NodeQuote>> by_node_;
};

}  // namespace squall::harness
