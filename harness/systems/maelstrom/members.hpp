// The messages by which Squall watches and changes the members of a Maelstrom program
// (docs/reference/maelstrom.md#membership). Text to values and back, nothing else.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/run/members.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/run.hpp"

namespace squall::harness::maelstrom {

/// The `msg_id` of `members`. That of `init` counts the incarnations of a node, and stays below.
inline constexpr std::uint64_t members_msg_id = 1'000'000'000;

/// Lines with their newline.
[[nodiscard]] std::string members_line(NodeId node, const NodeNames& names);
[[nodiscard]] std::string change_members_line(NodeId leader,
                                              const NodeNames& names,
                                              const MembersRequest& request);

/// Returns the role, term and members that `node` reports, or nothing if the line is not a
/// well-formed `members_ok`.
[[nodiscard]] std::optional<Observed> read_members(std::string_view line,
                                                   NodeId node,
                                                   const NodeNames& names);

}  // namespace squall::harness::maelstrom
