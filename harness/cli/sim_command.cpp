#include <algorithm>
#include <atomic>
#include <cstdio>
#include <map>
#include <memory>
#include <sys/resource.h>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "harness/cli/commands.hpp"
#include "harness/cli/crash_signal.hpp"
#include "harness/cli/keep_going.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/cli/sweep_progress.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/jobs/campaign/failed_run.hpp"
#include "harness/jobs/campaign/shrink_run.hpp"
#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/experiment/budget.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/jobs/suite/fault_states.hpp"
#include "harness/jobs/suite/sweep_summary.hpp"
#include "harness/jobs/suite/work/runs_folder.hpp"
#include "harness/search/search.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/reaper.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/sweep_coverage.hpp"
#include "harness/verdict/report/terminal.hpp"

namespace squall::harness::cli {
namespace {

struct SimOptions {
    request::Request plan{.tier = Tier::simulation};
    std::shared_ptr<const request::Planner> planner;
    std::uint64_t seeds = 1;
    bool seeds_given = false;
    unsigned jobs = 2;
    std::string out;
    bool no_shrink = false;
    std::string budget = "30s";
    std::string time;  ///< Empty: all seeds.
    std::string summary;
    bool search = false;
    KeepGoingFlags keep_going;
};

/// The totals of the seeds up to the first bad one, or of all with --keep-going.
struct Sweep {
    const std::atomic<int>& stop_requests = watch_stop_signals();
    SweepMeter meter;
    SweepCoverage total;
    std::uint64_t ok_operations_min = UINT64_MAX;
    std::uint64_t core_steps = 0;
    Duration simulated{};
    std::optional<std::uint64_t> bad;  ///< Smallest ordinal of a seed that is invalid or void.
    /// The run of that seed on a host, which may be unable to repeat it.
    std::shared_ptr<campaign::Trial> hosted;
    /// The unknown seed to keep: one with an undecided check if possible, then the smallest
    /// ordinal. The first member tells whether the seed lacks only coverage.
    std::optional<std::pair<bool, std::uint64_t>> undecided;
    suite::Coverage covered;  ///< Gathered for a summary only.
    std::optional<search::Search> search;
    /// The plans of `bad` and `undecided`, which a search cannot derive from their seeds.
    std::map<std::uint64_t, Plan> kept_plans;
    KeepGoing* groups = nullptr;  ///< If set, it takes the invalid runs, and they are not `bad`.
};

void print_search_coverage(const Sweep& sweep) {
    if (sweep.search) {
        print_out("  search: {}\n", sweep.search->summary());
    }
}

void note_result(Sweep& sweep,
                 std::uint64_t ordinal,
                 const Results& results,
                 std::uint64_t core_steps,
                 const suite::Coverage& covered) {
    sweep.total.add(results);
    sweep.core_steps += core_steps;
    for (const auto& [pair, times] : covered) {
        sweep.covered[pair] += times;
    }
    sweep.ok_operations_min = std::min(sweep.ok_operations_min, results.operations.ok);
    sweep.simulated += results.elapsed;
    if (results.verdict == RunVerdict::unknown) {
        const std::pair rank(lacks_only_coverage(results), ordinal);
        sweep.undecided = std::min(sweep.undecided.value_or(rank), rank);
        if (sweep.undecided == rank) {
            sweep.kept_plans[ordinal] = results.plan;
        }
    }
    const bool bad =
        results.verdict == RunVerdict::invalid
            ? sweep.groups == nullptr
            : results.verdict == RunVerdict::void_run || experiment::is_unrepeatable(results);
    if (bad && !sweep.bad) {
        sweep.bad = ordinal;
        sweep.kept_plans[ordinal] = results.plan;
    }
    sweep.meter.show(sweep.total);
}

void simulate_seeds(const SimOptions& options, std::uint64_t base, Sweep& sweep) {
    campaign::Simulator simulator;
    // An early end hides later failures, so it is safe only if nothing can excuse the first one. A
    // quarantine can, here or in the suite that reads the summary.
    const bool may_end_early = options.search && sweep.groups == nullptr && options.summary.empty();
    const auto plan_of = [&options, may_end_early](std::uint64_t seed) {
        constexpr std::uint64_t heavy_traffic_bytes = std::uint64_t{4} << 20U;
        Plan plan = options.planner->plan(seed);
        plan.heavy_traffic_bytes =
            may_end_early && !traits_of(plan).own_core ? heavy_traffic_bytes : 0;
        return plan;
    };
    if (options.search) {
        sweep.search.emplace(search::SearchOptions{
            .seed = base, .swarm = plan_of, .scope = options.planner->simulated_scope()});
    }
    const bool grouped = sweep.groups != nullptr;
    std::atomic<bool> decided = false;  // The sweep then discards the runs in progress.
    const campaign::TrialOptions wanted{
        .self_check = grouped ? experiment::SelfCheck::periodic : experiment::SelfCheck::sampled,
        .records = options.search || grouped,
        .messages = grouped,
        .cutoff = {.cancellation = [&decided] { return decided.load(); }}};
    const auto job = [&](std::uint64_t ordinal) {
        now_simulating(base + ordinal);
        const search::Proposal next = options.search
                                          ? sweep.search->propose(ordinal)
                                          : search::Proposal{.plan = plan_of(base + ordinal)};
        campaign::Trial trial = simulator.run(next.plan, wanted);
        auto seen = options.search ? search::observe(next.method,
                                                     trial.record(),
                                                     trial.results(),
                                                     trial.simulation()->traces,
                                                     trial.simulation()->messages)
                                   : search::Observation();
        seen.failed = grouped && trial.verdict() == TrialVerdict::failed;
        const bool may_be_kept = seen.failed || (trial.record().plan.hosted() &&
                                                 trial.results().verdict != RunVerdict::valid);
        const std::uint64_t core_steps = trial.simulation()->core_steps;
        auto covered = options.summary.empty() ? suite::Coverage()
                                               : suite::fault_states(trial.record().events);
        Results results = may_be_kept ? trial.results() : std::move(trial.results());
        auto whole = may_be_kept ? std::make_shared<campaign::Trial>(std::move(trial)) : nullptr;
        return [&sweep,
                &decided,
                ordinal,
                core_steps,
                whole,
                results = std::move(results),
                seen = std::move(seen),
                covered = std::move(covered)] {
            if (sweep.search) {
                sweep.search->tell(seen);
            }
            note_result(sweep, ordinal, results, core_steps, covered);
            if (sweep.bad == ordinal) {
                sweep.hosted = whole;
            }
            if (seen.failed) {
                sweep.groups->add_failure(*whole);
            } else if (sweep.groups != nullptr) {
                sweep.groups->add_other(results.plan);
            }
            decided = sweep.bad && sweep.groups == nullptr;
            return !decided;
        };
    };
    campaign::sweep(
        {.count = options.seeds,
         .threads = options.jobs,
         .ahead = options.search ? search::Search::lag : std::uint64_t{64} * options.jobs,
         .until = sweep.meter.until,
         .stop_requests = &sweep.stop_requests},
        job);
}

/// Keeps everything about a run; if it fails, also what is left of it.
int keep_trial(campaign::Simulator& simulator, campaign::Trial& trial, const SimOptions& options) {
    const Plan& plan = trial.record().plan;
    trial.explain();
    Results& results = trial.results();
    results.plan_given = options.plan.has("plan") || options.search;
    if (!results.plan_given) {
        results.arguments = options.planner->arguments(plan.seed);
    }
    const int judged = exit_code(results.verdict);
    const int without_directory = experiment::exit_after_writing(
        judged, [&] { results.directory = experiment::make_run_directory(plan, options.out); });
    const std::string& directory = results.directory;
    const bool shrinks =
        !options.no_shrink && !plan.operations && results.verdict == RunVerdict::invalid;
    if (!directory.empty()) {
        trial.identify(directory);
    }
    print_out("{}", report::terminal_summary(results, directory, shrinks));
    if (directory.empty()) {
        return without_directory;
    }
    bool kept = false;
    const int code = experiment::exit_after_writing(judged, [&] {
        trial.keep(directory);
        kept = true;
        if (options.out.empty()) {
            suite::work::list_run(directory);
        }
    });
    if (!kept || !shrinks) {
        return code;
    }
    if (experiment::is_unrepeatable(results)) {
        print_out("\nnot shrunk: the host is not deterministic, so this failure may not repeat\n");
        return code;
    }
    return experiment::exit_after_writing(code, [&] {
        remark("squall: shrinking, for up to {} (--shrink-budget)\n", options.budget);
        const RunRecord& record = trial.record();
        const auto failed =
            campaign::failed_run(directory, results, record.realised, record.events, "");
        campaign::shrink_run(simulator,
                             *failed,
                             {.budget = experiment::read_budget("--shrink-budget", options.budget),
                              .stop_requests = &watch_stop_signals()});
    });
}

int keep_one(const Plan& plan, const SimOptions& options) {
    now_simulating(plan.seed);
    campaign::Simulator simulator;
    campaign::Trial trial = simulator.run(plan, {.traces = true});
    return keep_trial(simulator, trial, options);
}

/// Includes the hosts that have ended.
double processor_seconds() {
    double seconds = 0;
    for (const auto whose : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
        rusage usage{};
        ::getrusage(whose, &usage);
        for (const timeval& time : {usage.ru_utime, usage.ru_stime}) {
            seconds += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
        }
    }
    return seconds;
}

[[nodiscard]] bool write_summary(const std::string& path,
                                 std::uint64_t base,
                                 const Sweep& sweep,
                                 RunVerdict verdict) {
    suite::SweepSummary summary = summary_of(sweep.total, base, sweep.simulated, verdict);
    summary.covered = sweep.covered;
    if (sweep.search) {
        summary.missing_pairs = sweep.search->pairs().missing(sweep.search->possible());
    }
    return write_sweep_summary(path, summary);
}

constexpr std::uint64_t seeds_max = 1'000'000'000;

/// Takes the exit code of the stored run of a plan that has not passed in a sweep.
int never_valid(int code) {
    if (code != exit_code(RunVerdict::valid)) {
        return code;
    }
    print_out(
        "UNKNOWN: the plan failed in the sweep and passed when it was repeated. The nodes are not "
        "deterministic, for example because they read uninitialised memory.\n");
    return exit_code(RunVerdict::unknown);
}

/// With `groups`, the exit code covers only the runs without a violation.
int run_sweep(const SimOptions& options,
              const Plan& first,
              std::optional<Duration> time,
              KeepGoing* groups) {
    const std::uint64_t base = first.seed;
    Sweep sweep;
    sweep.groups = groups;
    sweep.meter.seeds = options.seeds;
    const double began = processor_seconds();
    if (time) {
        sweep.meter.until = std::chrono::steady_clock::now() + *time;
    }
    simulate_seeds(options, base, sweep);
    SweepMeter::clear();
    const double cpu = std::max(processor_seconds() - began, 1e-6);
    const bool undecided = !sweep.total.gap(first).empty();
    const bool failed =
        sweep.bad && (!sweep.hosted || sweep.hosted->results().verdict != RunVerdict::unknown);
    const bool violated = groups != nullptr && groups->failed();
    const bool doubtful = undecided || (groups != nullptr && groups->mostly_failed());
    const bool told = write_summary(options.summary,
                                    base,
                                    sweep,
                                    failed || violated ? RunVerdict::invalid
                                    : doubtful         ? RunVerdict::unknown
                                                       : RunVerdict::valid);
    const auto keep = [&](std::uint64_t ordinal, const char* how) {
        const std::string total =
            options.seeds == seeds_max ? "" : fmt::format(" of {}", options.seeds);
        if (options.search) {
            print_out("plan {}{} of the search with seed {} {}:\n", ordinal + 1, total, base, how);
        } else {
            print_out("seed {} (number {}{}) {}:\n", base + ordinal, ordinal + 1, total, how);
        }
        if (sweep.hosted) {
            campaign::Simulator simulator;
            return keep_trial(simulator, *sweep.hosted, options);
        }
        return keep_one(sweep.kept_plans.at(ordinal), options);
    };
    if (sweep.bad) {
        const int code = never_valid(keep(*sweep.bad, failed ? "failed" : "does not repeat"));
        print_search_coverage(sweep);
        return code;
    }
    const double simulated = std::chrono::duration<double>(sweep.simulated).count();
    const bool interrupted = sweep.stop_requests > 0;
    print_out(
        "{}: {} seeds from {}, {:.0f} simulated seconds, {} ok operations (at least {} in each); "
        "{} unknown{}{}\n  speed: {:.0f} simulated seconds and {:.0f} steps of the Raft core per "
        "second of CPU time\n",
        violated                            ? "INVALID"
        : sweep.total.runs > 0 && !doubtful ? "VALID"
                                            : "UNKNOWN",
        sweep.total.runs,
        base,
        simulated,
        sweep.total.ok_operations,
        sweep.total.runs > 0 ? sweep.ok_operations_min : 0,
        sweep.total.unknown,
        interrupted ? "; interrupted" : "",
        ignored_words(first.ignored_checks, sweep.total.ignored_violations) +
            sweep.total.explanation(first),
        simulated / cpu,
        static_cast<double>(sweep.core_steps) / cpu);
    print_search_coverage(sweep);
    if (interrupted && groups == nullptr) {
        end_by_signal();
    }
    if (undecided && !violated) {
        return never_valid(keep(sweep.undecided->second, "is undecided"));
    }
    return exit_code(told ? RunVerdict::valid : RunVerdict::void_run);
}

int run(SimOptions options) {
    constexpr unsigned jobs_max = 256;
    std::optional<std::chrono::nanoseconds> time;
    if (options.search) {
        options.plan.add("swarm", "", request::Rank::flag, "--search");
    }
    if (options.search && !options.seeds_given && options.time.empty()) {
        options.time = "1m";
    }
    if (!options.time.empty()) {
        time = experiment::read_budget("--for", options.time);
        options.seeds = options.seeds_given ? options.seeds : seeds_max;
    }
    require_range("--seeds", options.seeds, 1, seeds_max);
    require_range("--jobs", options.jobs, 1, jobs_max);
    const Duration budget = experiment::read_budget("--shrink-budget", options.budget);
    watch_for_aborts();
    const std::uint64_t base = experiment::fresh_seed(options.plan);
    options.planner = std::make_shared<request::Planner>(options.plan, experiment::this_machine());
    const Plan first = options.planner->plan(base);
    if (first.hosted()) {
        static_cast<void>(watch_stop_signals());
        os::live_under_a_reaper();
    }
    experiment::require_new_directory(options.out);
    const bool wants_sweep =
        time || options.search || !options.summary.empty() || options.keep_going.on();
    if ((options.seeds == 1 && !wants_sweep) || options.plan.has("plan")) {
        return keep_one(first, options);
    }
    if (!options.keep_going.on()) {
        return run_sweep(options, first, time, nullptr);
    }
    campaign::Simulator simulator;
    KeepGoing groups(options.keep_going, options.plan.text("system"), options.out, simulator);
    options.out = groups.other_runs();
    const campaign::ShrinkOptions shrinking{.budget = budget,
                                            .stop_requests = &watch_stop_signals()};
    const int code = groups.conclude(run_sweep(options, first, time, &groups),
                                     options.no_shrink ? std::nullopt : std::optional(shrinking));
    if (watch_stop_signals() > 0 && !groups.failed()) {
        end_by_signal();
    }
    return code;
}

}  // namespace

void add_sim_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand(
        "sim", "Test a simulated cluster: deterministic, and fast enough for many seeds");
    auto options = std::make_shared<SimOptions>();
    options->plan.add("rate", "150", request::Rank::preset)
        .add("heal", "drawn", request::Rank::preset);
    add_plan_flags(*command, options->plan, Flags::run);
    CLI::Option* seeds =
        command
            ->add_option(
                "--seeds",
                options->seeds,
                "Number of seeds, counting up from --seed; the first failure ends the command")
            ->capture_default_str()
            ->excludes("--plan");
    command
        ->add_option("--for",
                     options->time,
                     "Run as many seeds as possible in this time, such as 90s or 5m; at most "
                     "--seeds, if that is given")
        ->excludes("--plan");
    command
        ->add_option("--sweep-summary",
                     options->summary,
                     "Write a summary of all seeds to this file (docs/reference/suites.md)")
        ->excludes("--plan");
    command->add_flag("--search",
                      options->search,
                      "As --swarm, but guided: mostly short plans, and "
                      "branches from rare states; default: --for 1m");

    command->add_option("--jobs", options->jobs, "Number of simulations in parallel")
        ->capture_default_str();
    command->add_option("--out",
                        options->out,
                        "New directory for the run that is stored; default: one under runs/");
    add_keep_going_flags(*command, options->keep_going);
    command->add_flag("--no-shrink", options->no_shrink, "Do not shrink a failing run");
    command
        ->add_option("--shrink-budget",
                     options->budget,
                     "Time for shrinking a failing run, such as 90s or 5m")
        ->capture_default_str();
    command->callback([chosen, options, seeds] {
        options->seeds_given = !seeds->empty();
        *chosen = [options] { return run(*options); };
    });
}

}  // namespace squall::harness::cli
