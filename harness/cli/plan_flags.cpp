#include "harness/cli/plan_flags.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "harness/cli/program_flags.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/cli/whole_number.hpp"
#include "harness/plan/limits.hpp"

namespace squall::harness::cli {

namespace {

/// The flags that a command gets after this object was created.
class AddedFlags {
  public:
    explicit AddedFlags(CLI::App& command)
        : command_(command), first_(command.get_options().size()) {}

    [[nodiscard]] std::vector<CLI::Option*> all() const {
        const std::vector<CLI::Option*> flags = command_.get_options();
        return {flags.begin() + static_cast<std::ptrdiff_t>(first_), flags.end()};
    }

    void record_in(experiment::PlanOptions& options) const {
        for (CLI::Option* flag : all()) {
            flag->each([&options, name = "--" + flag->get_lnames().front()](
                           const std::string& value) { options.given.emplace_back(name, value); });
        }
    }

    /// `flag` decides the same fields as these flags, except for the `allowed` ones.
    void exclude(CLI::Option* flag, const std::vector<std::string>& allowed) const {
        for (CLI::Option* other : all()) {
            const auto is = [other](const std::string& name) {
                return other->check_lname(name) || other->check_name(name);
            };
            if (other != flag && std::ranges::none_of(allowed, is)) {
                flag->excludes(other);
            }
        }
    }

