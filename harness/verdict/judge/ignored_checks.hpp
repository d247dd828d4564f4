// Checks and rules that the user excludes from the verdict with --ignore-check. Pure.
//
// An ignored check still runs, and is then made valid and idle, so that no reader of results takes
// it for a failure or for evidence. It keeps its reason only if it was violated. An ignored rule is
// not evaluated (rules::Setup::ignored), so that it cannot hide the other rules of its check. The
// same holds for a case of an invariant (TraceChecker::ignore).
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "checker/check.hpp"

namespace squall::harness {

inline constexpr const char* ignore_check_help =
    "Exclude this check or rule from the verdict; may be repeated, or be a list such as a,b";

/// Throws UsageError, without a place, unless there is such a check or rule.
void require_check_or_rule(const std::string& name);

/// Adds the names of a list such as "a,b" that `names` lacks. Throws as `require_check_or_rule`.
void add_ignored(const std::string& list, std::vector<std::string>& names);

/// Returns the names in the values of the flag. Throws UsageError.
[[nodiscard]] std::vector<std::string> read_ignored(std::span<const std::string> lists);

/// Excludes the named checks from the verdict.
void ignore_checks(std::span<const std::string> names, std::span<checker::Check> checks);

/// Returns the names of the ignored checks that were violated.
[[nodiscard]] std::set<std::string> ignored_violations(std::span<const checker::Check> checks);

/// Returns "; ignored: a (violated), b" for the end of a verdict, or "" if there are no names.
[[nodiscard]] std::string ignored_words(std::span<const std::string> names,
                                        const std::set<std::string>& violated = {});

}  // namespace squall::harness
