#include "harness/verdict/judge/fault_counts.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/coverage.hpp"
#include "harness/run/serving.hpp"
#include "harness/verdict/judge/loss_words.hpp"
#include "history/fault_rows.hpp"
#include "history/notes.hpp"

namespace squall::harness {
namespace {

/// Returns the steps that continue a ramp. Consecutive steps have consecutive draws.
std::set<FaultId> later_ramp_steps(std::span<const nemesis::PlannedFault> faults) {
    std::set<FaultId> steps;
    const nemesis::PlannedFault* previous = nullptr;
    for (const nemesis::PlannedFault& fault : faults) {
        if (fault.name != "ramp") {
            continue;
        }
        if (previous != nullptr && previous->draw + 1 == fault.draw) {
            steps.insert(fault.id);
        }
        previous = &fault;
    }
    return steps;
}

void remark_on_retries(const RunRecord& record, Results& results) {
    if (!record.plan.retry_faults || record.realised.time_limit <= record.plan.time_limit) {
        return;
    }
    std::set<std::string> retried;
    for (const nemesis::PlannedFault& fault : record.realised.faults) {
        if (std::ranges::count(record.plan.faults, fault.id, &nemesis::PlannedFault::id) == 0) {
            retried.insert(fault.name);
        }
    }
    if (!retried.empty()) {
        results.remarks.push_back(
            fmt::format("the run continued for {:.1f} s to retry faults that had no effect: {}",
                        history::to_seconds(record.realised.time_limit - record.plan.time_limit),
                        fmt::join(retried, ", ")));
    }
}

void remark_on_min_ok(const RunRecord& record, Results& results) {
    const auto in_time = std::ranges::count_if(record.events, [&](const history::Event& event) {
        return event.type == history::EventType::ok && event.time <= record.plan.time_limit;
    });
    if (std::cmp_less(in_time, record.plan.min_ok) &&
        record.realised.time_limit > record.plan.time_limit) {
        results.remarks.push_back(fmt::format(
            "--min-ok {} extended the run: {} operations succeeded within the time limit, and {} "
            "in total",
            record.plan.min_ok,
            in_time,
            results.operations.ok));
    }
}

/// Returns the time of the write that the check misses, or else `since`.
Time missing_since(const RunRecord& record, const checker::Check& check, Time since) {
    for (const std::uint64_t index : check.evidence) {
        const history::Event& event = record.events[index];
        if (check.name == "linearizable" && is_successful_write(event)) {
            since = since == Time::max() ? event.time : std::max(since, event.time);
        } else if (check.name == "durability") {
            since = std::min(since, event.time);
        }
    }
    return since;
}

/// The terminal has no table of faults, so an invalid run names the losses that are most likely to
/// matter: the first ones after a write that is missing, and after a crash that node's latest.
void remark_on_losses(const RunRecord& record, Results& results) {
    constexpr std::size_t shown_max = 3;
    if (results.verdict != RunVerdict::invalid) {
        return;
    }
    Time since = Time::max();
    Time until = Time::max();
    for (const LiveFinding& finding : record.live_findings) {
        until = std::min(until, finding.at);
    }
    for (const checker::Check& check : results.checks) {
        if (check.verdict == checker::Verdict::invalid && !check.evidence.empty() &&
            std::ranges::max(check.evidence) < record.events.size()) {
            until = std::min(until, record.events[std::ranges::max(check.evidence)].time);
            since = missing_since(record, check, since);
        }
    }
    for (const history::Event& event : record.events) {
        const std::optional<history::Note> note = history::note_of(event);
        const auto* ended = note ? std::get_if<history::NodeEnded>(&*note) : nullptr;
        if (ended != nullptr && !record.unplanned_exits.empty() &&
            ended->how == record.unplanned_exits.front().how) {
            until = std::min(until, event.time);
        }
    }
    std::vector<history::FaultRow> rows = history::fault_rows(record.events);
    if (!record.unplanned_exits.empty()) {
        const NodeId crashed = record.unplanned_exits.front().node;
        for (history::FaultRow& row : rows) {
            std::erase_if(row.lost, [crashed](const auto& loss) { return loss.node != crashed; });
        }
    }
    std::erase_if(rows, [until](const auto& row) { return row.lost.empty() || row.begin > until; });
    if (rows.empty()) {
        return;
    }
    const auto first =
        std::ranges::find_if(rows, [since](const auto& row) { return row.begin >= since; });
    const history::FaultRow& chosen =
        first != rows.end() && record.unplanned_exits.empty() ? *first : rows.back();
    const std::vector<history::FileLoss>& lost = chosen.lost;
    std::vector<std::string> words;
    for (std::size_t i = 0; i < std::min(lost.size(), shown_max); ++i) {
        words.push_back(loss_words(lost[i], NodeNames(record.plan)));
    }
    results.remarks.push_back(
        fmt::format("the {} at {:.1f} s: {}{}",
                    chosen.cuts_power() ? "power loss" : "disk fault",
                    history::to_seconds(chosen.begin),
                    fmt::join(words, "; "),
                    lost.size() > shown_max ? "; the report lists more" : ""));
}

}  // namespace

std::size_t count_faults(std::span<const nemesis::PlannedFault> faults) {
    return faults.size() - later_ramp_steps(faults).size();
}

void summarise_faults(const RunRecord& record, Results& results) {
    const std::set<FaultId> injected_steps = later_ramp_steps(record.realised.faults);
    const std::set<FaultId> planned_steps = later_ramp_steps(record.plan.faults);
    for (const history::Event& event : record.events) {
        if (!event.fault || event.fault->name == failover_fault ||
            event.fault->name == revival_fault) {
            continue;
        }
        FaultSummary& summary = results.faults[event.fault->name];
        switch (event.fault->phase) {
            case history::FaultPhase::begin:
                summary.injected += injected_steps.contains(event.fault->id) ? 0U : 1U;
                break;
            case history::FaultPhase::skipped:
                summary.skipped += planned_steps.contains(event.fault->id) ? 0U : 1U;
                break;
            case history::FaultPhase::end:
                for (const auto& [what, amount] : event.fault->effect) {
                    checker::add_effect(summary.effect, what, amount);
                }
                break;
        }
    }
    remark_on_retries(record, results);
    if (record.plan.min_ok > 0) {
        remark_on_min_ok(record, results);
    }
    remark_on_losses(record, results);
}

}  // namespace squall::harness
