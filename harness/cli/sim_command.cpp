#include <memory>

#include <CLI/CLI.hpp>

#include "harness/cli/campaign_flags.hpp"
#include "harness/cli/crash_signal.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/jobs/campaign/work/report_run.hpp"
#include "harness/jobs/experiment/election_time.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/os/reaper.hpp"

namespace squall::harness::cli {
namespace {

struct SimOptions {
    request::Request plan{.tier = Tier::simulation};
    campaign::CampaignOptions many{.jobs = 2, .shrink_budget = std::chrono::seconds(30)};
};

int run(SimOptions options, const CLI::App& command) {
    constexpr unsigned jobs_max = 256;
    campaign::CampaignOptions& many = options.many;
    settle_campaign_flags(command, many, Tier::simulation);
    require_range("--jobs", many.jobs, 1, jobs_max);
    if (many.search) {
        options.plan.add("swarm", "", request::Rank::flag, "--search");
        options.plan.searches = true;
    }
    watch_for_aborts();
    const std::uint64_t seed = experiment::fresh_seed(options.plan);
    request::Planner planner(options.plan, experiment::this_machine());
    if (planner.common().starts_programs(Tier::simulation)) {
        static_cast<void>(watch_stop_signals());
        os::live_under_a_reaper();
    }
    experiment::require_new_directory(many.out);
    std::optional<experiment::FailedCalibration> unused;
    experiment::calibrate(planner, {}, unused);
    const Plan first = planner.plan(seed);
    campaign::Simulator simulator;
    const auto execute = [&](const Plan& plan, const campaign::TrialOptions& wanted) {
        now_simulating(plan.seed);
        campaign::Trial trial = simulator.run(plan, wanted);
        planner.note_left_out(trial.results().remarks);
        return trial;
    };
    const campaign::Campaign job{many, planner, seed, simulator, execute, watch_stop_signals};
    if (many.single() || (options.plan.has("plan") && many.repeat == 0)) {
        campaign::Trial trial = execute(first, {.traces = true});
        return report_run(job, trial);
    }
    const int code = run_campaign(job);
    if (watch_stop_signals() > 0 && code != exit_invalid &&
        (code != exit_void || many.keep_going)) {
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
    add_campaign_flags(*command, options->many, Tier::simulation);
    command->add_option("--jobs", options->many.jobs, "Number of simulations in parallel")
        ->capture_default_str();
    command->add_option("--out",
                        options->many.out,
                        "New directory for the run that is stored; default: one under runs/");
    command->callback([=] { *chosen = [=] { return run(*options, *command); }; });
}

}  // namespace squall::harness::cli
