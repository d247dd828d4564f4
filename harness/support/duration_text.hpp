// Lengths of time as people write them: 30, 30s, 1.5h, 5min, 1m30s, "2 days". One grammar for flags
// and suite files.
#pragma once

#include <optional>
#include <string_view>

namespace squall::harness {

/// In seconds. Nothing when it is no length of time: an unknown unit, a negative one, several that
/// do not fall (30s1m), or a number without a unit beside others (1m30).
[[nodiscard]] std::optional<double> seconds_of(std::string_view text);

/// For messages: what such a text may look like.
inline constexpr std::string_view duration_examples = "30, 90s, 5m, 1m30s, 1h or 2d";

}  // namespace squall::harness
