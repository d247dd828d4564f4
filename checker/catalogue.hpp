// Every check that a verdict can rest on: what it asks, and what its violation is a sign of. Who
// words, groups or weighs findings looks them up here. A new check gets a row in catalogue.cpp and
// a line in docs/reference/checks.md; a test in tests/layout asks for both.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace squall::checker {

enum class CheckKind : std::uint8_t {
    safety,    ///< Something happened that must never happen.
    service,   ///< Something did not happen in time.
    coverage,  ///< Nothing about the system: whether the run deserves its verdict.
};

struct CheckEntry {
    std::string_view name;
    CheckKind kind = CheckKind::safety;
    /// It can be violated in one way only, so that its name alone is the title of a failure.
    bool one_way = false;
    /// What it asks, for somebody who has never met it.
    std::string_view meaning;
    /// It detects a broken rule before any damage, which other checks then describe better.
    bool rule = false;
};

/// From the cause of a failure to what is seen of it: of several violated checks the first one
/// names the failure best.
[[nodiscard]] std::span<const CheckEntry> catalogue();

/// Nothing for a name that is not known, as of a later squall.
[[nodiscard]] const CheckEntry* find_check(std::string_view name);

/// Its place in the catalogue; behind all others where it is not known.
[[nodiscard]] std::size_t distance_from_cause(std::string_view name);

[[nodiscard]] bool is_of_service(std::string_view name);

}  // namespace squall::checker
