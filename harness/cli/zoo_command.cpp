// squall zoo: switches on one documented bug after the other and counts the seeds until somebody
// notices.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/jobs/campaign/shrink_run.hpp"
#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/experiment/process_run.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/jobs/scorecard/inspector.hpp"
#include "harness/jobs/scorecard/json.hpp"
#include "harness/jobs/scorecard/kept.hpp"
#include "harness/jobs/scorecard/progress.hpp"
#include "harness/jobs/scorecard/text.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/reaper.hpp"
#include "harness/support/remark.hpp"
#include "harness/systems/system.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"

namespace squall::harness::cli {
namespace {

constexpr const char* system_name = "raft-node";
/// A cluster takes a core, and minutes are what counts on real processes.
constexpr unsigned clusters_max = 2;

struct Typed {
    scorecard::ZooOptions zoo;
    std::optional<std::uint64_t> tries;
    std::string limit;
    std::string shrink_budget;
    std::string out;
    bool json = false;
};

std::vector<systems::Bug> chosen_bugs(const std::string& slug) {
    const systems::System& system = *systems::find_system(system_name);
    request::at_place("--bug", [&] { request::require_bug(system, slug); });
    std::vector<systems::Bug> bugs;
    for (const systems::Bug& bug : system.bugs()) {
        if (slug.empty() || slug == bug.slug) {
            bugs.push_back(bug);
        }
    }
    if (bugs.empty()) {
        throw UsageError("zoo: this build does not contain the bugs; build with SQUALL_ZOO=ON");
    }
    return bugs;
}

/// What the flags mean. Throws UsageError naming the flag.
scorecard::ZooOptions checked(const Typed& typed) {
    scorecard::ZooOptions options = typed.zoo;
    if (options.tier != "sim" && options.tier != "process") {
        throw UsageError(fmt::format("--tier: '{}' is neither sim nor process", options.tier));
    }
    if (options.search && !options.simulated()) {
        throw UsageError("--search: needs the simulator; leave out --tier process");
    }
    constexpr std::uint64_t usual = 5;
    options.tries = typed.tries.value_or(options.simulated() ? usual : 1);
    require_range("--tries", options.tries, 1, 1000);
    require_range("--seeds", options.seeds, 1, scorecard::try_distance);
    require_range("--alone-seeds", options.alone_seeds, 1, scorecard::try_distance);
    require_range("--jobs", options.jobs, 1, options.simulated() ? 256 : clusters_max);
    const std::string limit = typed.limit.empty() && !options.simulated() ? "5m" : typed.limit;
    if (!limit.empty()) {
        options.seconds_max = history::to_seconds(experiment::read_budget("--limit", limit));
    }
    if (!typed.shrink_budget.empty()) {
        if (options.simulated() || options.no_shrink) {
            throw UsageError(
                "--shrink-budget: needs --tier process, and excludes --no-shrink; in the "
                "simulator, the number of plans limits shrinking, not time");
        }
        options.shrink_seconds_max =
            history::to_seconds(experiment::read_budget("--shrink-budget", typed.shrink_budget));
    }
    return options;
}

/// All that the score of a bug depends on.
std::string settings_of(const scorecard::ZooOptions& options) {
    return fmt::format("{}, tier {}, {} tries of {} seeds and {} s from {}, {} alone{}{}{}",
                       experiment::version(),
                       options.search ? "sim with search" : options.tier,
                       options.tries,
                       options.seeds,
                       options.seconds_max,
                       options.seed,
                       options.no_alone ? 0 : options.alone_seeds,
                       options.no_shrink ? ", not shrunk" : "",
                       options.shrink_seconds_max > 0
                           ? fmt::format(", {} s to shrink", options.shrink_seconds_max)
                           : std::string(),
                       ignored_words(options.ignored_checks));
}

/// Stores each score at once and reuses stored ones. Bugs that were interrupted are missing.
std::vector<BugScore> scores_of(const std::vector<systems::Bug>& bugs,
                                const scorecard::ZooOptions& options,
                                const scorecard::KeptScores& kept,
                                const std::atomic<int>& stop_requests) {
    scorecard::ZooProgress progress(bugs.size());
    const auto show = [&progress](const BugScore& score, bool fresh) {
        progress.done(score.slug,
                      score.convicted() ? fmt::format("detected, median {} seeds",
                                                      *seeds_quantile(score, half_of_tries))
                                        : std::string("NOT DETECTED in at least one try"),
                      fresh);
    };
    std::vector<std::optional<BugScore>> scores;
    for (const systems::Bug& bug : bugs) {
        if (scores.emplace_back(kept.find(std::string(bug.slug)))) {
            show(*scores.back(), false);
        }
    }
    campaign::Simulator simulator(campaign::short_run_budget);
    campaign::Processes processes;
    const scorecard::ZooInspector inspector(
        options.simulated() ? static_cast<campaign::Executor&>(simulator) : processes,
        options,
        stop_requests,
        {.on_step = [&](const std::string& what) { progress.step(what); },
         .on_plan = [&](const std::string& name,
                        const Plan& plan) { kept.keep_plan(name, plan); }});
    campaign::sweep(
        {.count = bugs.size(), .threads = options.jobs, .stop_requests = &stop_requests},
        [&](std::uint64_t i) {
            if (!scores[i] && (scores[i] = inspector.inspect(bugs[i]))) {
                kept.keep(*scores[i]);
                show(*scores[i], true);
            }
            return [] { return true; };
        });
    std::vector<BugScore> done;
    for (std::optional<BugScore>& score : scores) {
        if (score) {
            done.push_back(std::move(*score));
        }
    }
    return done;
}

int run(const Typed& typed) {
    const scorecard::ZooOptions options = checked(typed);
    const std::vector<systems::Bug> bugs = chosen_bugs(options.bug);
    experiment::Fingerprint judged;
    if (!options.simulated()) {
        judged.add_command(experiment::node_command(Plan(), ""));
    }
    const scorecard::KeptScores kept(typed.out, settings_of(options), judged);
    const std::atomic<int>& stop_requests = watch_stop_signals();
    if (!options.simulated()) {
        os::live_under_a_reaper();
    }
    Scorecard card{.tier = options.tier,
                   .base = options.seed,
                   .seeds_max = options.seeds,
                   .seconds_max = options.seconds_max,
                   .bugs = scores_of(bugs, options, kept, stop_requests),
                   .ignored_checks = options.ignored_checks};
    if (card.bugs.size() < bugs.size()) {
        remark("squall: interrupted; {}\n",
               typed.out.empty()
                   ? "with --out DIR, the command could be resumed later"
                   : "run the same command again to continue with the remaining bugs");
    }
    write_out(typed.json ? to_json(card) : to_text(card));
    const bool whole = card.bugs.size() == bugs.size();
    const bool all = whole && std::ranges::all_of(card.bugs, &BugScore::convicted);
    return experiment::exit_after_writing(all ? 0 : 1, [&] {
        if (whole) {
            kept.keep(card);
        }
    });
}

}  // namespace

void add_zoo_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand(
        "zoo", "Measure how fast Squall detects injected bugs, and print a scorecard");
    auto typed = std::make_shared<Typed>();
    scorecard::ZooOptions& options = typed->zoo;
    command->add_option("--tier", options.tier, "sim: simulated runs; process: real processes")
        ->capture_default_str();
    command->add_option("--bug", options.bug, "Only this bug (see squall list)");
    command->add_option(
        "--tries",
        typed->tries,
        "Number of independent tries for each bug; default: 5, or 1 with --tier process");
    command->add_option("--seeds", options.seeds, "Maximum number of seeds in a try")
        ->capture_default_str();
    command->add_option(
        "--limit",
        typed->limit,
        "Maximum time of a try; default: 5m with --tier process, otherwise no limit");
    command->add_option("--seed", options.seed, "First seed of the first try")
        ->capture_default_str();
    command->add_option("--jobs", options.jobs, "Number of bugs in parallel")
        ->capture_default_str();
    command
        ->add_option("--alone-seeds",
                     options.alone_seeds,
                     "Maximum number of seeds when each checker is measured alone")
        ->capture_default_str();
    command->add_flag(
        "--no-alone", options.no_alone, "Do not measure each checker alone (--tier sim)");
    command->add_flag(
        "--search", options.search, "Use the guided search instead of the swarm (--tier sim)");
    command
        ->add_flag(
            "--no-branches", options.no_branches, "With --search: use no branches of earlier plans")
        ->needs("--search");
    command->add_flag("--no-shrink", options.no_shrink, "Do not shrink failing runs (--tier sim)");
    command->add_option(
        "--shrink-budget",
        typed->shrink_budget,
        "Time for shrinking each failing run with --tier process; default: no shrinking");
    command->add_option("--out",
                        typed->out,
                        "Directory for scores and plans; an unfinished scorecard in it is resumed");
    add_ignore_flag(*command, options.ignored_checks);
    command->add_flag("--json", typed->json, "Print the result as JSON");
    command->callback([chosen, typed] { *chosen = [typed] { return run(*typed); }; });
}

}  // namespace squall::harness::cli
