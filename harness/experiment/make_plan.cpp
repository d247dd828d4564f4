#include "harness/experiment/make_plan.hpp"

#include <algorithm>
#include <cmath>
#include <random>
#include <sstream>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "harness/experiment/described.hpp"
#include "harness/experiment/host_options.hpp"
#include "harness/experiment/plan_check.hpp"
#include "harness/experiment/read_files.hpp"
#include "harness/experiment/replace_program.hpp"
#include "harness/experiment/service.hpp"
#include "harness/failure.hpp"
#include "harness/plan/limits.hpp"
#include "harness/plan/swarm.hpp"
#include "harness/process/node/mounted_disk.hpp"
#include "harness/process/run_processes.hpp"
#include "harness/remark.hpp"
#include "harness/shell_word.hpp"
#include "harness/systems/system.hpp"
#include "history/random.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::experiment {
namespace {

/// Throws UsageError unless least <= value <= most; not a number is neither.
template <typename Number>
void require_range(const char* flag, Number value, Number least, Number most, const char* unit) {
    if (!(value >= least && value <= most)) {
        throw UsageError(fmt::format(
            "{}: {} is not in the range from {} to {}{}", flag, value, least, most, unit));
    }
}

void require_tier(const PlanSource& source, Tier tier, const std::string& system) {
    if (system == host_system && tier != Tier::simulation) {
        source.fail("system", "system", "a host runs only in the simulator; use squall sim");
    }
    if (system != host_system && tier == Tier::simulation &&
        systems::find_system(system)->over_sockets() == nullptr) {
        source.fail("system",
                    "system",
                    fmt::format("{} runs your own program, which cannot be simulated; use squall "
                                "run, or a host with squall sim --bin (docs/guides/simulate.md)",
                                system));
    }
}

bool heals_quorum_only(const PlanOptions& options, const Plan& plan) {
    if (plan.loopback) {
        if (options.heal == "quorum") {
            remark("squall: all nodes are healed, because loopback links cannot stay broken\n");
        }
        return false;
    }
    const bool possible = !plan.hosted() || plan.host_survives("heal-quorum");
    return options.heal == "quorum" ||
           (options.heal == "drawn" && possible && !plan.fault_classes.empty() &&
            draw_heal_quorum_only(plan.seed));
}

void choose_audit(const PlanOptions& options, Plan& plan) {
    plan.audit = options.tier == Tier::processes || options.write_once_rate.has_value();
    plan.write_once_rate =
        plan.audit ? options.write_once_rate.value_or(usual_write_once_rate(plan)) : 0;
}

void choose_duration(const PlanOptions& options, Plan& plan) {
    if (!options.has("--time-limit") && options.time_limit_s == PlanOptions().time_limit_s) {
        plan.time_limit = usual_time_limit(plan);
    }
    choose_audit(options, plan);
}

void draw_from_seed(const PlanOptions& options, Plan& plan) {
    if (std::ranges::count(plan.fault_classes, nemesis::upgrade_fault) == 0) {
        plan.upgrade_from.clear();
        plan.rollback = nemesis::Rollback::none;
    }
    plan.only_offered = !plan.service.empty();
    plan.fallback_keys = !plan.service.empty();
    plan.heal_quorum_only = heals_quorum_only(options, plan);
    materialise_faults(plan, options.tier);
    // This shape of the class member cuts the leader's links.
    std::erase_if(plan.faults, [&plan](const nemesis::PlannedFault& fault) {
        return plan.loopback && fault.name == "member" && fault.shape == "unheard";
    });
    plan.retry_faults = !plan.fault_classes.empty();
    plan.faults_wait = plan.retry_faults && options.tier == Tier::processes;
    plan.followers_serve = systems::find_system(plan.system)->over_sockets() != nullptr &&
                           changes_members(plan) && draw_followers_serve(plan.seed);
    plan.snapshot_time =
        plan.program.empty() && plan.service.empty() ? usual_snapshot_time(plan) : Duration{};
    plan.repeated_values = draw_repeated_values(plan);
}

void choose_network(const std::string& network, Plan& plan) {
    if (!network.empty()) {
        plan.loopback = network == "loopback";
    } else if (!plan.loopback) {
        const std::string& obstacle = process::obstacle_to_node_networks();
        if (!obstacle.empty() && has_link_faults(plan)) {
            throw MissingCapability("the plan's link faults need network namespaces: " + obstacle);
        }
        plan.loopback = !obstacle.empty();
        if (plan.loopback) {
            remark("squall: the nodes share the loopback network: {}\n", obstacle);
        }
    }
    require_links(PlanSource(), plan);
}

Plan stored_plan(const PlanOptions& options, const std::string& file) {
    Plan plan = read_plan(file);
    if (plan.hosted()) {
        require_tier(PlanSource(file), options.tier, plan.system);
    }
    check_plan(PlanSource(file), plan, options.tier);
    require_tier(PlanSource(file), options.tier, plan.system);
    PlanOptions environment;
    environment.network = options.network;
    if (options.tier == Tier::simulation) {
        environment.program = options.program;
        environment.service_settings = options.service_settings;
    }
    const NodeTiming timing = plan.timing;
    if (options.like_file.empty() || options.tier == Tier::simulation) {
        replace_program(options, plan);
    }
    apply_system_options(environment, plan);
    plan.timing = timing;
    plan.min_ok = options.min_ok.value_or(plan.min_ok);
    return plan;
}

Plan make_plan_like(const PlanOptions& options, std::uint64_t fallback_seed) {
    Plan plan = stored_plan(options, options.like_file);
    const PlanSource source(options.like_file);
    if (plan.operations || !plan.deleted_operations.empty()) {
        source.fail("like",
                    "operations",
                    "this plan lists its operations, so new ones cannot be generated from a seed; "
                    "use --plan");
    }
    if (plan.swarm) {
        source.fail("like",
                    "swarm",
                    "the whole plan was generated from its seed; use --swarm with another --seed");
    }
    plan.seed = options.seed.value_or(fallback_seed);
    leave_out_clocks_out_of_reach(plan);
    if (!plan.audit) {
        choose_audit(options, plan);
    }
    draw_from_seed(options, plan);
    return plan;
}

}  // namespace

