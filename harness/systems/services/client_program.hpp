// What Squall and a client program of the user's say to one another, a line of JSON each
// (docs/reference/client-programs.md). Reads and writes text only.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/run/attempts.hpp"
#include "harness/run/run.hpp"
#include "harness/systems/services/hook.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::services {

/// Of a node, as client programs get it.
struct NodeAddress {
    std::string name;
    std::string address;  ///< HOST:PORT
};

/// What a program sees first. Lines end with their newline.
[[nodiscard]] std::string hello_line(std::uint64_t id,
                                     ClientId client,
                                     const std::map<NodeId, NodeAddress>& nodes);

[[nodiscard]] std::string operation_line(std::uint64_t id,
                                         const NodeAddress& node,
                                         const workloads::Request& request,
                                         Duration timeout,
                                         const Names& captured = {});

[[nodiscard]] std::string hook_line(std::uint64_t id, const NodeAddress& node, const Hook& hook);

struct ProgramAnswer {
    std::uint64_t id = 0;
    NodeReply reply;
    std::set<std::string, std::less<>> functions;  ///< Of the answer to hello: what it offers.
    std::string text;  ///< For hooks: the value, as JSON unless it is a string.
};

/// Nothing: this is no answer.
[[nodiscard]] std::optional<ProgramAnswer> read_program_answer(std::string_view line);

}  // namespace squall::harness::services
