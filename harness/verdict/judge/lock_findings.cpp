#include "harness/verdict/judge/lock_findings.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>

#include <fmt/format.h>

#include "harness/verdict/judge/machine_lag.hpp"
#include "history/fault_rows.hpp"

namespace squall::harness {

namespace {

constexpr std::size_t named_max = 5;

std::string described(const history::FaultRow& fault) {
    return fmt::format("{} from {:.3f} s {}",
                       fault.detail,
                       history::to_seconds(fault.begin),
                       fault.end ? fmt::format("to {:.3f} s", history::to_seconds(*fault.end))
                                 : std::string("on"));
}

Time time_of(std::span<const history::Event> events, std::uint64_t index) {
    return std::ranges::lower_bound(events, index, {}, &history::Event::index)->time;
}

/// The faults that were in force at any time between two events; empty: none was.
std::string faults_between(std::span<const history::Event> events,
                           std::uint64_t first,
                           std::uint64_t last) {
    std::string named;
    std::size_t count = 0;
    for (const history::FaultRow& fault : history::fault_rows(events)) {
        const bool over = fault.end && *fault.end < time_of(events, first);
        if (fault.skipped || over || fault.begin > time_of(events, last)) {
            continue;
        }
        if (++count <= named_max) {
            named += (named.empty() ? "" : "; ") + described(fault);
        }
    }
    if (count > named_max) {
        named += fmt::format("; and {} more", count - named_max);
    }
    return named;
}

}  // namespace

std::vector<checker::Check> explained_by_run(std::vector<checker::Check> checks,
                                             const RunRecord& record) {
    for (checker::Check& check : checks) {
        if (check.verdict != checker::Verdict::invalid) {
            continue;
        }
        const std::string faults =
            faults_between(record.events, check.evidence.front(), check.evidence.back());
        if (!faults.empty()) {
            check.details.push_back("faults in that time: " + faults);
        }
        // The lease may be much older than the evidence, so every earlier stall counts.
        const Time end = time_of(record.events, std::ranges::max(check.evidence));
        if (check.name == "mutual-exclusion" && machine_stalled(record, Time{}, end)) {
            // A client that was kept waiting may have renewed its lock too late.
            check.verdict = checker::Verdict::unknown;
            check.reason +=
                fmt::format(", but the machine stalled the harness or a node for {:.3f} s",
                            history::to_seconds(worst_lag(record, Time{}, end)));
        }
    }
    return checks;
}

}  // namespace squall::harness
