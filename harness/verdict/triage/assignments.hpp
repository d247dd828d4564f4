// Chooses the assignments to Raft's variables that may explain a violation, among those that a host
// has reported in a replay. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checker/check.hpp"
#include "harness/run/stack.hpp"

namespace squall::harness::triage {

/// The latest assignment of one line of code, with or without a change of the value.
struct Assignment {
    std::string variable;  ///< Such as "next_index".
    std::string name;      ///< As the code calls it.
    std::string peer{};
    std::string old_value{};  ///< Both are empty if the host cannot show them.
    std::string new_value{};
    history::Time at{};
    bool saved = true;  ///< The node has written to its disk since.
    Stack stack{};
};

/// The part of one node's state that a finding concerns.
struct ConcernedState {
    history::NodeId node = 0;
    std::vector<std::string_view> variables{};
    history::NodeId peer = 0;  ///< 0: any.
};

/// Returns no variables if the violation does not point to any.
[[nodiscard]] ConcernedState state_behind(const checker::Check& violation);

/// Returns the latest change in each of a few places, the newest first. The input is in the
/// order of execution. In a loop, an assignment that fails to change its variable counts too.
[[nodiscard]] std::vector<Assignment> latest_assignments(std::span<const Assignment> all,
                                                         const ConcernedState& state,
                                                         bool in_loop);

/// Returns the latest decrease of the term or the commit index, which Raft only ever raises.
[[nodiscard]] std::vector<Assignment> last_decrease(std::span<const Assignment> all);

/// Returns the latest assignment that made the log shorter.
[[nodiscard]] std::vector<Assignment> last_cut(std::span<const Assignment> all);

/// Returns the changes of durable variables that the end of an incarnation has lost.
[[nodiscard]] std::vector<Assignment> unsaved_assignments(std::span<const Assignment> all,
                                                          ConcernedState state);

/// Returns a text such as "n1 changed votedFor from -1 to 2 at raft.go:90 in vote: ...".
[[nodiscard]] std::string assignment_line(std::string_view node, const Assignment& assignment);

}  // namespace squall::harness::triage