PlanOptions completed(PlanOptions options) {
    if (options.system.empty()) {
        options.system = options.program.program.empty()    ? usual_system
                         : options.tier == Tier::simulation ? host_system
                                                            : "maelstrom";
    }
    options.nodes = options.node_count.value_or(options.nodes);
    resolve_shipped_host(options.system, options.program);
    if (options.system == host_system && !options.host) {
        require_tier(PlanSource(), options.tier, options.system);
        options.host = ask_host(options.program);
    }
    if (systems::find_system(options.system) == nullptr) {
        if (auto file = find_description(options.system)) {
            options.system = "service";
            options.service_file = std::move(*file);
        }
    }
    return options;
}

std::string workload_named(const std::string& name) {
    return name == "txn-list-append"   ? "list-append"
           : name == "txn-rw-register" ? "rw-register"
                                       : name;
}

bool PlanOptions::has(std::string_view flag) const {
    return std::ranges::any_of(given, [flag](const auto& each) { return each.first == flag; });
}

std::string PlanOptions::given_words() const {
    std::string words;
    for (const auto& [flag, value] : given) {
        words += fmt::format(" {} {}", flag, as_shell_word(value));
    }
    return words;
}

void check_ranges(const PlanOptions& options) {
    constexpr std::uint32_t one = 1;
    require_range("--nodes", options.nodes, one, limits::nodes_max, "");
    require_range("--time-limit",
                  options.time_limit_s,
                  1.0,
                  history::to_seconds(limits::duration_max),
                  " seconds");
    require_range("--interval",
                  options.interval_s,
                  history::to_seconds(limits::interval_min),
                  history::to_seconds(limits::interval_max),
                  " seconds");
    require_range("--rate", options.rate, 0.0, limits::rate_max, " (0: as many as possible)");
    require_range("--write-once-rate",
                  options.write_once_rate.value_or(0),
                  0.0,
                  limits::rate_max,
                  " (0: no write-once keys)");
    require_range("--concurrency",
                  read_concurrency(options.concurrency, options.nodes),
                  one,
                  limits::concurrency_max,
                  "");
    require_range("--keys", options.keys, one, limits::keys_max, "");
    require_range("--snapshot-interval",
                  options.snapshot_interval,
                  std::uint64_t{1},
                  limits::snapshot_interval_max,
                  "");
    const double operations = options.rate * options.time_limit_s;
    if (operations > limits::operations_max) {
        throw UsageError(
            fmt::format("--rate: {} per second for --time-limit {} s gives {:.0f} operations, but "
                        "the limit is {:.0f}; lower one of them",
                        options.rate,
                        options.time_limit_s,
                        operations,
                        limits::operations_max));
    }
}

