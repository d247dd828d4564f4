#include "harness/run/plan/plan.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "harness/run/plan/limits.hpp"
#include "harness/support/failure.hpp"
#include "history/random.hpp"
#include "nemesis/episodes.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/mistake.hpp"
#include "nemesis/restart.hpp"
#include "nemesis/topology.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

void set_patience(Plan& plan, std::optional<Duration> timeout) {
    constexpr int round_trips = 10;
    constexpr int requests = 10;
    const Plan usual;
    plan.operation_timeout =
        timeout.value_or(std::max(round_trips * plan.latency, usual.operation_timeout));
    plan.recovery_bound = std::max({requests * plan.operation_timeout,
                                    usual.recovery_bound,
                                    plan.declared_limits.recovers_within});
}

void declare_limits(Plan& plan, const DeclaredLimits& limits) {
    DeclaredLimits& all = plan.declared_limits;
    all.log_in_memory = all.log_in_memory || limits.log_in_memory;
    all.minority_restarts = all.minority_restarts || limits.minority_restarts;
    all.recovers_within = std::max(all.recovers_within, limits.recovers_within);
    all.nodes_min = std::max(all.nodes_min, limits.nodes_min);
    plan.recovery_bound = std::max(plan.recovery_bound, all.recovers_within);
    // Empty data directories are then no sign that kills were unforeseen.
    plan.kills_need_data = plan.kills_need_data && !all.minority_restarts;
}

namespace {

/// A ramp delays messages by up to eight election timeouts. They still arrive when it is over, and
/// hold up those behind them. Connections that were given up meanwhile are opened again after that.
Duration time_to_get_over_faults(const Plan& plan) {
    constexpr int latest_message = 8;
    return 2 * latest_message * plan.timing.election_max;
}

/// A retry can inject a class of which the plan lists no fault.
bool retries_class(const Plan& plan, const char* name) {
    return plan.retry_faults && std::ranges::count(plan.fault_classes, name) > 0;
}

bool has_disk_rules(const Plan& plan) {
    return retries_class(plan, "disk") || retries_class(plan, "corrupt") ||
           std::ranges::any_of(plan.faults, [](const auto& fault) { return needs_fuse(fault); });
}

/// An upgrade spans the whole run, so it takes no part in episodes.
void add_upgrade(nemesis::ScheduleParameters parameters, Plan& plan) {
    parameters.rollback = plan.rollback;
    parameters.first_id = plan.faults.size() + 1;
    const auto steps = nemesis::find_fault_class(nemesis::upgrade_fault)->schedule(parameters);
    plan.faults.insert(plan.faults.end(), steps.begin(), steps.end());
    std::ranges::stable_sort(plan.faults, {}, &nemesis::PlannedFault::at);
}

}  // namespace

void observe_fully(Plan& plan) {
    // The final reads wait for open operations, and must begin within half of the recovery bound.
    plan.late_bound = std::min(4 * std::max(plan.timing.election_max, plan.operation_timeout),
                               plan.recovery_bound * 2 / 5);
    plan.full_recovery = true;
}

bool Plan::host_survives(std::string_view fault) const {
    return std::ranges::count(declared_faults(), fault) > 0;
}

const std::vector<std::string>& Plan::declared_faults() const {
    static const std::vector<std::string> of_emulator{"stall", "stall:threads"};
    return host_faults.empty() && has(Ability::emulation) ? of_emulator : host_faults;
}

bool survives(const Plan& plan, std::string_view fault) {
    return !plan.has(Ability::declarations) || plan.host_survives(fault);
}

nemesis::FaultId next_fault_id(const Plan& plan) {
    const auto last = std::ranges::max_element(plan.faults, {}, &nemesis::PlannedFault::id);
    return last == plan.faults.end() ? 1 : last->id + 1;
}

std::vector<NodeId> every_node(const Plan& plan) {
    std::vector<NodeId> all(plan.nodes);
    std::iota(all.begin(), all.end(), NodeId{1});
    return all;
}

const std::string& node_program(const Plan& plan, const std::string& node_binary) {
    return plan.program.empty() ? node_binary : plan.program.front();
}

NamedFaultClasses::NamedFaultClasses(const Plan& plan, const std::vector<std::string>& names)
    : own_(plan.user_faults.begin(), plan.user_faults.end()) {
    for (const std::string& name : names) {
        const auto own = std::ranges::find(own_, name, &nemesis::UserFault::name);
        const nemesis::FaultClass* found =
            own != own_.end() ? &*own : nemesis::find_fault_class(name);
        if (found == nullptr || found->name() != name) {
            throw Failure("unknown fault class '" + name + "'");
        }
        all_.push_back(found);
    }
}

void materialise_faults(Plan& plan, Tier tier, FaultLayout layout) {
    std::vector<std::string> names = plan.fault_classes;
    const bool upgrades = std::erase(names, nemesis::upgrade_fault) > 0;
    const NamedFaultClasses named(plan, names);
    const std::vector<const nemesis::FaultClass*>& classes = named.all();
    nemesis::ScheduleParameters parameters;
    parameters.seed = plan.seed;
    parameters.nodes = plan.nodes;
    parameters.length = plan.time_limit;
    parameters.interval = plan.fault_interval;
    parameters.election_timeout = plan.timing.election_max;
    parameters.duplicates = plan.has(Ability::duplicates) || plan.host_survives("duplicate");
    parameters.rot = tier == Tier::simulation && survives(plan, "bit-flip");
    parameters.reboot_after_errors = tier == Tier::processes;
    plan.recovery_bound = std::max(plan.recovery_bound, time_to_get_over_faults(plan));
    // Earlier releases do not survive them.
    parameters.mistakes = plan.has(Ability::own_raft) && !upgrades && !plan.has(Ability::emulation);
    // Any declaration changes how ramps are drawn, so the emulator's count only where needed.
    const bool stalls = std::ranges::count(names, "stall") > 0;
    parameters.declared = stalls ? plan.declared_faults() : plan.host_faults;
    parameters.wide = layout != FaultLayout::narrow;
    const bool episodes = layout == FaultLayout::episodes;
    plan.episode_gap = episodes ? nemesis::episode_gap(plan.timing.election_max) : Duration{};
    plan.faults = episodes ? nemesis::make_episodes(classes, parameters)
                           : nemesis::make_schedule(classes, parameters);
    if (upgrades) {
        add_upgrade(parameters, plan);
    }
    plan.power_during_sync = tier == Tier::processes && has_disk_faults(plan);
    plan.ordered_journal =
        (tier == Tier::processes || plan.has(Ability::name_rules)) && has_disk_faults(plan);
}

