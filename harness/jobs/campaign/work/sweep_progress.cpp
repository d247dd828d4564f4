#include "harness/jobs/campaign/work/sweep_progress.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "harness/jobs/experiment/live_line.hpp"
#include "harness/jobs/suite/work/progress.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::campaign {

std::string sweep_progress(const SweepProgress& progress) {
    const double speed = static_cast<double>(progress.done) / std::max(progress.seconds, 1e-3);
    const double by_seeds =
        static_cast<double>(progress.seeds - progress.done) / std::max(speed, 1e-9);
    const double left = std::min(by_seeds, progress.seconds_left.value_or(by_seeds));
    return fmt::format("{} {}seeds, {}, {} left{}",
                       progress.done,
                       progress.seconds_left ? "" : fmt::format("of {} ", progress.seeds),
                       progress.clusters > 0 ? fmt::format("{} running", progress.clusters)
                                             : fmt::format("{:.0f} per second", speed),
                       progress.done == 0 && !progress.seconds_left
                           ? "?"
                           : suite::work::clock_text(std::max(left, 0.0)),
                       progress.unknown == 0 ? "" : fmt::format("; {} unknown", progress.unknown));
}

void SweepMeter::show(const RunTally& total, unsigned clusters) {
    const auto now = Clock::now();
    const bool terminal = experiment::on_terminal();
    if (now - shown < std::chrono::milliseconds(terminal ? 250 : 30'000)) {
        return;
    }
    shown = now;
    const std::string text =
        sweep_progress({.done = total.runs,
                        .seeds = seeds,
                        .unknown = total.unknown,
                        .seconds = history::to_seconds(now - begun),
                        .seconds_left = until == Clock::time_point::max()
                                            ? std::nullopt
                                            : std::optional(history::to_seconds(until - now)),
                        .clusters = clusters});
    if (terminal) {
        experiment::show_in_place("  " + text);
    } else {
        remark("squall: {}\n", text);
    }
}

void SweepMeter::clear() {
    if (experiment::on_terminal()) {
        experiment::clear_in_place();
    }
}

}  // namespace squall::harness::campaign
