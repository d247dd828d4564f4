// Is the patch worse than what it changes? docs/reference/compare.md.
#include "harness/cli/compare_command.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/cli/compare_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/jobs/campaign/work/keep_going.hpp"
#include "harness/jobs/compare/work/course.hpp"
#include "harness/jobs/compare/work/faults.hpp"
#include "harness/jobs/compare/work/scratch.hpp"
#include "harness/jobs/compare/work/session.hpp"
#include "harness/jobs/compare/work/shrink.hpp"
#include "harness/jobs/compare/work/sides.hpp"
#include "harness/jobs/experiment/budget.hpp"
#include "harness/jobs/experiment/fingerprint.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/stopwatch.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/jobs/suite/work/defect_labels.hpp"
#include "harness/search/families.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/reaper.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/remark.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/support/tier.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;
using Clock = compare::work::CompareSession::Clock;

std::string new_directory(const std::string& out) {
    return experiment::make_output_directory(
        fmt::format("{:%Y%m%dT%H%M%S}-compare", fmt::gmtime(std::time(nullptr))), out);
}

/// With the commits that the revisions stood for: branches move.
compare::work::CompareOptions fixed(compare::work::CompareOptions options,
                                    const compare::work::CompareSession& session) {
    constexpr std::size_t digits = 12;
    const auto fix = [](std::string& name, const compare::Side& side) {
        name = side.commit.empty() ? name : side.commit.substr(0, digits);
    };
    fix(options.base, session.found.base);
    fix(options.patch, session.found.patch);
    return options;
}

/// How to see each kept failure again.
void name_replays(const compare::work::CompareOptions& options,
                  compare::work::CompareSession& session) {
    for (compare::KeptFailure& failure : session.found.failures) {
        const std::string directory = session.directory + "/" + failure.directory;
        compare::work::CompareOptions again = options;
        const bool real = failure.tier == Tier::processes;
        // Only its plan file names a branch.
        const bool drawn = search::find_family(failure.profile).has_value();
        if (!real && drawn && !options.described() && options.plan_file.empty() &&
            options.pair.empty()) {
            compare::work::CompareOptions pair = options;
            pair.tier = "sim";
            pair.pair = fmt::format("{}:{}", failure.profile, failure.seed);
            failure.again =
                compare::work::compare_command_line(fixed(pair, session), session.found.seed);
        }
        again.pair.clear();
        std::erase_if(again.plan.values, [](const request::Given& value) {
            return (value.option->works_with & request::replay) == 0 ||
                   value.option->apply != nullptr;  // The plan has the others.
        });
        again.tier = "both";
        if (real && again.simulates()) {
            again.tier = "process";
        }
        // What was really injected, where that and the plan are two things.
        const bool as_injected = real && failure.shrunk.empty();
        again.plan_file = directory + (as_injected ? "/realised.json" : "/plan.json");
        failure.replay =
            compare::work::compare_command_line(fixed(again, session), session.found.seed);
    }
}

void write_all(const compare::work::CompareSession& session) {
    experiment::write_file(session.directory + "/compare.json", compare::to_json(session.found));
    experiment::write_file(session.directory + "/compare.md", compare::to_markdown(session.found));
    experiment::write_file(session.directory + "/junit.xml", compare::to_junit(session.found));
}

/// Nothing is different, so nothing has to be run.
bool nothing_to_compare(compare::work::CompareSession& session) {
    compare::Comparison& found = session.found;
    if (found.base.tree.empty() || found.base.tree != found.patch.tree) {
        return false;
    }
    found.decision = {compare::Verdict::no_difference,
                      {"the patch does not change raft/, so nothing was run"}};
    return true;
}

/// Whoever builds again while it is compared replaces a side.
experiment::Fingerprint fingerprint_of(const compare::work::CompareOptions& options,
                                       const compare::work::ComparedSides& sides) {
    experiment::Fingerprint judged;
    for (const std::string& command : {options.base_command, options.patch_command}) {
        if (!command.empty()) {
            judged.add_command(split_command("", command));
        }
    }
    if (sides.like) {
        judged.add_program(sides.real_base.applied_to(*sides.like));
        judged.add_program(sides.real_patch.applied_to(*sides.like));
    }
    return judged;
}

