// Base64 (RFC 4648, with padding), for services that want keys and values so.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace squall::harness::services {

[[nodiscard]] std::string to_base64(std::string_view bytes);

/// Nothing: it is no Base64.
[[nodiscard]] std::optional<std::string> from_base64(std::string_view text);

}  // namespace squall::harness::services
