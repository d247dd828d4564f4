// JSON whose numbers survive reading and writing. The library turns an integer of more than 64 bits
// into a double, so that different ids or values would become equal. Here every number other than
// a signed 64-bit integer is kept as text, in a binary value.
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace squall::harness::maelstrom {

/// Returns a discarded value if `text` is not JSON. `read_envelope` must have accepted `text`,
/// which bounds its depth.
[[nodiscard]] nlohmann::json parse_exact(std::string_view text);

/// Returns compact JSON with sorted keys, so that equal values have equal texts.
[[nodiscard]] std::string dump_exact(const nlohmann::json& json);

/// Replaces the numbers that overflow a double, which the library refuses. The length is unchanged.
[[nodiscard]] std::string without_huge_numbers(std::string_view text);

}  // namespace squall::harness::maelstrom
