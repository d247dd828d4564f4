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
#include <fmt/ranges.h>

#include "checker/coverage.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/experiment/partial_run.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/tested_system.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/reaper.hpp"
#include "harness/support/remark.hpp"
#include "harness/systems/maelstrom/leader_pattern.hpp"
#include "harness/systems/services/description.hpp"
#include "harness/systems/services/trial.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

struct CheckOptions {
    std::string system;
    std::uint32_t nodes = 3;
    std::string out;
    request::Request plan;
};

Plan trial_plan(const CheckOptions& options, const std::string& faults, double seconds) {
    request::Request asked = options.plan;
    asked.add("system", options.system).add("nodes", std::to_string(options.nodes));
    asked.add("concurrency", "1n").add("faults", faults).add("rate", "50");
    asked.add("time-limit", fmt::format("{}", seconds));
    Plan plan = request::Planner(asked, experiment::this_machine()).plan(1);
    plan.audit = false;
    plan.full_recovery = false;
    plan.late_bound = {};
    plan.write_once_rate = 0;
    return plan;
}

void show(const services::TrialLine& line) {
    print_out("{:<5} {:<12} {}\n", line.good ? "ok" : "wrong", line.what, line.said);
    if (!line.remedy.empty()) {
        print_out("{:<18} {}\n", "", line.remedy);
    }
    std::fflush(stdout);
}

/// A check has nothing to finish, so the first request to stop ends its run.
campaign::Trial run_trial(const Plan& plan,
                          const std::string& directory,
                          const std::function<void(const Progress&)>& on_progress) {
    const std::atomic<int>& stop_requests = watch_stop_signals();
    const auto require_no_stop = [&stop_requests] {
        if (stop_requests > 0) {
            throw Failure("interrupted");
        }
    };
    campaign::Trial trial = campaign::Processes().run(
        plan,
        {.directory = directory,
         .process = {.on_progress =
                         [&](Time, const Progress& progress) {
                             require_no_stop();
                             on_progress(progress);
                         },
                     .on_remark = [](const std::string& said) { remark("squall: {}\n", said); },
                     .stop_requests = &stop_requests}});
    require_no_stop();
    return trial;
}

/// Returns the fault classes that call the definition's hooks.
std::vector<std::string> classes_with_hooks(const services::Description& service) {
    std::vector<std::string> names;
    names.reserve(service.faults.size());
    for (const auto& [name, fault] : service.faults) {
        names.push_back(name);
    }
    for (const auto& [name, defined] : {std::pair{"transfer", service.transfer.has_value()},
                                        std::pair{"member", service.members.has_value()},
                                        std::pair{"restart", service.stop.has_value()},
                                        std::pair{"upgrade", !service.upgrade_from.empty()}}) {
        if (defined) {
            names.emplace_back(name);
        }
    }
    return names;
}

