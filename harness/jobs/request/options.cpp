#include "harness/jobs/request/options.hpp"

#include <algorithm>
#include <array>
#include <sstream>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/request/plan_check.hpp"
#include "harness/run/large_values.hpp"
#include "harness/run/plan/limits.hpp"
#include "harness/support/duration_text.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/systems/dialect/mapping.hpp"
#include "harness/systems/maelstrom/leader_pattern.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::request {

namespace {

using systems::Machine;

void set_nodes(std::uint32_t nodes, bool from_zero, Plan& plan) {
    if (nodes < plan.declared_limits.nodes_min) {
        refuse("the system needs at least {} nodes", plan.declared_limits.nodes_min);
    }
    plan.nodes = nodes;
    plan.nodes_from_zero = from_zero && systems::find_system(plan.system)->takes_node_names();
}

void apply_nodes(const Given& value, Plan& plan, const Machine& machine) {
    set_nodes(value.whole(), value.text.starts_with("n0"), plan);
    std::string names;
    for (std::uint32_t i = 0; i < plan.nodes; ++i) {
        names += fmt::format("{}n{}", i == 0 ? "" : ",", plan.nodes_from_zero ? i : i + 1);
    }
    if (value.text != names && value.text != std::to_string(plan.nodes)) {
        machine.warn(fmt::format("{}: the nodes are called {}", value.place, names));
    }
}

void apply_workload(const Given& value, Plan& plan, const Machine& machine) {
    plan.workload = workload_named(value.text);
    require_workload(plan);
    const HostOffer* offer = systems::find_system(plan.system)->offer(plan, machine);
    if (offer != nullptr && std::ranges::count(offer->workloads, plan.workload) == 0) {
        refuse("the host does not offer {}, but only {}",
               plan.workload,
               fmt::join(offer->workloads, ", "));
    }
}

void apply_concurrency(const Given& value, Plan& plan, const Machine& /*machine*/) {
    plan.concurrency = value.whole() * (value.text.ends_with('n') ? plan.nodes : 1);
    if (plan.concurrency > limits::concurrency_max) {
        refuse("{} is not in the range from 1 to {}", plan.concurrency, limits::concurrency_max);
    }
}

void apply_value_bytes(const Given& value, Plan& plan, const Machine& /*machine*/) {
    const std::uint32_t limit = plan.facts().value_bytes_max;
    if (limit > 0 && value.whole() > limit) {
        refuse("{} accepts values of up to {} bytes", plan.system, limit);
    }
    set_value_bytes(plan, value.whole());
}

void apply_vary(const Given& value, Plan& plan, const systems::Machine& /*machine*/) {
    const std::size_t equals = value.text.find('=');
    nemesis::ChangeableSetting setting{value.text.substr(0, equals), {}};
    std::istringstream list(equals == std::string::npos ? "" : value.text.substr(equals + 1));
    for (std::string each; std::getline(list, each, ',');) {
        if (std::ranges::count(setting.values, each) == 0) {
            setting.values.push_back(each);
        }
    }
    if (setting.name.empty() || setting.values.size() < 2) {
        throw UsageError("name a variable and at least two values, as in BATCH=200,4");
    }
    std::erase_if(plan.changeable_settings,
                  [&setting](const auto& other) { return other.name == setting.name; });
    plan.changeable_settings.push_back(std::move(setting));
}

void apply_bug(const Given& value, Plan& plan, const Machine& /*machine*/) {
    plan.bug = value.text;
    require_bug(*systems::find_system(plan.system), plan.bug);
}

void apply_operation_timeout(const Given& value, Plan& plan, const Machine& /*machine*/) {
    systems::find_system(plan.system)->set_operation_timeout(plan, value.seconds());
}

void apply_leader_pattern(const Given& value, Plan& plan, const Machine& machine) {
    try {
        static_cast<void>(maelstrom::LeaderPattern(value.text));
    } catch (const Failure& failure) {
        throw UsageError(failure.what());
    }
    if (const std::string warning = dialect_warning(value.text); !warning.empty()) {
        machine.warn(fmt::format("warning: {}: {}", value.place, warning));
    }
    plan.leader_pattern = value.text;
    plan.leader_by_writes = false;
    plan.leader_by_messages = false;
}

void apply_message_mapping(const Given& value, Plan& plan, const Machine& machine) {
    plan.message_mapping = machine.read_text(value.text);
    // The trace invariants do not read the mapping.
    std::ranges::copy(dialect::read_mapping(plan.message_mapping, value.text).variants,
                      std::back_inserter(plan.variants));
}

void apply_variant(const Given& value, Plan& plan, const Machine& /*machine*/) {
    require_variant(value.text);
    if (std::ranges::count(plan.variants, value.text) == 0) {
        plan.variants.push_back(value.text);
    }
}

void apply_limit(const Given& value, Plan& plan, const Machine& /*machine*/) {
    constexpr std::string_view timed = "recovers_within=";
    DeclaredLimits limits{.log_in_memory = value.text == "log_in_memory",
                          .minority_restarts = value.text == "minority_restarts"};
    if (value.text.starts_with(timed)) {
        const double seconds = seconds_of(value.text.substr(timed.size())).value_or(0);
        if (seconds < 1 || seconds > 3600) {
            refuse("recovers_within must be a time from 1s to 1h");
        }
        limits.recovers_within = history::from_seconds(seconds);
    } else if (limits == DeclaredLimits{}) {
        refuse("must be log_in_memory, minority_restarts or recovers_within=TIME");
    }
    declare_limits(plan, limits);
}

void apply_upgrade(const Given& value, Plan& plan, const Machine& machine) {
    std::vector<std::string>& words = plan.upgrade_from = split_command(value.place, value.text);
    systems::find_system(plan.system)->prepare_previous_version(plan);
    const std::string found = machine.find_program(words.front());
    if (found.empty()) {
        refuse(R"(there is no program "{}")", words.front());
    }
    words.front() = found;
}

void apply_model_program(const Given& value, Plan& plan, const Machine& machine) {
    plan.model_program = machine.load_model(split_command(value.place, value.text), ".");
}

void apply_rollback(const Given& value, Plan& plan, const Machine& /*machine*/) {
    if (plan.upgrade_from.empty()) {
        refuse("needs --upgrade-from");
    }
    plan.rollback = nemesis::find_rollback(value.text).value_or(nemesis::Rollback::none);
}

constexpr double in_seconds(std::chrono::duration<double> time) {
    return time.count();
}

constexpr unsigned every_source = swarm | like | replay | shrink;
constexpr std::string_view system_group = "System";
constexpr std::string_view workload_group = "Workload";
constexpr std::string_view fault_group = "Faults";
constexpr std::string_view plan_group = "Plans and seeds";
constexpr std::string_view library_group =
    "The tested Raft (docs/reference/libraries.md, checks.md)";
constexpr std::string_view program_group = "Your own program (docs/guides/program.md, simulate.md)";

// Suite fingerprints hash the flags in this order, so rows do not move.
constexpr auto option_table = std::to_array<Option>({
    {.name = "swarm",
     .type = Type::toggle,
     .works_with = swarm,
     .group = plan_group,
     .help = "Choose the configuration at random from the seed (docs/internals/swarm.md)"},
    {.name = "seed",
     .type = Type::whole,
     .works_with = swarm | like,
     .group = plan_group,
     .help = "Determines operations and faults; default: a new random seed"},
    {.name = "system",
     .form = "NAME",
     .works_with = every_source,
     .group = system_group,
     .help = "System under test (see squall list), or a service definition "
             "(docs/guides/service.md), which also replaces that of a stored plan; default: "
             "raft-node; with --bin, maelstrom, or host if the simulator finds it to be one"},
    {.name = "nodes",
     .key = "matrix.nodes",
     .type = Type::nodes,
     .range = {1, limits::nodes_max},
     .usual = "5",
     .works_with = swarm,
     .group = system_group,
     .help = "Number of nodes, or their names, such as n1,n2,n3",
     .apply = apply_nodes},
    {.name = "node-count",
     .type = Type::whole,
     .range = {1, limits::nodes_max},
     .works_with = swarm,
     .group = system_group,
     .help = "Like --nodes, but nodes are called n0, n1, ..., as in Maelstrom",
     .apply = [](auto& value, Plan& plan, auto&) { set_nodes(value.whole(), true, plan); }},
    {.name = "workload",
     .alias = "-w",
     .key = "matrix.workloads",
     .form = "NAME",
     .group = workload_group,
     .help = "Operations that clients issue (see squall list); default: depends on the system",
     .apply = apply_workload},
    {.name = "consistency-model",
     .alias = "--consistency-models",
     .key = "matrix.consistency_model",
     .form = "NAME",
     .group = workload_group,
     .help = "Consistency model of the system, if it is weaker than linearizability or strict "
             "serializability (docs/reference/transactions.md)",
     .apply =
         [](auto& value, Plan& plan, auto&) {
             plan.consistency_model = read_consistency_model(plan.workload, value.text);
         }},
    {.name = "time-limit",
     .key = "matrix.time_limit",
     .type = Type::seconds,
     .range = {1, in_seconds(limits::duration_max)},
     .group = workload_group,
     .help = "Duration of operations and faults; default: 30s, or with faults 40 election "
             "timeouts, up to 5m",
     .apply = [](auto& value, Plan& plan, auto&) { plan.time_limit = value.seconds(); }},
    {.name = "min-ok",
     .key = "matrix.min_ok",
     .type = Type::whole,
     .range = {0, limits::min_ok_max},
     .works_with = replay,
     .group = workload_group,
     .help = "Continue after --time-limit, without faults and for up to 30 s, until this many "
             "operations have succeeded",
     .apply = [](auto& value, Plan& plan, auto&) { plan.min_ok = value.whole(); }},
    {.name = "rate",
     .key = "matrix.rate",
     .type = Type::number,
     .range = {0, limits::rate_max},
     .usual = "500",
     .group = workload_group,
     .help = "Operations per second, all clients together; 0: as many as possible",
     .apply = [](auto& value, Plan& plan, auto&) { plan.rate = value.number; }},
    {.name = "write-once-rate",
     .key = "matrix.write_once_rate",
     .type = Type::number,
     .range = {0, limits::rate_max},
     .group = workload_group,
     .help = "Additional writes per second to keys that are written once and read back at the end; "
             "0: none; default on real processes: half of --rate, up to 6000 keys",
     .apply =
         [](auto& value, Plan& plan, auto&) {
             plan.audit = true;
             plan.write_once_rate = value.number;
         }},
    {.name = "concurrency",
     .key = "matrix.clients_per_node",
     .type = Type::clients,
     .range = {1, limits::concurrency_max},
     .usual = "10",
     .group = workload_group,
     .help = "Number of clients; 2n: two for each node",
     .apply = apply_concurrency},
    {.name = "keys",
     .alias = "--key-count",
     .key = "matrix.keys",
     .type = Type::whole,
     .range = {1, limits::keys_max},
     .usual = "10",
     .group = workload_group,
     .help = "Number of independent keys in use at any time",
     .apply = [](auto& value, Plan& plan, auto&) { plan.keys = value.whole(); }},
    {.name = "snapshot-interval",
     .key = "configuration.snapshot_interval",
     .type = Type::whole,
     .range = {1, limits::snapshot_interval_max},
     .usual = "200",
     .needs = {Ability::snapshots},
     .otherwise = Otherwise::warn_and_store,
     .group = system_group,
     .help = "Log entries between two snapshots of a node",
     .apply = [](auto& value, Plan& plan, auto&) { plan.snapshot_interval = value.whole(); }},
    {.name = "faults",
     .alias = "--nemesis",
     .key = "profile.faults",
     .form = "LIST",
     .usual = "all",
     .group = fault_group,
     .help = "Fault classes: all, none, or a list such as partition,kill"},
    {.name = "interval",
     .alias = "--nemesis-interval",
     .key = "profile.interval",
     .type = Type::seconds,
     .range = {in_seconds(limits::interval_min), in_seconds(limits::interval_max)},
     .group = fault_group,
     .help = "Mean time between faults; default: 3s, or between episodes 1.25 election timeouts",
     .apply = [](auto& value, Plan& plan, auto&) { plan.fault_interval = value.seconds(); }},
    {.name = "heal",
     .key = "profile.heal",
     .type = Type::choice,
     .form = "all,quorum,drawn",
     .usual = "all",
     .works_with = like,
     .group = fault_group,
     .help = "Nodes to heal at the end: all, quorum (the others stay faulty), or drawn (chosen by "
             "the seed)"},
    {.name = "bug",
     .key = "configuration.bug",
     .form = "NAME",
     .needs = {Ability::own_raft},
     .works_with = swarm,
     .group = system_group,
     .help = "Inject a bug into raft-node (see squall list)",
     .apply = apply_bug},
    {.name = "emulate",
     .type = Type::toggle,
     .needs = {Ability::simulation, Ability::own_raft},
     .works_with = swarm | like | replay,
     .group = system_group,
     .help = "Simulate the whole program raft-node with its threads, sockets and files, not only "
             "its core (docs/reference/emulator.md)"},
    {.name = "set",
     .key = "program.set",
     .type = Type::list,
     .form = "NAME=VALUE",
     .needs = {Ability::settings},
     .works_with = every_source,
     .group = system_group,
     .help = "Choose a setting of the service definition or the host"},
    {.name = "vary",
     .key = "program.vary",
     .type = Type::list,
     .form = "NAME=VALUE,VALUE",
     .needs = {Ability::stdio},
     .group = program_group,
     .help = "Environment variable of the program that the fault class settings changes at "
             "restarts; nodes begin with the first value",
     .apply = apply_vary},
    {.name = "network",
     .key = "program.network",
     .type = Type::choice,
     .form = "netns,loopback",
     .needs = {Ability::definition},
     .works_with = like | replay | shrink,
     .group = system_group,
     .help = "Network of a service's nodes: netns (network namespaces), or loopback (no network "
             "faults); default: netns where possible",
     .apply = [](auto& value, Plan& plan, auto&) { plan.loopback = value.text == "loopback"; }},
    {.name = "strict-names",
     .key = "matrix.strict_names",
     .type = Type::toggle,
     .needs = {Ability::name_rules},
     .otherwise = Otherwise::warn_and_store,
     .works_with = swarm | shrink,
     .group = fault_group,
     .help = "Power loss undoes the creation, renaming and removal of a file unless its directory "
             "was synced, as POSIX allows; default: one ordered journal, as on ext4",
     .apply = [](auto&, Plan& plan, auto&) { plan.strict_names = true; }},
    {.name = "bin",
     .form = "FILE",
     .needs = {Ability::command},
     .works_with = every_source,
     .group = program_group,
     .help = "Program that each node runs, or host that holds all simulated nodes; also replaces "
             "that of a stored plan"},
    {.name = "latency",
     .key = "program.latency_ms",
     .type = Type::milliseconds,
     .range = {0, 10'000},
     .needs = {Ability::stdio},
     .works_with = shrink,
     .group = program_group,
     .help = "Delay of messages between nodes; a plain number means milliseconds",
     .apply =
         [](auto& value, Plan& plan, auto&) {
             plan.latency = history::from_seconds(value.number / 1000);
             set_patience(plan);
         }},
    {.name = "election-timeout",
     .key = "program.election_timeout_s",
     .type = Type::seconds,
     .range = {0.05, 60},
     .needs = {Ability::program},
     .works_with = swarm | shrink,
     .group = program_group,
     .help = "The program's longest election timeout, which sets the timing of faults; default: as "
             "the system declares, else measured before runs of more than 10s, else 1s",
     .apply = [](auto& value, Plan& plan, auto&) { plan.timing = timing_for(value.seconds()); }},
    {.name = "operation-timeout",
     .key = "program.operation_timeout",
     .type = Type::seconds,
     .range = {0.01, 3600},
     .needs = {Ability::program},
     .works_with = shrink,
     .group = program_group,
     .help =
         "How long a client waits for a response; default: ten times the latency, but at least 1s",
     .apply = apply_operation_timeout},
    {.name = "init-timeout",
     .key = "program.init_timeout",
     .type = Type::seconds,
     .range = {0.01, 3600},
     .needs = {Ability::program},
     .works_with = every_source,
     .group = program_group,
     .help = "Real time that a node may take to start, or a host for one step; default: 10s",
     .apply = [](auto& value, Plan& plan, auto&) { plan.start_bound = value.seconds(); }},
    {.name = "leader-pattern",
     .key = "program.leader_pattern",
     .form = "REGEX",
     .needs = {Ability::stdio},
     .works_with = shrink,
     .group = program_group,
     .help = "Regular expression for the line that a node logs when it becomes leader, if possible "
             "with a group for the term: 'became leader.*term (\\d+)'",
     .apply = apply_leader_pattern},
    {.name = "message-mapping",
     .key = "program.message_mapping",
     .form = "FILE",
     .needs = {Ability::program},
     .works_with = every_source,
     .group = program_group,
     .help = "TOML file that maps the program's messages to Raft's, or declares its features; "
             "default: Squall guesses the mapping",
     .apply = apply_message_mapping},
    {.name = "version-command",
     .key = "program.version_command",
     .form = "COMMAND",
     .works_with = swarm | shrink,
     .group = program_group,
     .help = "Shell command that prints the program's version; default: its commit or hash",
     .apply = [](auto& value, Plan& plan, auto&) { plan.version_command = value.text; }},
    {.name = "recovery-bound",
     .key = "matrix.recovery_bound",
     .type = Type::seconds,
     .range = {1, 3600},
     .group = fault_group,
     .help = "Time within which the healed cluster must serve again, if that is more than 16 "
             "election timeouts; default: ten operation timeouts, and at least 10s",
     .apply = [](auto& value, Plan& plan, auto&) { plan.recovery_bound = value.seconds(); }},
    {.name = "availability",
     .key = "matrix.availability",
     .type = Type::share,
     .range = {0, 1},
     .needs = {Ability::command},
     .otherwise = Otherwise::warn,
     .group = program_group,
     .help = "Share of operations that must succeed: total, or a number from 0 to 1",
     .apply = [](auto& value, Plan& plan, auto&) { plan.availability = value.number; }},
    {.name = "upgrade-from",
     .key = "program.upgrade_from",
     .type = Type::command,
     .form = "COMMAND",
     .needs = {Ability::processes},
     .group = fault_group,
     .help = "Add a rolling upgrade: nodes start with this command, and are restarted one by one "
             "with the usual one. A single word replaces only the program",
     .apply = apply_upgrade},
    {.name = "rollback",
     .key = "program.rollback",
     .type = Type::choice,
     .form = "none,full,partial",
     .needs = {Ability::processes},
     .group = fault_group,
     .help = "After the upgrade, move the nodes back: full, or partial (only a minority is "
             "upgraded first)",
     .apply = apply_rollback},
    {.name = "ignore-check",
     .key = "matrix.ignore_checks",
     .type = Type::list,
     .form = "NAME",
     .works_with = every_source,
     .group = plan_group,
     .help = ignore_check_help,
     .apply = [](auto& value, Plan& plan, auto&) { add_ignored(value.text, plan.ignored_checks); }},
    {.name = "variant",
     .key = "program.variants",
     .type = Type::list,
     .form = "NAME",
     .works_with = every_source,
     .group = library_group,
     .help = "Accept this variant of Raft, such as removed_leader_commits; may be repeated",
     .apply = apply_variant},
    {.name = "limit",
     .key = "program.limits",
     .type = Type::list,
     .form = "NAME",
     .works_with = swarm,
     .group = library_group,
     .help = "Declare log_in_memory, minority_restarts or recovers_within=TIME; may be repeated",
     .apply = apply_limit},
    {.name = "model-program",
     .key = "matrix.model_program",
     .type = Type::command,
     .form = "COMMAND",
     .works_with = every_source,
     .group = workload_group,
     .help = "Check the history against your own model (docs/reference/model-programs.md)",
     .apply = apply_model_program},
    {.name = "value-bytes",
     .key = "matrix.value_bytes",
     .type = Type::whole,
     .range = {0, limits::value_bytes_max},
     .works_with = swarm,
     .group = workload_group,
     .help = "Send a quarter of the values of register workloads as strings of up to this size",
     .apply = apply_value_bytes},
    {.name = "library",
     .alias = "--source",
     .key = "program.library",
     .form = "DIRECTORY",
     .needs = {Ability::program},
     .works_with = every_source,
     .group = library_group,
     .help = "Checkout of the library that a shipped system, such as etcd-raft, is built with; for "
             "mit-lab, your solution"},
    {.name = "library-version",
     .key = "program.library_version",
     .form = "VERSION",
     .needs = {Ability::program},
     .works_with = every_source,
     .group = library_group,
     .help = "Release of that library, or debian for Debian's package; default: that of a stored "
             "plan, else the pinned release"},
    {.name = "like",
     .form = "FILE",
     .works_with = like,
     .group = plan_group,
     .help = "Take the configuration from this plan.json, and generate new operations and faults "
             "from --seed"},
    {.name = "plan",
     .form = "FILE",
     .works_with = replay,
     .group = plan_group,
     .help = "Run this plan.json or realised.json, or the plan of this report.html, instead of "
             "generating one"},
    {.name = "arguments",
     .type = Type::list,
     .needs = {Ability::command},
     .works_with = every_source,
     .group = program_group,
     .help = "After --: arguments for the program given with --bin"},
});

}  // namespace

std::span<const Option> options() {
    return option_table;
}

const Option& option_named(std::string_view name) {
    const auto* const found = std::ranges::find(option_table, name, &Option::name);
    if (found == option_table.end()) {
        throw std::logic_error(fmt::format("there is no option {}", name));
    }
    return *found;
}

std::string workload_named(const std::string& name) {
    return name == "txn-list-append"   ? "list-append"
           : name == "txn-rw-register" ? "rw-register"
                                       : name;
}

}  // namespace squall::harness::request
