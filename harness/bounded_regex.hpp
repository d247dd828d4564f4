// Compiles a regular expression that a user wrote. The standard library recurses over the length
// and the nesting of a pattern without a limit, so both are limited here.
#pragma once

#include <cstddef>
#include <regex>
#include <string>

namespace squall::harness {

class PatternTooLarge : public std::regex_error {
  public:
    PatternTooLarge() : std::regex_error(std::regex_constants::error_complexity) {}

    [[nodiscard]] const char* what() const noexcept override {
        return "it exceeds 4096 bytes or 8 levels of groups; simplify it";
    }
};

/// The syntax is ECMAScript. Throws std::regex_error.
[[nodiscard]] inline std::regex bounded_regex(const std::string& pattern) {
    constexpr std::size_t pattern_bytes_max = 4096;
    constexpr std::size_t group_depth_max = 8;
    std::size_t depth = 0;
    bool in_class = false;
    for (std::size_t at = 0; at < pattern.size() && depth <= group_depth_max; ++at) {
        const char c = pattern[at];
        if (c == '\\') {
            ++at;
        } else if (in_class || c == '[') {
            in_class = c != ']';
        } else if (c == '(') {
            ++depth;
        } else if (c == ')' && depth > 0) {
            --depth;
        }
    }
    if (pattern.size() > pattern_bytes_max || depth > group_depth_max) {
        throw PatternTooLarge();
    }
    return std::regex(pattern, std::regex::ECMAScript | std::regex::optimize);
}

}  // namespace squall::harness
