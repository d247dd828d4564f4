#include "harness/jobs/campaign/work/summary.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::campaign {
namespace {

std::string simulated_figures(const RunTally& tally,
                              const Effort& effort,
                              const std::string& notes) {
    const double simulated = history::to_seconds(tally.elapsed);
    const double cpu = std::max(effort.cpu_seconds, 1e-6);
    return fmt::format(
        "{:.0f} simulated seconds, {} ok operations (at least {} in each); {} unknown{}\n  speed: "
        "{:.0f} simulated seconds and {:.0f} steps of the Raft core per second of CPU time\n",
        simulated,
        tally.ok_operations,
        tally.runs > 0 ? tally.ok_operations_min : 0,
        tally.unknown,
        notes,
        simulated / cpu,
        static_cast<double>(effort.core_steps) / cpu);
}

std::string repeat_counts_text(const RunTally& tally) {
    return fmt::format("the plan failed in {} of {}; {} valid, {} unknown, {} void",
                       tally.invalid,
                       report::counted(tally.runs, "run"),
                       tally.runs - tally.invalid - tally.unknown - tally.voids,
                       tally.unknown,
                       tally.voids);
}

std::string service_lines(const RunTally& tally, const Effort& effort) {
    std::string text;
    if (const std::vector<std::string> ran = tally.goals.workloads_that_ran(); !ran.empty()) {
        text += fmt::format("\n  workloads that ran: {}", fmt::join(ran, ", "));
    }
    if (effort.capacity.rate > 0) {
        text += fmt::format(
            "\n  measured: a cluster starts in {:.1f} s and serves {:.0f} operations per second",
            history::to_seconds(effort.capacity.start),
            effort.capacity.rate);
    }
    return text;
}

}  // namespace

std::string of_total(const CampaignOptions& options) {
    return options.runs == unlimited_runs ? "" : fmt::format(" of {}", options.runs);
}

std::string closing_text(const Campaign& campaign,
                         const RunTally& tally,
                         const Effort& effort,
                         RunRank worst) {
    const CampaignOptions& options = campaign.options;
    std::string verdict = to_string(tally.verdict());
    std::ranges::transform(verdict, verdict.begin(), ::toupper);
    const std::string interrupted = effort.interrupted ? "; interrupted" : "";
    const std::string cut =
        effort.cut_short > 0 ? fmt::format("; {} more cut short", effort.cut_short) : "";
    const Plan& common = campaign.planner.common();
    const std::string provisos = ignored_words(common.ignored_checks, tally.ignored_violations) +
                                 common.declared_limits.words();
    const std::string notes = provisos + tally.explanation();
    if (tally.policy.standard == CampaignPolicy::Standard::every_run) {
        const bool late = !effort.interrupted && !tally.failed && tally.runs < options.runs;
        return "\n" + repeat_counts_text(tally) + (late ? "; the time ran out" : interrupted) +
               provisos + "\n";
    }
    if (tally.policy.races) {
        const std::string runs =
            report::counted(tally.finished(), "run") + " of the " +
            (options.search ? fmt::format("search with seed {}", campaign.first_seed) : "plan");
        if (worst == RunRank::failed) {
            const char* when = tally.finished() == 0 ? ", while measuring elections" : "";
            return fmt::format(
                "found a failure after {:.1f} s and {}{}:\n", effort.seconds, runs, when);
        }
        const std::string untried = tally.failed ? "" : tally.goals.gap();
        const Duration needed = tally.goals.budget_needed(
            std::max(options.time.value_or(Duration{}), history::from_seconds(effort.seconds)));
        const std::string advice =
            untried.empty()                  ? ""
            : tally.goals.tried_everything() ? "\n  next: try the failed operations with `squall "
                                               "system check`; if they work, search longer"
            : options.runs != unlimited_runs
                ? "\n  budget: raise --seeds, or use --for instead"
                : fmt::format("{}\n  budget: about --for {:.0f}m should cover what was not tried",
                              tally.gap().ends_with(untried) ? "" : "\n  also missing: " + untried,
                              history::to_seconds(needed) / 60);
        return fmt::format("{}: {} in {:.0f} s, {} ok operations{}\n",
                           verdict,
                           runs,
                           effort.seconds,
                           tally.ok_operations,
                           cut + interrupted + notes + service_lines(tally, effort) + advice);
    }
    if (worst >= RunRank::fatal) {
        return "";  // The report of that run is the result.
    }
    const std::string seeds =
        fmt::format("{}: {} seeds from {}, ", verdict, tally.runs, campaign.first_seed);
    if (campaign.executor.deterministic()) {
        return seeds + simulated_figures(tally, effort, cut + interrupted + notes);
    }
    if (tally.failed || tally.mostly_failed()) {
        return "";  // The table of groups is the result.
    }
    const std::string stopped =
        effort.interrupted && tally.runs < options.runs
            ? fmt::format(
                  " (interrupted in run {}{})", tally.runs + effort.cut_short, of_total(options))
            : cut;
    return fmt::format("\n{}{:.0f} s, {} ok operations; {} unknown{}\n",
                       seeds,
                       history::to_seconds(tally.elapsed),
                       tally.ok_operations,
                       tally.unknown,
                       stopped + notes);
}

std::string example_heading(const Campaign& campaign,
                            std::uint64_t number,
                            const Results& results) {
    const char* how = results.verdict != RunVerdict::unknown ? "failed"
                      : experiment::is_unrepeatable(results) ? "does not repeat"
                                                             : "is undecided";
    const std::string place = std::to_string(number + 1) + of_total(campaign.options);
    const std::uint64_t seed = campaign.first_seed;
    return campaign.options.search
               ? fmt::format("plan {} of the search with seed {} {}:\n", place, seed, how)
               : fmt::format("seed {} (number {}) {}:\n", seed + number, place, how);
}

suite::SweepSummary summary_of(const Campaign& campaign,
                               const RunTally& tally,
                               const Effort& effort) {
    // These runs used their seeds, but prove nothing.
    const std::uint64_t wasted = tally.set_aside + effort.cut_short;
    // Version 1 of the format calls a simulated sweep invalid if a void run ended it.
    const bool bad =
        campaign.executor.deterministic() && campaign.options.repeat == 0 && tally.voids > 0;
    const std::vector<std::string> untried = tally.untried();
    RunTally otherwise = tally;
    otherwise.effective.insert_range(untried);
    return {
        .first_seed = campaign.first_seed,
        .seeds = std::max<std::uint64_t>(tally.runs + wasted, tally.failed ? 1 : 0),
        .unknown = tally.unknown + wasted,
        .hollow = tally.hollow() + wasted - tally.unrecovered,
        .ok_operations = tally.ok_operations,
        .simulated_s = history::to_seconds(tally.elapsed),
        .verdict = to_string(bad ? RunVerdict::invalid : tally.verdict()),
        .covered = effort.covered,
        .effective = tally.effective,
        .untried = {untried.begin(), untried.end()},
        .lacks_only_untried = !untried.empty() && !bad && otherwise.verdict() == RunVerdict::valid,
        .rules = tally.rules,
        .note = tally.joined_notes()};
}

}  // namespace squall::harness::campaign