/// Runs a cluster with this class alone, so that a failure is the hook's.
services::TrialLine try_fault_class(const CheckOptions& options,
                                    const services::Description& service,
                                    const std::string& name,
                                    const std::string& parent) {
    if (options.nodes < 3 && (name == "member" || name == "transfer")) {
        return {name, true, "was not tried", "it needs --nodes 3"};
    }
    const double timeouts = name == "upgrade" ? 2.0 * options.nodes : 2;
    const Plan plan = trial_plan(
        options, name, std::max(3.0, timeouts * history::to_seconds(service.election_timeout)));
    const std::string directory = experiment::make_output_directory("", parent + "/fault-" + name);
    campaign::Trial trial = run_trial(plan, directory, [](const Progress&) {});
    const Results& results = trial.results();
    const auto found = results.faults.find(plan.fault_classes.front());
    if (results.verdict == RunVerdict::void_run || results.verdict == RunVerdict::invalid) {
        trial.keep(directory);
        return {name, false, results.reasons.front(), "see " + directory + "/report.html"};
    }
    if (found == results.faults.end() ||
        !found->second.effect.contains(std::string(checker::while_serving))) {
        return {name, false, "had no effect", "see its hooks, and the logs in " + directory};
    }
    const auto overdue = std::ranges::find_if(results.remarks, [](const std::string& said) {
        return said.find("graceful restarts") != std::string::npos;
    });
    if (service.stop && overdue != results.remarks.end()) {
        return {name, false, *overdue, "see [node.stop]"};
    }
    return {name, true, "takes effect, and the cluster recovers", ""};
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

services::TrialLine trial_line_of(const Plan& plan, const checker::Check& own) {
    const bool ignored = std::ranges::count(plan.ignored_checks, own.name) > 0;
    return {own.name + (ignored ? " (ignored)" : ""),
            ignored || own.verdict != checker::Verdict::invalid,
            own.verdict == checker::Verdict::valid ? "finds no violation" : own.reason,
            ""};
}

int check(const CheckOptions& options) {
    Plan plan = trial_plan(options, "none", 3.5);
    const auto definition = services::definition_of(plan);
    if (!definition) {
        throw UsageError(fmt::format(
            "system check: {} is not a service definition; name a file that ends in .toml",
            options.system));
    }
    const services::Description& service = *definition;
    plan.operations = services::trial_operations(service, plan.nodes);
    plan.operations_wait = true;
    // The run ends with its last round, so the limit only has to cover a timeout of every request.
    plan.time_limit += static_cast<Duration::rep>(plan.operations->size()) * plan.operation_timeout;
    plan.only_offered = false;
    // Without faults there is no election to wait for at the end.
    plan.timing = timing_for(std::min<Duration>(service.election_timeout, std::chrono::seconds(1)));
    plan.recovery_bound = std::min(plan.recovery_bound, 10 * plan.operation_timeout);
    const std::string directory = experiment::make_run_directory(plan, options.out);
    static_cast<void>(watch_stop_signals());
    os::live_under_a_reaper();
    remark("squall: starting {} x {}\n", plan.nodes, service.name);
    const experiment::TestedSystem system = experiment::find_tested_system(plan, directory);
    if (system.tested) {
        show({"version", true, system.tested->version, ""});
    }
    if (!system.problem.empty()) {
        show({"version", false, system.problem, ""});
    }
    bool told = false;
    bool started = false;
    const campaign::Trial trial = run_trial(plan, directory, [&](const Progress& progress) {
        told |= progress.leader != 0;
        if (!std::exchange(started, true)) {
            show({"start", true, "every node is up", ""});
        }
    });
    if (!trial.record().void_reason.empty()) {
        throw Failure(
            fmt::format("{}; node logs: {}/nodes", trial.record().void_reason, directory));
    }
    const auto operations = history::pair(trial.record().events).operations;
    auto lines = services::read_trial(service,
                                      {.nodes = plan.nodes,
                                       .operations = operations,
                                       .leader_was_told = told,
                                       .logged_roles = logged_roles(directory, service)});
    for (const checker::Check& own : trial.record().wiring_checks) {
        lines.push_back(trial_line_of(plan, own));
    }
    std::ranges::for_each(lines, show);
    // The definition may be right although the service is wrong.
    if (const Results seen =
            experiment::judge_safety(trial.record(), experiment::partial_run_budget);
        seen.verdict == RunVerdict::invalid) {
        remark("squall: warning: the trial has found a violation: {}\n", seen.reasons.front());
    }
    if (services::can_be_tested(lines)) {
        for (const std::string& name : classes_with_hooks(service)) {
            show(lines.emplace_back(try_fault_class(options, service, name, directory)));
        }
    }
    const bool good = services::can_be_tested(lines);
    print_out("\n{}\n",
              good ? fmt::format("squall run --system {}{}{}",
                                 options.system,
                                 plan.ignored_checks.empty() ? "" : " --ignore-check ",
                                 fmt::join(plan.ignored_checks, ","))
                   : fmt::format("The node logs are in {}/nodes.", directory));
    return good ? 0 : exit_invalid;
}

}  // namespace

void add_system_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand("system", "Work with service definitions");
    command->require_subcommand(1);
    CLI::App* check_command = command->add_subcommand(
        "check",
        "Validate a service definition: start the service and try each request and fault once");
    auto options = std::make_shared<CheckOptions>();
    check_command
        ->add_option(
            "system", options->system, "A service definition, or the name of a shipped one")
        ->required();
    check_command->add_option("--nodes", options->nodes, "Number of nodes")->capture_default_str();
    check_command->add_option(
        "--out", options->out, "New directory for logs; default: a new one under runs/");
    add_plan_flags(*check_command, options->plan, Flags::stored);
    check_command->remove_option(check_command->get_option("--bin"));
    check_command->remove_option(check_command->get_option("arguments"));
    check_command->callback([chosen, options] { *chosen = [options] { return check(*options); }; });
}

}  // namespace squall::harness::cli
