#include "harness/verdict/judge/ok_fraction.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include <fmt/format.h>

#include "harness/verdict/judge/machine_lag.hpp"
#include "history/fault_rows.hpp"

namespace squall::harness {
namespace {

bool met_stopped_node(const history::Event& invocation,
                      const history::Event& completion,
                      const std::vector<history::FaultRow>& stops) {
    // A restarted node gets no requests until it has answered init, which is after its fault.
    if (completion.error == "connection-refused" || completion.error == "connection-lost") {
        return true;
    }
    return std::ranges::any_of(stops, [&](const history::FaultRow& fault) {
        return fault.begin <= completion.time &&
               fault.end.value_or(Time::max()) >= invocation.time &&
               std::ranges::count(fault.targets, invocation.node, &history::FaultTarget::node) > 0;
    });
}

}  // namespace

checker::Check ok_fraction_check(const RunRecord& record) {
    std::vector<history::FaultRow> stops = history::fault_rows(record.events);
    std::erase_if(stops, [](const history::FaultRow& fault) {
        return fault.skipped ||
               (fault.name != "pause" && fault.name != "stall" && !fault.takes_down());
    });
    checker::Check check{.name = "ok-fraction", .detector = "availability"};
    std::uint64_t counted = 0;
    Time last_counted{};
    std::uint64_t succeeded = 0;
    std::vector<std::uint64_t> first_failure;
    std::map<ClientId, const history::Event*> open;
    for (const history::Event& event : record.events) {
        using history::EventType;
        if (event.type == EventType::invoke) {
            open[event.client] = &event;
        }
        const bool completes = event.type == EventType::ok || event.type == EventType::fail ||
                               event.type == EventType::info;
        const history::Event* invocation = completes ? open[event.client] : nullptr;
        if (invocation == nullptr || invocation->final_read ||
            met_stopped_node(*invocation, event, stops)) {
            continue;
        }
        ++counted;
        last_counted = event.time;
        // A late response is checked for safety, but its client was not served.
        const bool late = record.plan.late_bound > Duration{} &&
                          event.time - invocation->time >= record.plan.operation_timeout;
        if (event.type == EventType::ok && !late) {
            ++succeeded;
        } else if (first_failure.empty()) {
            first_failure = {invocation->index, event.index};
        }
    }
    check.idle = counted == 0;
    const std::string share = fmt::format("{} of {} operations succeeded", succeeded, counted);
    const double required = record.plan.availability;
    if (check.idle || static_cast<double>(succeeded) / static_cast<double>(counted) >= required) {
        check.details = {share};
        return check;
    }
    check.verdict = checker::Verdict::invalid;
    check.evidence = first_failure;
    check.reason = fmt::format("{}, but --availability requires {:g} %", share, 100 * required);
    if (worst_lag(record, Time{}, last_counted) > record.plan.operation_timeout / 2) {
        check.verdict = checker::Verdict::unknown;
        check.reason += "; the machine stalled for long enough to cause timeouts";
    }
    return check;
}

}  // namespace squall::harness
