// The messages that Squall itself sends and reads: init, the operations of clients, their answers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/run/attempts.hpp"
#include "harness/run/cluster.hpp"
#include "harness/run/node_names.hpp"
#include "harness/systems/maelstrom/envelope.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::maelstrom {

/// Who sends `init`.
inline constexpr std::string_view init_sender = "c0";

/// The node of a name, 0 if it is none of these.
[[nodiscard]] inline NodeId node_of(std::string_view name, const NodeNames& names) {
    return names.node(name);
}

/// The logical client of a name such as "c3". None of them is c0: init comes from it.
[[nodiscard]] std::optional<ClientId> client_of(std::string_view name);

/// Lines with their newline.
[[nodiscard]] std::string init_line(NodeId node,
                                    const NodeNames& names,
                                    std::uint64_t msg_id,
                                    bool joins = false);

/// Throws Failure for a function that the protocol does not have.
[[nodiscard]] std::string request_line(ClientId client,
                                       NodeId node,
                                       std::uint64_t msg_id,
                                       const workloads::Request& request,
                                       const NodeNames& names = NodeNames(UINT32_MAX));

/// What the body of an answer amounts to. `line` was read as an envelope before. An answer of an
/// unexpected type, or without the fields that it must have, is *unknown* with the error
/// `unexpected_reply_error`.
[[nodiscard]] NodeReply read_reply(std::string_view line, const workloads::Request& request);

/// The same without parsing the line again, if its envelope says everything.
[[nodiscard]] NodeReply read_reply(const Envelope& envelope,
                                   std::string_view line,
                                   const workloads::Request& request);

inline constexpr std::string_view unexpected_reply_error = "unexpected-reply";

}  // namespace squall::harness::maelstrom
