#include "harness/jobs/suite/work/measured.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/verdict/judge/run_tally.hpp"

namespace squall::harness::suite::work {

std::int64_t recovery_ms(const Results& results, std::span<const history::Event> events) {
    const auto progress = std::ranges::find(results.checks, "progress", &checker::Check::name);
    if (progress == results.checks.end() || progress->evidence.size() < 2) {
        return -1;
    }
    const auto at = [&](std::uint64_t index) {
        return std::ranges::find(events, index, &history::Event::index);
    };
    const auto healed = at(progress->evidence[0]);
    const auto served = at(progress->evidence[1]);
    return healed == events.end() || served == events.end() || served->time < healed->time
               ? -1
               : std::chrono::duration_cast<std::chrono::milliseconds>(served->time - healed->time)
                     .count();
}

store::Measured measured_on_processes(const Results& results,
                                      std::span<const history::Event> events) {
    store::Measured measured;
    RunTally run;
    run.add(results);
    measured.undecided = run.unknown;
    measured.hollow = run.uncovered;
    measured.effective = fmt::format("{}", fmt::join(run.effective, "+"));
    measured.ops_per_s = results.operations_per_second;
    measured.recovery_ms = recovery_ms(results, events);
    return measured;
}

}  // namespace squall::harness::suite::work
