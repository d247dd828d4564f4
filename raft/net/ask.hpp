// One question to a port of a node, and its answer, for programs that are no member. What both
// mean is the caller's matter.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/net/address.hpp"
#include "raft/net/tls_files.hpp"

namespace squall::raft::net {

struct Answer {
    std::optional<std::string> payload;
    std::string problem;  ///< Why there is none, in words.
    bool reached{};  ///< A program accepted the connection, even if it then refused the request.
};

/// Blocks until there is a response or `patience` is over, which includes resolving the host. A
/// node that did not respond may still have executed the request. `cluster` 0: any. Throws
/// std::runtime_error if the files in `tls` are unusable. Thread-safe.
[[nodiscard]] Answer ask(const Address& node,
                         std::uint64_t cluster,
                         std::string_view question,
                         std::chrono::milliseconds patience,
                         const std::optional<TlsFiles>& tls = {});

}  // namespace squall::raft::net
