#include "harness/verdict/judge/catch_up.hpp"

#include <algorithm>
#include <vector>

#include <fmt/core.h>

#include "harness/verdict/judge/machine_lag.hpp"

namespace squall::harness {

namespace {

[[nodiscard]] Time end_of_fault(const RunRecord& record, FaultId id) {
    const auto end = std::ranges::find_if(record.events, [id](const history::Event& event) {
        return event.fault && event.fault->id == id &&
               event.fault->phase == history::FaultPhase::end;
    });
    return end == record.events.end() ? Time::max() : end->time;
}

/// With a small window, or without a limit on the rate, the link may be too slow for the writes.
[[nodiscard]] bool can_catch_up(const RunRecord& record) {
    const NodeLimits limits = record.plan.limits.value_or(NodeLimits{});
    return record.plan.rate > 0 && limits.max_inflight >= NodeLimits{}.max_inflight &&
           limits.max_append_bytes >= NodeLimits{}.max_append_bytes &&
           record.plan.value_bytes == 0 && record.unplanned_exits.empty();
}

/// A generous time for the snapshot of the operations until `at`. It matters only with small
/// chunks.
[[nodiscard]] Duration transfer_time(const Plan& plan, Time at) {
    constexpr double bytes_per_operation = 10;
    constexpr double chunks_per_timeout = 50;
    const double chunks = plan.rate * history::to_seconds(at) * bytes_per_operation /
                          plan.limits.value_or(NodeLimits{}).snapshot_chunk_bytes;
    return plan.timing.election_max * static_cast<int>(chunks / chunks_per_timeout);
}

}  // namespace

std::optional<checker::Check> catch_up_check(const RunRecord& record) {
    const std::vector<nemesis::PlannedFault>& faults = record.realised.faults;
    if (std::ranges::count(faults, "catch-up", &nemesis::PlannedFault::name) == 0) {
        return std::nullopt;
    }
    checker::Check check{.name = "catch-up", .detector = "availability"};

    for (const nemesis::PlannedFault& away : faults) {
        if (away.name != check.name || away.shape == "delay" || away.nodes.empty() ||
            !can_catch_up(record)) {
            continue;
        }
        const Time returned = away.at + away.duration;
        const Duration bound = record.plan.recovery_bound + record.plan.hook_time +
                               transfer_time(record.plan, returned);
        const Time end = end_of_fault(record, away.id);
        const Time judged_to = std::min(end, returned + bound);
        // Any other fault may explain a delay, and the load ends with the main phase.
        const bool disturbed = std::ranges::any_of(faults, [&](const auto& other) {
            return other.id != away.id && (other.name != away.name || other.shape != "delay") &&
                   other.at < judged_to && end_of_fault(record, other.id) > away.at;
        });
        if (disturbed || judged_to > record.realised.time_limit) {
            continue;
        }
        if (end > judged_to) {
            check.verdict = checker::Verdict::invalid;
            check.node = away.nodes.front();
            check.reason = fmt::format(
                "n{} was not a voter {:.3f} s after it returned, although its links were only slow",
                away.nodes.front(),
                history::to_seconds(bound));
            if (machine_stalled(record, away.at, judged_to)) {
                check.verdict = checker::Verdict::unknown;
                check.reason += ", but the machine stalled under load";
            }
            return check;
        }
        check.details.push_back(fmt::format("n{} was a voter after {:.3f} s",
                                            away.nodes.front(),
                                            history::to_seconds(end - returned)));
    }
    if (check.details.empty()) {
        check.idle = true;
        check.details = {
            "not checked: other faults, small limits or the end of the run interfered"};
    }
    return check;
}

}  // namespace squall::harness
