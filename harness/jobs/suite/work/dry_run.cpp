#include "harness/jobs/suite/work/dry_run.hpp"

#include <algorithm>
#include <ctime>
#include <iterator>

#include <fmt/format.h>

#include "harness/jobs/suite/first_cells.hpp"
#include "harness/jobs/suite/schedule.hpp"
#include "harness/jobs/suite/work/progress.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::suite::work {
namespace {

double budget_s(const suite::Budget& budget) {
    if (!budget.until_minute) {
        return budget.seconds;
    }
    const std::time_t now = std::time(nullptr);
    std::tm local{};
    ::localtime_r(&now, &local);
    return suite::seconds_until(*budget.until_minute,
                                (local.tm_hour * 60 + local.tm_min) * 60 + local.tm_sec);
}

/// Returns a line about the runs that `shorten_runs` would shorten, or "". Another suite seed
/// chooses other cells, but about as many.
std::string shortening_text(const suite::SuiteFile& file,
                            const suite::Expansion& expansion,
                            double left_s) {
    suite::FirstCells first(expansion.cells, file.seed.value_or(0));
    first.fit(first.real(), {.left_s = left_s, .jobs = file.process_jobs});
    std::vector<double> lengths_s;
    for (const std::uint32_t ordinal : first.real()) {
        if (first.is_shortened(ordinal)) {
            lengths_s.push_back(history::to_seconds(first.cell(ordinal).like.time_limit));
        }
    }
    if (lengths_s.empty()) {
        return "";
    }
    return fmt::format(
        "shorten_runs shortens the runs of about {} of the first real cells, down to {:.0f} s\n",
        lengths_s.size(),
        std::ranges::min(lengths_s));
}

}  // namespace

std::string dry_run_text(const suite::SuiteFile& file, const suite::Expansion& expansion) {
    suite::ScheduleState state{.left_s = budget_s(file.budget),
                               .jobs = file.jobs,
                               .process_jobs = file.process_jobs,
                               .pending = {},
                               .running = {}};
    for (const suite::Cell& cell : expansion.cells) {
        state.pending.push_back(
            {static_cast<std::uint32_t>(state.pending.size()), cell.tier, cell.weight, cell.run_s});
    }
    const std::vector<double> shares = suite::shares(state);
    std::string out;
    const auto add = [&out]<typename... Args>(fmt::format_string<Args...> text, Args&&... args) {
        fmt::format_to(std::back_inserter(out), text, std::forward<Args>(args)...);
    };
    double processes_s = 0;
    for (std::size_t i = 0; i < expansion.cells.size(); ++i) {
        const suite::Cell& cell = expansion.cells[i];
        const bool process = cell.tier == Tier::processes;
        processes_s += process ? cell.run_s : 0;
        add("{:>8}  {:<60}{}\n",
            clock_text(shares[i]),
            cell.name,
            process ? fmt::format("  {:.0f} s per run", cell.run_s) : "");
    }
    for (const suite::LeftOut& left_out : expansion.left_out) {
        add("left out  {}: {}\n", left_out.name, left_out.reason);
    }
    add("{} cells, {} combinations left out; about {} with {} jobs, {} of them for real "
        "processes\n",
        expansion.cells.size(),
        expansion.left_out.size(),
        clock_text(suite::seconds_to_end(state)),
        file.jobs,
        file.process_jobs);
    if (processes_s > state.left_s * file.process_jobs) {
        add("the budget is too short: one run of every cell with real processes takes {}\n",
            clock_text(processes_s / file.process_jobs));
    }
    if (file.shorten_runs) {
        out += shortening_text(file, expansion, state.left_s);
    }
    return out;
}

}  // namespace squall::harness::suite::work
