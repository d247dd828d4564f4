#include "harness/jobs/compare/metrics.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/jobs/compare/capabilities.hpp"
#include "history/notes.hpp"
#include "history/operation.hpp"

namespace squall::harness::compare {
namespace {

using Interval = std::pair<Time, Time>;

Interval main_phase(const RunRecord& record) {
    Interval phase{Time{}, record.elapsed};
    for (const history::Event& event : record.events) {
        if (history::begins(event, history::RunPhase::main)) {
            phase.first = event.time;
        } else if (history::begins(event, history::RunPhase::heal)) {
            phase.second = event.time;
            break;
        }
    }
    return phase;
}

std::vector<Interval> leaderships(std::span<const checker::TraceRecord> traces, Time origin) {
    struct Life {
        std::optional<Time> leader_since;
        Time last{};
    };

    std::map<std::pair<NodeId, std::uint64_t>, Life> lives;
    std::vector<Interval> found;
    for (const checker::TraceRecord& record : traces) {
        Life& life = lives[{record.node, record.incarnation}];
        life.last = Time(record.raw_time_ns) - origin;
        if (const auto* role = std::get_if<checker::TraceRole>(&record.body)) {
            if (life.leader_since && role->role != "leader") {
                found.emplace_back(*life.leader_since, life.last);
                life.leader_since.reset();
            } else if (!life.leader_since && role->role == "leader") {
                life.leader_since = life.last;
            }
        }
    }
    for (const auto& [id, life] : lives) {
        if (life.leader_since) {
            found.emplace_back(*life.leader_since, life.last);
        }
    }
    return found;
}

/// Of the phase, in which no interval lies.
double uncovered(std::vector<Interval> intervals, const Interval& phase) {
    std::ranges::sort(intervals);
    Duration missing{};
    Time covered = phase.first;
    for (const auto& [begin, end] : intervals) {
        const Time from = std::min(begin, phase.second);
        missing += from > covered ? from - covered : Duration{};
        covered = std::max(covered, std::min(end, phase.second));
    }
    missing += phase.second > covered ? phase.second - covered : Duration{};
    return history::to_seconds(missing);
}

/// Counts the terms that had a leader, and unless `won` is set, those that only had a candidate.
/// Without traces, only a new leader shows an election.
std::optional<double> elections_in(const RunRecord& record,
                                   std::span<const checker::TraceRecord> traces,
                                   bool won) {
    std::set<std::uint64_t> terms;
    for (const checker::TraceRecord& event : traces) {
        const auto* role = std::get_if<checker::TraceRole>(&event.body);
        if (role != nullptr && ((role->role == "candidate" && !won) || role->role == "leader")) {
            terms.insert(role->term);
        }
    }
    if (terms.empty() && !record.leader_changes) {
        return std::nullopt;
    }
    return static_cast<double>(terms.empty() ? *record.leader_changes + 1 : terms.size());
}

/// From the start of healing until the first request that was sent after it succeeded.
std::optional<double> recovery_ms(std::span<const history::Operation> operations, Time healed) {
    Time served = Time::max();
    for (const history::Operation& operation : operations) {
        if (operation.outcome == history::Outcome::ok && operation.invoked_at >= healed) {
            served = std::min(served, operation.completed_at);
        }
    }
    return served == Time::max() ? std::nullopt
                                 : std::optional(1e3 * history::to_seconds(served - healed));
}

/// The longest time that a node took to apply an entry after the first node had. It counts from
/// the latest start or end of a fault if that is later, so that it measures no fault's duration.
std::optional<double> catch_up_ms(const RunRecord& record,
                                  std::span<const checker::TraceRecord> traces) {
    std::set<Time> disturbances{Time::min()};
    for (const history::Event& event : record.events) {
        if (event.fault) {
            disturbances.insert(event.time);
        }
    }
    std::vector<std::tuple<Time, NodeId, std::uint64_t>> steps;  // With the applied index.
    for (const checker::TraceRecord& each : traces) {
        const Time at = Time(each.raw_time_ns) - record.monotonic_origin;
        if (const auto* apply = std::get_if<checker::TraceApply>(&each.body);
            apply != nullptr && !apply->terms.empty()) {
            steps.emplace_back(at, each.node, apply->first + apply->terms.size() - 1);
        } else if (const auto* snapshot = std::get_if<checker::TraceSnapshot>(&each.body)) {
            steps.emplace_back(at, each.node, snapshot->index);
        }
    }
    std::ranges::sort(steps);
    std::map<std::uint64_t, Time> first_applied;  // By the last index of each step forwards.
    std::map<NodeId, std::uint64_t> applied;
    std::optional<double> longest;
    for (const auto& [at, node, index] : steps) {
        const auto oldest = first_applied.upper_bound(applied[node]);
        if (index > applied[node] && oldest != first_applied.end()) {
            const Time since = std::max(oldest->second, *std::prev(disturbances.upper_bound(at)));
            longest = std::max(longest.value_or(0), 1e3 * history::to_seconds(at - since));
        }
        applied[node] = std::max(applied[node], index);
        if (first_applied.empty() || index > first_applied.rbegin()->first) {
            first_applied[index] = at;
        }
    }
    return longest;
}

std::optional<double> percent_completed(const CapabilityUse& use) {
    if (use.attempts == 0) {
        return std::nullopt;
    }
    return 100 * static_cast<double>(use.completed) / static_cast<double>(use.attempts);
}

}  // namespace

Measured measure(const RunRecord& record,
                 std::span<const checker::TraceRecord> traces,
                 const SimulatorFacts* facts) {
    Measured measured;
    const Interval phase = main_phase(record);
    const double length = history::to_seconds(phase.second - phase.first);
    if (length <= 0) {
        return measured;
    }
    std::uint64_t served = 0;
    std::uint64_t asked = 0;
    std::uint64_t unanswered = 0;
    Duration waited{};
    const std::vector<history::Operation> all = history::pair(record.events).operations;
    for (const history::Operation& operation : all) {
        asked += operation.final_read ? 0U : 1U;
        unanswered +=
            !operation.final_read && operation.outcome == history::Outcome::info ? 1U : 0U;
        if (operation.outcome == history::Outcome::ok && !operation.final_read) {
            ++served;
            waited += operation.completed_at - operation.invoked_at;
        }
    }
    const auto operations = static_cast<double>(served);
    measured[0] = operations / length;
    if (served > 0) {
        measured[1] = history::to_seconds(waited) * 1e3 / operations;
    }
    if (!traces.empty() && (facts != nullptr || record.monotonic_origin.count() > 0)) {
        measured[2] = 100 * uncovered(leaderships(traces, record.monotonic_origin), phase) / length;
    }
    if (asked > 0) {
        // Silence must not look like lower latency.
        measured[5] = 100 * static_cast<double>(unanswered) / static_cast<double>(asked);
    }
    measured[7] = elections_in(record, traces, false);
    const CapabilityUse transfers = transfers_in(record, traces);
    if (const auto leaders = elections_in(record, traces, true)) {
        measured[12] = *leaders - 1 - static_cast<double>(transfers.completed);
    }
    measured[8] = percent_completed(transfers);
    measured[9] = percent_completed(member_changes_in(record));
    measured[10] = recovery_ms(all, phase.second);
    if (facts != nullptr || record.monotonic_origin.count() > 0) {
        measured[11] = catch_up_ms(record, traces);
    }
    if (facts != nullptr) {
        if (served > 0) {
            measured[3] = static_cast<double>(facts->messages) / operations;
            measured[4] = static_cast<double>(facts->payload_bytes) / operations;
        }
        if (served > 0 && facts->syncs) {
            measured[6] = static_cast<double>(*facts->syncs) / operations;
        }
        measured.back() =
            history::to_seconds(facts->processor_time) * 1e3 / history::to_seconds(record.elapsed);
    }
    return measured;
}

}  // namespace squall::harness::compare
