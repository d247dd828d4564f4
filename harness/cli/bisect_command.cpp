// Which commit brought a failure? docs/reference/compare.md.
#include <memory>

#include <CLI/CLI.hpp>

#include "harness/cli/commands.hpp"
#include "harness/cli/maelstrom_flags.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/jobs/compare/work/bisect.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/reaper.hpp"
#include "harness/support/os/tool.hpp"

namespace squall::harness::cli {
namespace {

struct BisectFlags {
    compare::work::BisectOptions options;
    request::Request plan;
    std::string tier;
};

int run_bisect(const BisectFlags& flags) {
    request::Request asked = flags.plan;
    if (!asked.has("plan") && !asked.has("seed")) {
        throw UsageError(
            "--plan: is missing; name the plan of a failing run, or give its flags and --seed");
    }
    if (asked.has("library-version")) {
        throw UsageError(
            "--library-version: bisect builds the commits of a checkout; name releases by their "
            "tags");
    }
    const systems::Machine& machine = experiment::this_machine();
    const std::string file = asked.text(asked.has("plan") ? "plan" : "like");
    const auto* system = systems::find_system(
        (file.empty() ? request::locate(asked, machine) : machine.read_plan(file)).system);
    if (system != nullptr && !system->abilities().has(Ability::processes)) {
        asked.tier = Tier::simulation;
    }
    const bool emulates =
        flags.tier == "sim" && system != nullptr && system->abilities().has(Ability::emulation);
    if (emulates) {
        asked.tier = Tier::simulation;
        if (file.empty() && !asked.has("system")) {
            asked.add("system", std::string(system->name()));
        }
    }
    if (!flags.tier.empty() && flags.tier != to_string(asked.tier)) {
        throw UsageError("--tier: bisect has only one tier for this system; leave it out");
    }
    Plan plan = request::Planner(asked, machine).plan(experiment::fresh_seed(asked));
    plan.heavy_traffic_bytes = 0;  // An unrelated violation must not hide the bisected one.
    const std::atomic<int>& stop_requests = watch_stop_signals();
    os::live_under_a_reaper();
    compare::work::BisectOptions options = flags.options;
    options.emulates = emulates;
    options.repository = asked.has("library") ? asked.text("library") : ".";
    try {
        return compare::work::bisect(options, plan, stop_requests);
    } catch (const os::Interrupted&) {
        return exit_unknown;
    }
}

}  // namespace

void add_bisect_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand("bisect", "Find the commit that introduced a failure");
    auto flags = std::make_shared<BisectFlags>();
    command->add_option("good", flags->options.good, "A commit without the failure")->required();
    command->add_option("bad", flags->options.bad, "A later commit that has it")->required();
    add_plan_flags(*command, flags->plan, Flags::run);
    add_maelstrom_flags(*command);
    command->add_option("--build",
                        flags->options.build,
                        "Shell command that builds your program in the root of a checkout; "
                        "default: the build of raft-node");
    command->add_option("--check",
                        flags->options.check,
                        "The check that must fail; default: the first one that fails in BAD, "
                        "safety before liveness");
    command
        ->add_option(
            "--runs", flags->options.runs, "Maximum number of runs to reproduce the failure in BAD")
        ->check(CLI::Range(1, 1000))
        ->capture_default_str();
    command
        ->add_option("--jobs",
                     flags->options.jobs,
                     "Maximum number of real clusters in parallel; default: by the CPU load for a "
                     "plan of a search, else 1")
        ->check(CLI::Range(1, 256));
    command
        ->add_option(
            "--tier",
            flags->tier,
            "sim runs your program or service unchanged in the simulator; default: process")
        ->check(CLI::IsMember({"sim", "process"}));
    command->add_option("--out", flags->options.out, "New directory; default: one under runs/");
    command->callback([chosen, flags] { *chosen = [flags] { return run_bisect(*flags); }; });
}

}  // namespace squall::harness::cli
