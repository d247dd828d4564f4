// The ECMAScript half of Pattern: its translation to RE2, and a bounded search for what RE2 cannot
// express. The reference for the meaning of a pattern is std::regex, on bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <regex>
#include <string>
#include <string_view>

#include "harness/support/pattern.hpp"

namespace squall::harness::ecmascript {

struct Translation {
    std::string re2;           ///< For Latin-1 mode. It matches at least what the pattern matches.
    bool exact = true;         ///< `re2` matches nothing else.
    std::string metered;       ///< The pattern for `backtrack`.
    bool excludes = false;     ///< The pattern has a negative lookahead.
    bool names_codes = false;  ///< The pattern names ESC or CR.
};

/// Returns nothing if the pattern is not valid ECMAScript. Throws BadPattern if it is too large.
[[nodiscard]] std::optional<Translation> translate(const std::string& pattern);

/// Returns the first part of the pattern to which RE2 gives another meaning, or an empty string.
[[nodiscard]] std::string_view first_ambiguous_token(std::string_view pattern);

struct Backtracked {
    std::optional<Pattern::Match> match;
    bool exhausted = false;  ///< The search ran out of steps or stack.
};

/// `metered` is compiled from Translation::metered.
[[nodiscard]] Backtracked backtrack(const std::regex& metered,
                                    std::string_view text,
                                    std::int64_t steps);

}  // namespace squall::harness::ecmascript
