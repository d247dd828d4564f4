#include "harness/judge/severity.hpp"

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

/// By check. Logs or states that differ lose writes as soon as another node leads, and a client
/// that takes another's answer for its own believes in a write that never happened.
constexpr std::array<std::pair<std::string_view, Severity>, 48> severities{{
    {"linearizable", lost_write},
    {"claimed-order", lost_write},
    {"transactions", lost_write},
    {"consistency", lost_write},
    {"durability", lost_write},
    {"replicas", lost_write},
    {"state-machine", lost_write},
    {"bank", lost_write},
    {"unique-ids", lost_write},
    {"durable-acknowledgement", lost_write},
    {"stray-machines", lost_write},
    {"leader-append-only", lost_write},
    {"truncate-on-conflict", lost_write},
    {"log-matching", lost_write},
    {"leader-completeness", lost_write},
    {"commit-certificate", lost_write},
    {"applied-hash", lost_write},
    {"exactly-once", lost_write},
    {"monotone-commit-and-applied", lost_write},
    {"answers", lost_write},
    {"durable-hard-state", two_leaders},
    {"vote-once", two_leaders},
    {"election-safety", two_leaders},
    {"one-leader-per-term", two_leaders},
    {"membership", two_leaders},
    {"mutual-exclusion", two_leaders},
    {"fencing", two_leaders},
    {"watch", stale_read},
    {"no-crash", crash},
    {"protocol", crash},
    {"node-log", crash},
    {"user-checker", lost_write},
    {"progress", no_progress},
    {"convergence", no_progress},
    {"unanswered", no_progress},
    {"availability", no_progress},
    {"catch-up", no_progress},
    {"ok-fraction", no_progress},
    {"term-growth", slow},
    {"bounded-resources", slow},
    {"vote-rules", two_leaders},
    {"log-rules", lost_write},
    {"read-rules", stale_read},
    {"participation", slow},
    {"step-rules", slow},
    {"storage-rules", lost_write},
    {"input-rules", crash},
    {"features", no_progress},
}};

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
    const auto* found =
        std::ranges::find(severities, check.name, &decltype(severities)::value_type::first);
    return found == severities.end() ? std::nullopt : std::optional(found->second);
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