/// Why the comparison cannot say that there is no difference; empty: it can.
std::string cut_short(const compare::work::CompareSession& session, const std::string& changed) {
    if (session.found.interrupted) {
        return fmt::format("interrupted after {:.0f} s of {:.0f} s; this is what was found so far",
                           session.found.compare_seconds,
                           session.found.budget_seconds);
    }
    return changed.empty() ? session.obstacle_to_pass
                           : "a program under comparison changed during the comparison: " + changed;
}

/// Shrinking ends with runs of both sides that its budget does not include.
Duration shrink_time(const compare::work::CompareOptions& options,
                     const compare::work::CompareSession& session) {
    const Duration asked = experiment::read_budget("--shrink-budget", options.shrink_budget);
    if (options.shrink_budget_given || session.run_time == Duration{}) {
        return asked;
    }
    const Duration left =
        history::from_seconds(session.found.budget_seconds - session.found.compare_seconds) -
        2 * session.run_time;
    return left < session.run_time ? Duration{} : std::min(asked, left);
}

int compare_sides(const compare::work::CompareOptions& options,
                  compare::work::CompareSession& session) {
    const Clock::time_point begun = Clock::now();
    std::optional<compare::work::CompareScratch> scratch;
    if (!options.commands()) {
        scratch.emplace(compare::work::compare_cache_directory());
    }
    const std::string place = scratch ? scratch->path() : "";
    const compare::work::ComparedSides sides =
        !options.commands() && options.has(Ability::own_raft)
            ? compare::work::build_sides(options, place, session)
            : compare::work::user_sides(options, place, session);
    session.found.build_seconds = experiment::seconds_since(begun);
    if (!nothing_to_compare(session)) {
        remark("squall: comparing for {}\n", options.budget);
        const experiment::Fingerprint judged = fingerprint_of(options, sides);
        compare::work::run_course(options, session, sides);
        session.found.interrupted |= session.stop_requests > 0;
        session.found.compare_seconds = experiment::seconds_since(session.begun);
        if (options.commands() && !sides.real_base.node_binary.empty() &&
            session.found.decider.total().pairs + session.found.decider.total().patch_only == 0) {
            session.found.remarks.emplace_back(
                "both programs were started with the flags of raft-node; if they use Maelstrom's "
                "protocol, add --system maelstrom");
        }
        session.found.decision = session.found.decider.decision(
            cut_short(session, fingerprint_of(options, sides).change_since(judged.text())));
        if (const auto factor = session.found.decider.missing_budget();
            factor && session.found.decision.verdict == compare::Verdict::could_not_tell &&
            options.plan_file.empty() && options.pair.empty() && !options.max_pairs) {
            session.found.remarks.push_back(
                fmt::format("at this speed, a pass needs about --budget {:.0f}s",
                            std::ceil(*factor * session.found.compare_seconds)));
        }
        session.order_failures();
        if (!session.ignored_checks.empty()) {
            session.found.decision.reasons.push_back(
                fmt::format("ignored: {}", fmt::join(session.ignored_checks, ", ")));
        }
        if (options.plan_file.empty() && options.pair.empty()) {
            compare::work::shrink_failures(session, sides, shrink_time(options, session));
        }
    }
    if (options.pair.starts_with("general:") && session.found.failures.empty()) {
        session.found.remarks.emplace_back(
            "if Squall 0.1.0 printed this --pair, it meant another plan; replay that failure with "
            "the --plan command in its compare.md");
    }
    compare::work::CompareOptions again = fixed(options, session);
    again.plan.add(session.measured);
    session.found.command = compare::work::compare_command_line(again, session.found.seed);
    name_replays(options, session);
    print_out("{}", compare::to_text(session.found, session.directory));
    return experiment::exit_after_writing(compare::exit_code(session.found.decision.verdict),
                                          [&] { write_all(session); });
}