void apply_system_options(const PlanOptions& options, Plan& plan) {
    const PlanSource flags;
    if (plan.system == "service") {
        if (plan.service.empty() && options.service_file.empty()) {
            flags.fail(
                "system",
                "system",
                "service needs a service definition; name its file, such as ./my-service.toml");
        }
        const std::string file = plan.service.empty() ? options.service_file : plan.service_file;
        if (plan.service.empty()) {
            apply_description(file, options.service_settings, plan);
        } else if (!options.service_settings.empty()) {
            reapply_description(file, options.service_settings, plan);
        }
        apply_service_options(options.program, file, plan);
        choose_network(options.network, plan);
    } else if (plan.hosted()) {
        apply_host_options(options, plan);
    } else if (!options.service_settings.empty() || !options.network.empty()) {
        throw UsageError(fmt::format("{} needs a service definition (--system FILE.toml)",
                                     options.service_settings.empty() ? "--network" : "--set"));
    } else {
        apply_program_options(options.program, require_system(flags, plan.system), plan);
    }
    apply_upgrade(options.upgrade_from, options.rollback, plan);
    if (!options.program.version_command.empty()) {
        plan.version_command = options.program.version_command;
    }
}

Plan plan_of_system(const PlanOptions& typed) {
    const PlanOptions options = completed(typed);
    const PlanSource flags;
    const systems::System& system = require_system(flags, options.system);
    Plan plan;
    plan.system = options.system;
    plan.workload = options.workload.empty() ? std::string(system.workloads().front())
                                             : workload_named(options.workload);
    require_workload(flags, system, plan.workload);
    apply_system_options(options, plan);
    if (!plan.service.empty() && options.workload.empty()) {
        plan.workload = usual_workload(plan);
    }
    return plan;
}

void apply_client_options(const PlanOptions& options, Plan& plan) {
    if (!options.consistency_model.empty()) {
        plan.consistency_model =
            read_consistency_model(PlanSource(), plan.workload, options.consistency_model);
    }
    if (options.has("--concurrency")) {
        plan.concurrency = read_concurrency(options.concurrency, plan.nodes);
    }
    plan.rate = options.has("--rate") ? options.rate : plan.rate;
    plan.min_ok = options.min_ok.value_or(plan.min_ok);
    if (options.write_once_rate) {
        plan.audit = true;
        plan.write_once_rate = *options.write_once_rate;
    }
    plan.strict_names = plan.strict_names || options.strict_names;
    plan.keys = options.has("--keys") ? options.keys : plan.keys;
    if (options.has("--snapshot-interval")) {
        plan.snapshot_interval = options.snapshot_interval;
    }
    if (!plan.program.empty()) {
        plan.nodes_from_zero = options.node_count.has_value() && !plan.hosted();
        // One client for each node, but half of the clients at most: the others find the leader.
        plan.pinned_clients = std::min(plan.nodes, plan.concurrency / 2);
        if (plan.availability > 0) {
            // A retry on another node would hide a refusal, which Maelstrom counts.
            plan.pinned_clients = plan.concurrency;
        }
        plan.leader_by_writes = plan.leader_pattern.empty();
    }
}

