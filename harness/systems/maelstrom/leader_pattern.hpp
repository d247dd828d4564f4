// Who leads, read off what nodes write to their standard error, by a pattern that the user gives:
// `became leader.*term (\d+)`. A pattern without a group for the term is enough to
// aim faults at the leader.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/support/pattern.hpp"

namespace squall::harness::maelstrom {

/// What a line says of its writer: it leads, in this term if it names one.
struct LeaderClaim {
    std::optional<std::uint64_t> term;
};

class LeaderPattern {
  public:
    /// A Pattern whose first group, if it has one, is the term. Throws
    /// Failure that says what is wrong with it.
    explicit LeaderPattern(const std::string& pattern);

    /// Has a group for the term.
    [[nodiscard]] bool tells_terms() const { return pattern_.has_group(); }

    /// Nothing: the line does not say that its writer leads. Throws PatternExhausted.
    [[nodiscard]] std::optional<LeaderClaim> claim(std::string_view line) const;

  private:
    Pattern pattern_;
};

}  // namespace squall::harness::maelstrom