/// A known defect of the base would hide a patch's violation of the same check. Returns the
/// settings that it adds, which are those that neither the user nor a stored plan decides.
std::vector<std::string> avoid_known_defects(compare::work::CompareOptions& options) {
    if (!options.plan_file.empty() || options.plan.has("like")) {
        return {};
    }
    std::vector<std::string> added = suite::work::compare_settings_of(options.library_host);
    for (const auto& given :
         {options.plan.list("set"), options.base_settings, options.patch_settings}) {
        for (const std::string& setting : given) {
            std::erase_if(added, [&setting](const std::string& each) {
                return each.starts_with(setting.substr(0, setting.find('=')) + "=");
            });
        }
    }
    for (const std::string& setting : added) {
        options.plan.add("set", setting);
    }
    return added;
}

int run(compare::work::CompareOptions options) {
    options = compare::work::with_system(std::move(options));
    compare::work::check_compare_options(options);
    const std::vector<std::string> avoiding = avoid_known_defects(options);
    const std::vector<std::string> ignored_checks = read_ignored(options.plan.list("ignore-check"));
    std::optional<std::vector<std::string>> fault_classes = compare::work::chosen_faults(options);
    const triage::Excuse excuse = campaign::read_excuses(
        options.quarantine, options.library_host.empty() ? options.system : options.library_host);
    const std::atomic<int>& stop_requests = watch_stop_signals();
    os::live_under_a_reaper();
    std::string directory = new_directory(options.out);
    compare::Comparison nothing_yet;
    compare::work::CompareSession session{.found = std::move(nothing_yet),
                                          .directory = std::move(directory),
                                          .stop_requests = stop_requests};
    session.fault_classes = std::move(fault_classes);
    session.excuse = options.quarantine.empty() ? nullptr : excuse;
    session.label = [system = options.library_host](auto& symptoms, const Plan& plan) {
        symptoms = suite::work::labelled(
            std::move(symptoms), suite::work::known_defects_of(system, plan), plan);
    };
    if (!avoiding.empty()) {
        session.found.remarks.push_back(
            fmt::format("to avoid the library's known defects, all plans have {}; code that needs "
                        "other values is compared only with --set",
                        fmt::join(avoiding, " ")));
    }
    session.ignored_checks = ignored_checks;
    session.found.version = experiment::version();
    session.found.seed = options.seed.value_or(experiment::fresh_seed());
    session.found.command = compare::work::compare_command_line(options, session.found.seed);
    session.found.budget_seconds =
        std::chrono::duration<double>(experiment::read_budget("--budget", options.budget)).count();
    session.found.decider =
        compare::Decider({.alpha = options.alpha, .allowed_losses = options.allowed_losses});
    try {
        return compare_sides(options, session);
    } catch (const UsageError&) {
        // Nothing was begun; an empty directory would only be in the way.
        std::error_code ignored;
        fs::remove_all(session.directory, ignored);
        throw;
    } catch (const compare::work::BuildError& error) {
        session.found.decision = {
            compare::Verdict::not_built,
            {fmt::format("{} does not build: {}", error.side(), error.what())}};
        session.found.compiler_output = error.what();
        write_all(session);
        remark("squall: void: {} does not build; the whole output is in {}/*-build.log:\n{}",
               error.side(),
               session.directory,
               error.what());
        return compare::exit_code(compare::Verdict::not_built);
    } catch (const os::Interrupted&) {
        remark("squall: void: interrupted before anything was compared\n");
        return exit_void;
    }
}

}  // namespace

void add_compare_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand(
        "compare", "Compare a patch with its base: does it introduce or fix failures?");
    auto options = std::make_shared<compare::work::CompareOptions>();
    add_compare_options(*command, *options);
    command
        ->add_option(
            "--allow-loss",
            options->allowed_losses,
            "What the patch removes on purpose: transfers, membership-changes, "
            "follower-reads, follower-writes, stable-leaders, prompt-recovery or prompt-catch-up")
        ->type_name("LIST")
        ->delimiter(',')
        ->allow_extra_args(false);
    command->add_option("--quarantine",
                        options->quarantine,
                        "Known failures, which count only if they become more frequent");
    command->callback([chosen, options] { *chosen = [options] { return run(*options); }; });
}

}  // namespace squall::harness::cli
