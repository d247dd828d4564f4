// RESP2, in which clients of Redis speak (redis.io/docs/latest/develop/reference/protocol-spec).
// Reads and writes text only.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "harness/systems/services/exchange.hpp"

namespace squall::harness::services {

[[nodiscard]] std::string to_resp(std::span<const std::string> words);

/// The code that stands for nil.
inline constexpr unsigned nil_status = 404;

struct RespAnswer {
    std::size_t consumed = 0;  ///< 0: more bytes are needed.
    bool malformed = false;
    /// In the form of answers over HTTP: code 200, `nil_status`, 500 for an error. Elements of
    /// arrays stand on lines of their own.
    HttpAnswer answer;
};

/// What stands at the front of received bytes.
[[nodiscard]] RespAnswer read_resp(std::string_view bytes);

}  // namespace squall::harness::services
