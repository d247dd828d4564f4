#include "harness/systems/maelstrom/leader_pattern.hpp"

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "history/number_text.hpp"

namespace squall::harness::maelstrom {

namespace {

Pattern compile(const std::string& pattern) {
    try {
        return Pattern(pattern);
    } catch (const BadPattern& error) {
        throw Failure(fmt::format("--leader-pattern '{}': {}", pattern, error.what()));
    }
}

}  // namespace

LeaderPattern::LeaderPattern(const std::string& pattern) : pattern_(compile(pattern)) {}

std::optional<LeaderClaim> LeaderPattern::claim(std::string_view line) const {
    const auto match = pattern_.find_in_line(line);
    if (!match) {
        return std::nullopt;
    }
    return LeaderClaim{history::parse_number<std::uint64_t>(match->group)};
}

}  // namespace squall::harness::maelstrom
