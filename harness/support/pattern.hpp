// A regular expression that a user wrote for responses or logs. A text that is valid ECMAScript has
// that meaning, because stored plans contain such patterns; any other text is read as RE2 syntax.
// Both run on RE2 in linear time. Only what RE2 cannot express is backtracked, within a bound.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/support/failure.hpp"

namespace squall::harness {

class BadPattern : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

/// Backtracking reached its bound, so it is unknown whether the text matches. The run is void
/// unless the caller makes a check unknown instead.
class PatternExhausted : public Failure {
  public:
    using Failure::Failure;
};

/// Returns the line without carriage returns and without colour codes or similar sequences.
[[nodiscard]] std::string plain_line(std::string_view line);

/// Returns a warning if the text is valid in both dialects and has different meanings, or else an
/// empty string. The text must be a valid Pattern.
[[nodiscard]] std::string dialect_warning(const std::string& text);

/// Every search covers the whole text, and may throw PatternExhausted.
class Pattern {
  public:
    struct Match {
        std::size_t offset = 0;
        std::string group;  ///< The text of the first group, if there is one.
    };

    /// Matches everything.
    Pattern() = default;

    /// An empty text matches everything. Throws BadPattern.
    explicit Pattern(const std::string& text);

    /// Returns whether the user gave no expression.
    [[nodiscard]] bool empty() const { return !compiled_; }

    [[nodiscard]] bool has_group() const;

    [[nodiscard]] bool fits(std::string_view text) const { return find(text).has_value(); }

    /// Returns the text of the first group; it is empty without a match or a group.
    [[nodiscard]] std::string group_in(std::string_view text) const;

    /// Searches `plain_line(line)`, and then the raw line, for which a pattern may be written.
    [[nodiscard]] std::optional<Match> find_in_line(std::string_view line) const;

  private:
    struct Compiled;

    [[nodiscard]] std::optional<Match> find(std::string_view text) const;

    std::shared_ptr<Compiled> compiled_;  ///< Shared, because RE2 objects cannot be copied.
};

}  // namespace squall::harness