Plan make_plan(const PlanOptions& typed, std::uint64_t fallback_seed) {
    const PlanOptions options = completed(typed);
    if (!options.like_file.empty()) {
        return make_plan_like(options, fallback_seed);
    }
    if (!options.plan_file.empty()) {
        PlanOptions replay = options;
        replay.system = typed.system;  // The plan decides, so the default does not apply.
        return stored_plan(replay, options.plan_file);
    }
    if (options.swarm) {
        require_bug(PlanSource(), require_system(PlanSource(), options.system), options.bug);
        if (options.host) {
            return hosted_swarm_plan(options, options.seed.value_or(fallback_seed));
        }
        // The swarm has no use for the flags of other systems, and must not ignore them.
        require_tier(PlanSource(), options.tier, options.system);
        static_cast<void>(plan_of_system(options));
        Plan plan = swarm_plan(options.seed.value_or(fallback_seed),
                               {.real_time = options.tier == Tier::processes});
        plan.bug = options.bug;
        return plan;
    }
    check_ranges(options);
    const PlanSource flags;
    const systems::System& system = require_system(flags, options.system);
    require_tier(flags, options.tier, options.system);
    require_bug(flags, system, options.bug);
    Plan plan = plan_of_system(options);
    plan.seed = options.seed.value_or(fallback_seed);
    plan.nodes = options.nodes;
    plan.concurrency = read_concurrency(options.concurrency, options.nodes);
    plan.rate = options.rate;
    plan.keys = options.keys;
    plan.time_limit = history::from_seconds(options.time_limit_s);
    plan.fault_interval = history::from_seconds(options.interval_s);
    plan.snapshot_interval = options.snapshot_interval;
    apply_client_options(options, plan);
    plan.bug = options.bug;
    require_described(flags, plan);
    plan.fault_classes = read_fault_classes(flags, options.faults, plan, options.tier);
    if ((!options.upgrade_from.empty() || !options.rollback.empty()) &&
        std::ranges::count(plan.fault_classes, nemesis::upgrade_fault) == 0) {
        plan.fault_classes.emplace_back(nemesis::upgrade_fault);
    }
    // No class has that in its name.
    if (options.faults.find("all") != std::string::npos) {
        leave_out_clocks_out_of_reach(plan);
        leave_out_links_out_of_reach(plan);
        if (options.tier == Tier::processes && system.over_sockets() != nullptr &&
            !process::obstacle_to_fuse().empty()) {
            remark("squall: the default faults exclude power and disk, which need FUSE: {}\n",
                   process::obstacle_to_fuse());
        }
    }
    require_links(flags, plan);
    choose_duration(options, plan);
    draw_from_seed(options, plan);
    if (plan.strict_names && !has_disk_faults(plan)) {
        throw UsageError("--strict-names: this run has no power loss; add power to --faults");
    }
    require_disks(flags, plan, options.tier);
    return plan;
}

Plan plan_with_seed(const PlanOptions& options, Plan like, std::uint64_t seed) {
    like.seed = seed;
    draw_from_seed(options, like);
    return like;
}

Plan varied_plan(const PlanOptions& options, Plan like, std::uint64_t seed) {
    const history::Stream stream(seed, "varied");
    std::uint64_t purpose = 0;
    const auto vary = [&](const char* flag, auto& field, std::initializer_list<double> values) {
        const double drawn = values.begin()[stream.below(values.size(), purpose++, 0)];
        if (!options.has(flag)) {
            field = static_cast<std::remove_reference_t<decltype(field)>>(drawn);
        }
    };
    if (!options.node_count) {
        vary("--nodes", like.nodes, {3, 3, 3, 5});
    }
    const double nodes = like.nodes;
    vary("--concurrency", like.concurrency, {nodes + 1, 2 * nodes, 3 * nodes});
    vary("--keys", like.keys, {1, 2, 5, 10});
    vary("--rate", like.rate, {50, 100, 100, 200});
    const double timeout = history::to_seconds(like.timing.election_max);
    double interval = options.interval_s;
    vary("--interval", interval, {timeout, 2 * timeout, 3 * timeout});
    like.fault_interval = history::from_seconds(interval);
    double length = options.time_limit_s;
    const double shortest = std::max(6.0, 6 * timeout);
    vary("--time-limit", length, {shortest, shortest, 1.5 * shortest});
    like.time_limit = history::from_seconds(length);
    if (options.faults == PlanOptions().faults) {
        // All classes at once would leave a short run no time in which it serves.
        std::vector<std::string> left = std::exchange(like.fault_classes, {});
        std::size_t count = 0;
        vary("", count, {0, 1, 1, 1, 1, 2, 2, 2});
        while (like.fault_classes.size() < count && !left.empty()) {
            std::swap(left[stream.below(left.size(), purpose++, 0)], left.back());
            like.fault_classes.push_back(std::move(left.back()));
            left.pop_back();
        }
    }
    apply_client_options(options, like);
    choose_audit(options, like);
    return plan_with_seed(options, std::move(like), seed);
}

void apply_election_timeout(const PlanOptions& options, Duration timeout, Plan& plan) {
    plan.timing = timing_for(timeout);
    choose_duration(options, plan);
    materialise_faults(plan, options.tier);
}

std::uint64_t fresh_seed() {
    // Short enough to be typed again.
    return std::random_device{}();
}

}  // namespace squall::harness::experiment
