#include "harness/verdict/judge/severity.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "checker/anomaly.hpp"

namespace squall::harness {
namespace {

using checker::Anomaly;
using enum Severity;

constexpr std::array<std::pair<Severity, std::string_view>, 6> names{{
    {lost_write, "lost-write"},
    {stale_read, "stale-read"},
    {two_leaders, "two-leaders"},
    {crash, "crash"},
    {no_progress, "no-progress"},
    {slow, "slow"},
}};

/// Ways that show an old state, but leave the data as they should be.
constexpr std::array only_outdated{Anomaly::stale_read,
                                   Anomaly::contradicting_reads,
                                   Anomaly::place_against_time,
                                   Anomaly::wrongly_refused};

}  // namespace

std::string_view name_of(Severity severity) {
    return std::ranges::find(names, severity, &decltype(names)::value_type::first)->second;
}

std::optional<Severity> find_severity(std::string_view name) {
    const auto* found = std::ranges::find(names, name, &decltype(names)::value_type::second);
    return found == names.end() ? std::nullopt : std::optional(found->first);
}

std::optional<Severity> severity_of(const checker::Check& check) {
    if (check.verdict != checker::Verdict::invalid) {
        return std::nullopt;
    }
    if (check.anomaly && std::ranges::find(only_outdated, *check.anomaly) != only_outdated.end()) {
        return stale_read;
    }
    const checker::CheckEntry* entry = checker::find_check(check.name);
    return entry == nullptr ? std::nullopt : entry->severity;
}

std::optional<Severity> severity_of(std::span<const checker::Check> checks) {
    std::optional<Severity> worst;
    for (const checker::Check& check : checks) {
        if (const auto severity = severity_of(check)) {
            worst = std::min(worst.value_or(*severity), *severity);
        }
    }
    return worst;
}

}  // namespace squall::harness
