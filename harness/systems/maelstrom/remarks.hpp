// What a user should know of how a program uses Squall, though it is no fault: sentences for the
// terminal, the results and the report. Pure: StdioWiring has the facts.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checker/check.hpp"
#include "harness/run/node_names.hpp"

namespace squall::harness::maelstrom {

/// What was seen of one node.
struct NodeHabits {
    bool came_back = false;     ///< It was killed, and started again.
    bool left_nothing = false;  ///< Its data directory is empty.
    bool led = false;           ///< A line of its log said that it became leader.
    /// It is up, something waits at its standard input, and it has taken none of it since.
    std::optional<history::Time> deaf_since;
};

struct ProgramHabits {
    bool leaders_unseen = false;  ///< There is a --leader-pattern, and no line of a log matched it.
    bool messages = false;        ///< Some node sent another one a message.
    bool replicated = true;       ///< The workload cannot be served without shared state.
    std::uint64_t store_requests = 0;  ///< To the key-value services.
    std::uint64_t successes = 0;       ///< Operations of clients that were *ok*.
    std::map<history::NodeId, NodeHabits> nodes;
};

/// Returns whether the nodes serve their clients without peer messages, so that link faults have
/// nothing to act on. Silence alone does not show that, because nodes may use their own sockets:
/// the workload must need no shared state, or every operation must have had a request to a store.
[[nodiscard]] bool needs_no_links(const ProgramHabits& habits);

/// Said as soon as it is noticed, and once more at the end.
[[nodiscard]] std::string no_messages_remark();

[[nodiscard]] std::vector<std::string> remarks(const ProgramHabits& habits, const NodeNames& names);

/// Returns the check `unused_links_check` if several nodes need no links, and otherwise nothing.
[[nodiscard]] std::optional<checker::Check> links_check(const ProgramHabits& habits,
                                                        const NodeNames& names);

}  // namespace squall::harness::maelstrom
