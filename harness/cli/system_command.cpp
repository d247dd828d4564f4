// `squall system check`: starts a described service, asks it once for everything, and says what is
// wrong with its description.
#include <filesystem>
#include <fstream>
#include <memory>
#include <set>
#include <string>
#include <system_error>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "harness/campaign/executor.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/exit_code.hpp"
#include "harness/experiment/make_plan.hpp"
#include "harness/experiment/run_directory.hpp"
#include "harness/experiment/tested_system.hpp"
#include "harness/failure.hpp"
#include "harness/maelstrom/leader_pattern.hpp"
#include "harness/os/reaper.hpp"
#include "harness/remark.hpp"
#include "harness/services/description.hpp"
#include "harness/services/trial.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

struct CheckOptions {
    std::string system;
    std::uint32_t nodes = 3;
    std::string out;
    experiment::PlanOptions plan;
};

Plan trial_plan(const CheckOptions& options) {
    experiment::PlanOptions asked = options.plan;
    asked.system = options.system;
    asked.nodes = options.nodes;
    asked.concurrency = std::to_string(options.nodes);
    asked.faults = "none";
    asked.time_limit_s = 3.5;
    Plan plan = experiment::make_plan(asked, 1);
    plan.audit = false;
    plan.write_once_rate = 0;
    if (plan.service.empty()) {
        throw UsageError(fmt::format(
            "system check: {} is no description of a service; name a file that ends in .toml",
            options.system));
    }
    return plan;
}

/// Some node has logged a line that the pattern fits.
bool is_logged(const std::string& directory, const std::string& pattern) {
    const maelstrom::LeaderPattern has_role(pattern);
    std::error_code unreadable;
    for (const auto& node : fs::directory_iterator(directory + "/nodes", unreadable)) {
        std::ifstream log(node.path() / "log");
        for (std::string line; std::getline(log, line);) {
            if (has_role.claim(line)) {
                return true;
            }
        }
    }
    return false;
}

/// Roles that some node says to have in its log.
std::set<std::string> logged_roles(const std::string& directory,
                                   const services::Description& service) {
    std::set<std::string> found;
    for (const auto& [role, pattern] : service.role_lines) {
        if (is_logged(directory, pattern)) {
            found.insert(role);
        }
    }
    return found;
}

int check(const CheckOptions& options) {
    Plan plan = trial_plan(options);
    const services::Description service =
        services::read_description(plan.service, plan.service_file);
    plan.operations = services::trial_operations(service, plan.nodes);
    const std::string directory = experiment::make_run_directory(plan, options.out);
    os::live_under_a_reaper();
    remark("squall: starting {} x {}\n", plan.nodes, service.name);
    bool told = false;
    const campaign::Trial trial = campaign::Processes().run(
        plan,
        {.directory = directory,
         .process = {
             .on_progress = [&](Time, const Progress& progress) { told |= progress.leader != 0; },
             .on_remark = [](const std::string& said) { remark("squall: {}\n", said); },
             .stop_requests = &watch_stop_signals()}});
    if (!trial.record().void_reason.empty()) {
        throw Failure(fmt::format(
            "{}; what the nodes said: {}/nodes", trial.record().void_reason, directory));
    }
    const auto operations = history::pair(trial.record().events).operations;
    const std::vector<services::TrialLine> lines =
        services::read_trial(service,
                             {.nodes = plan.nodes,
                              .operations = operations,
                              .leader_was_told = told,
                              .logged_roles = logged_roles(directory, service)});
    const experiment::TestedSystem system = experiment::find_tested_system(plan, directory);
    if (system.tested) {
        print_out("{:<5} {:<12} {}\n", "ok", "version", system.tested->version);
    }
    if (!system.problem.empty()) {
        print_out("{:<5} {:<12} {}\n", "wrong", "version", system.problem);
    }
    for (const services::TrialLine& line : lines) {
        print_out("{:<5} {:<12} {}\n", line.good ? "ok" : "wrong", line.what, line.said);
        if (!line.remedy.empty()) {
            print_out("{:<18} {}\n", "", line.remedy);
        }
    }
    const bool good = services::can_be_tested(lines);
    print_out("\n{}\n",
              good ? fmt::format("squall run --system {}", options.system)
                   : fmt::format("What the nodes said is in {}/nodes.", directory));
    return good ? 0 : exit_invalid;
}

}  // namespace

void add_system_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand("system", "Services that a file describes");
    command->require_subcommand(1);
    CLI::App* check_command =
        command->add_subcommand("check",
                                "Start a service, ask it once for everything, and say what "
                                "is wrong with its description");
    auto options = std::make_shared<CheckOptions>();
    check_command->add_option("system", options->system, "The file, or the name of a description")
        ->required();
    check_command->add_option("--nodes", options->nodes, "Number of nodes")->capture_default_str();
    check_command->add_option(
        "--out", options->out, "New directory for logs; default: a new one under runs/");
    add_system_options(*check_command, options->plan);
    check_command->callback([chosen, options] { *chosen = [options] { return check(*options); }; });
}

}  // namespace squall::harness::cli