  private:
    CLI::App& command_;
    std::size_t first_;
};

void add_workload_options(CLI::App& command, experiment::PlanOptions& options) {
    const AddedFlags added(command);
    command.add_option("--nodes", options.nodes, "Number of nodes")->capture_default_str();
    command.add_option("--node-count",
                       options.node_count,
                       "Like --nodes, but nodes are called n0, n1, ..., as in Maelstrom");
    command.add_option(
        "-w,--workload",
        options.workload,
        "Operations that clients issue (see squall list); default: depends on the system");
    command.add_option("--consistency-model,--consistency-models",
                       options.consistency_model,
                       "Consistency model of the system, if it is weaker than linearizability or "
                       "strict serializability (docs/reference/transactions.md)");
    takes_time(command.add_option("--time-limit",
                                  options.time_limit_s,
                                  "Duration of operations and faults; with faults, the default is "
                                  "at least 40 election timeouts, up to 5m"))
        ->capture_default_str();
    command
        .add_option("--min-ok",
                    options.min_ok,
                    "Continue after --time-limit, without faults and for up to 30 s, until this "
                    "many operations have succeeded")
        ->check(whole_number_problem)
        ->check(CLI::Range(0U, limits::min_ok_max));
    command
        .add_option("--rate",
                    options.rate,
                    "Operations per second, all clients together; 0: as many as possible")
        ->capture_default_str();
    command.add_option(
        "--write-once-rate",
        options.write_once_rate,
        "Additional writes per second to keys that are written once and read back "
        "at the end; 0: none; default on real processes: half of --rate, up to 6000 keys");
    command
        .add_option(
            "--concurrency", options.concurrency, "Number of clients; 2n: two for each node")
        ->capture_default_str();
    command
        .add_option(
            "--keys,--key-count", options.keys, "Number of independent keys in use at any time")
        ->capture_default_str();
    command
        .add_option("--snapshot-interval",
                    options.snapshot_interval,
                    "Log entries between two snapshots of a node")
        ->check(whole_number_problem)
        ->capture_default_str();
    added.record_in(options);
}

void add_fault_timing(CLI::App& command, experiment::PlanOptions& options) {
    const AddedFlags added(command);
    takes_time(command.add_option("--interval,--nemesis-interval",
                                  options.interval_s,
                                  "Mean time between two faults of one class"))
        ->capture_default_str();
    command
        .add_option("--heal",
                    options.heal,
                    "Nodes to heal at the end: all, quorum (the others stay faulty), or drawn "
                    "(chosen by the seed)")
        ->check(CLI::IsMember({"all", "quorum", "drawn"}))
        ->capture_default_str();
    added.record_in(options);
}

void add_upgrade_options(CLI::App& command, experiment::PlanOptions& options) {
    command.add_option(
        "--upgrade-from",
        options.upgrade_from,
        "Add a rolling upgrade: nodes start with this command, and are restarted one "
        "by one with the usual one. A single word replaces only the program");
    command
        .add_option("--rollback",
                    options.rollback,
                    "After the upgrade, move the nodes back: full, or partial (only a minority is "
                    "upgraded first)")
        ->check(CLI::IsMember({"none", "full", "partial"}));
}

CLI::Option* add_like(CLI::App& command, experiment::PlanOptions& options) {
    return command.add_option("--like",
                              options.like_file,
                              "Take the configuration from this plan.json, and generate new "
                              "operations and faults from --seed");
}

}  // namespace

void add_system_options(CLI::App& command, experiment::PlanOptions& options) {
    const AddedFlags added(command);
    command
        .add_option(
            "--set", options.service_settings, "Override a setting of the service definition")
        ->allow_extra_args(false);
    command
        .add_option("--network",
                    options.network,
                    "Network of a service's nodes: netns (network namespaces), or loopback (no "
                    "network faults); default: netns where possible")
        ->check(CLI::IsMember({"netns", "loopback"}));
    command.add_flag(
        "--strict-names",
        options.strict_names,
        "Power loss undoes the creation, renaming and removal of a file unless its "
        "directory was synced, as POSIX allows; default: any fsync saves names, as on ext4");
    add_program_hints(command, options.program);
    added.record_in(options);
}

void add_suite_overrides(CLI::App& command, experiment::PlanOptions& options) {
    const AddedFlags added(command);
    add_workload_options(command, options);
    for (CLI::Option* flag : added.all()) {
        flag->default_str("");
        const bool length = flag->check_lname("time-limit") || flag->check_lname("min-ok");
        flag->group(length ? "Overrides of the length of runs" : "Overrides of the suite file");
    }
    add_system_options(command, options);
}

CLI::Option* add_description_options(CLI::App& command, experiment::PlanOptions& options) {
    const AddedFlags added(command);
    add_workload_options(command, options);
    add_fault_timing(command, options);
    add_system_options(command, options);
    CLI::Option* like = add_like(command, options);
    added.exclude(like, {"heal", "network"});
    return like->each(
        [&options](const std::string& file) { options.given.emplace_back("--like", file); });
}

void add_plan_options(CLI::App& command, experiment::PlanOptions& options, Tier tier) {
    const AddedFlags added(command);
    command
        .add_option("--system",
                    options.system,
                    "System under test (see squall list), or a service definition "
                    "(docs/guides/service.md), which also replaces that of a --plan; default with "
                    "--bin: maelstrom, or host in the simulator")
        ->default_str(std::string(experiment::usual_system));
    add_workload_options(command, options);
    command
        .add_option("--faults,--nemesis",
                    options.faults,
                    "Fault classes: all, none, or a list such as partition,kill")
        ->capture_default_str();
    if (tier == Tier::simulation) {
        options.heal = "drawn";
    }
    add_fault_timing(command, options);
    command
        .add_option(
            "--seed", options.seed, "Determines operations and faults; default: a new random seed")
        ->check(whole_number_problem);
    command.add_option("--bug", options.bug, "Inject a bug into raft-node (see squall list)");
    options.tier = tier;
    std::vector<std::string> with_swarm{"seed", "bug"};
    std::vector<std::string> with_plan{"network", "system", "bin", "arguments", "min-ok"};
    if (tier == Tier::processes) {
        add_program_options(command, options.program);
        add_system_options(command, options);
        add_upgrade_options(command, options);
    } else {
        add_host_options(command, options);
        with_plan = {"bin", "arguments", "set", "init-timeout", "min-ok"};
        std::ranges::copy(std::array{"system",
                                     "bin",
                                     "arguments",
                                     "set",
                                     "strict-names",
                                     "election-timeout",
                                     "init-timeout",
                                     "version-command"},
                          std::back_inserter(with_swarm));
    }
    added.exclude(command.add_flag("--swarm",
                                   options.swarm,
                                   "Choose the whole configuration, except --bug, at random from "
                                   "the seed (docs/internals/swarm.md)"),
                  with_swarm);
    added.exclude(add_like(command, options), {"seed", "heal", "network"});
    added.exclude(command.add_option("--plan",
                                     options.plan_file,
                                     "Run this plan.json or realised.json, or the plan of this "
                                     "report.html, instead of generating one"),
                  with_plan);
}

}  // namespace squall::harness::cli