bool has_disk_faults(const Plan& plan) {
    const auto cuts_power = [](const nemesis::PlannedFault& fault) {
        return fault.action ? std::holds_alternative<nemesis::PowerFault>(*fault.action)
                            : fault.name == "power";
    };
    return std::ranges::any_of(plan.faults, cuts_power) || retries_class(plan, "power") ||
           has_disk_rules(plan);
}

bool needs_fuse(const nemesis::PlannedFault& fault) {
    if (!fault.action) {
        return fault.name == "disk" || fault.name == "corrupt";
    }
    const auto* power = std::get_if<nemesis::PowerFault>(&*fault.action);
    return std::holds_alternative<nemesis::DiskFault>(*fault.action) ||
           (power != nullptr && power->corrupts());
}

bool needs_fuse(const Plan& plan) {
    return has_disk_rules(plan) || (plan.strict_names && has_disk_faults(plan));
}

bool changes_members(const Plan& plan) {
    return std::ranges::any_of(plan.faults, [](const nemesis::PlannedFault& fault) {
        if (fault.action) {
            return std::holds_alternative<nemesis::MemberFault>(*fault.action);
        }
        const nemesis::FaultClass* known = nemesis::find_fault_class(fault.name);
        return known != nullptr && known->needs().changes_members();
    });
}

bool has_mistakes(const Plan& plan) {
    return std::ranges::any_of(plan.faults, [](const nemesis::PlannedFault& fault) {
        return nemesis::mistake_of(fault) != nemesis::Mistake::none;
    });
}

std::vector<NodeId> founders_of(const Plan& plan) {
    std::vector<NodeId> founders = every_node(plan);
    for (const nemesis::PlannedFault& fault : plan.faults) {
        const auto* member =
            fault.action ? std::get_if<nemesis::MemberFault>(&*fault.action) : nullptr;
        if (member != nullptr && member->way == nemesis::MemberWay::joining && fault.at == Time{}) {
            const std::vector<NodeId> rest = nemesis::others(founders, member->nodes);
            founders = rest.empty() ? founders : rest;
        }
    }
    return founders;
}

Duration usual_snapshot_time(const Plan& plan) {
    if (plan.rate == 0) {
        return {};
    }
    const double between_snapshots = static_cast<double>(plan.snapshot_interval) / plan.rate;
    return history::from_seconds(
        std::min({between_snapshots, history::to_seconds(plan.timing.election_max), 1.0}));
}

Duration usual_time_limit(const Plan& plan) {
    constexpr double election_timeouts = 40;
    constexpr double longest = 300;  // seconds
    const Duration shortest = Plan().time_limit;
    if (plan.fault_classes.empty()) {
        return shortest;
    }
    const double seconds =
        std::min({election_timeouts * history::to_seconds(plan.timing.election_max),
                  longest,
                  limits::operations_max / std::max(plan.rate, 1.0)});
    return std::max(shortest, history::from_seconds(std::floor(seconds)));
}

double usual_write_once_rate(const Plan& plan) {
    if (!plan.model_program.empty()) {
        return 0;  // The model need not promise that a write can be read back.
    }
    constexpr double lowest = 5;
    constexpr double keys_max = 6000;
    const double rate = plan.rate > 0 ? plan.rate : Plan().rate;
    return std::min(std::max(rate / 2, lowest), keys_max / history::to_seconds(plan.time_limit));
}

bool needs_members(const Plan& plan) {
    return changes_members(plan) || plan.followers_serve || plan.lease != Duration{};
}

bool asks_for_newer_operations(const Plan& plan) {
    const workloads::Workload* workload = workloads::find_workload(plan.workload);
    return workload != nullptr && workload->needs_newest_level();
}

bool needs_newest_level(const Plan& plan) {
    return needs_members(plan) || asks_for_newer_operations(plan);
}

Plan with_single_operations(Plan plan) {
    if (asks_for_newer_operations(plan)) {
        plan.workload = "register";
        plan.consistency_model.clear();  // It was one for transactions.
        plan.model_program.clear();
        plan.operations.reset();
    }
    return plan;
}

bool draw_followers_serve(std::uint64_t seed) {
    return history::Stream(seed, "follower-reads").below(2, 0, 0) == 0;
}

bool draw_heal_quorum_only(std::uint64_t seed) {
    return history::Stream(seed, "heal").below(3, 0, 0) == 0;
}

std::uint32_t draw_repeated_values(const Plan& plan) {
    constexpr std::uint32_t share = 5;  // percent
    const workloads::Workload* workload = workloads::find_workload(plan.workload);
    const bool drawn = history::Stream(plan.seed, "repeated-values").below(3, 0, 0) == 0;
    return drawn && plan.consistency_model.empty() && workload != nullptr &&
                   workload->repeats_values()
               ? share
               : 0;
}

}  // namespace squall::harness
