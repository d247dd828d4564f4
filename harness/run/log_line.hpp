// Reads the level and the message of a line that a system has logged, in the usual formats. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace squall::harness {

enum class LogLevel : std::uint8_t { other, warning, error };

[[nodiscard]] LogLevel level_of(std::string_view line);

/// Returns the message and the error of a JSON object, and any other text without its margins.
[[nodiscard]] std::string message_of(std::string_view line);

/// Masks numbers and identifiers, so that repetitions of a message become equal.
[[nodiscard]] std::string without_numbers(std::string_view message);

}  // namespace squall::harness
