#include "harness/search/chained_plan.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/run/plan/crash_points.hpp"
#include "harness/run/plan/draws.hpp"
#include "harness/search/bursts.hpp"
#include "harness/search/short_plan.hpp"
#include "history/assert.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::search {
namespace {

using nemesis::PlannedFault;

/// Faults with times that count from the start of the round.
struct Round {
    std::vector<PlannedFault> faults;
    Duration length{};
};

/// Each fault outlasts an election, so that another node takes over. Only a power loss of all
/// nodes shows data that no node has synced.
Round opening_round(const Plan& plan, std::vector<std::string> classes) {
    Draws draws(plan.seed, "search/opening");
    const Duration timeout = plan.timing.election_max;
    Round round;
    while (!classes.empty()) {
        const std::string name = round.faults.empty() ? classes.front() : draws.one_of(classes);
        std::erase(classes, name);
        round.faults.push_back(
            {.name = name,
             .shape = name == "power" ? "all" : "leader",
             .at = round.length + draws.share(timeout, 55, 100),
             .duration = name == "power" ? timeout / 10 : draws.share(timeout, 120, 200),
             .draw = draws.bits()});
        round.length = round.faults.back().at + round.faults.back().duration;
    }
    return round;
}

/// Only a restart of all nodes shows what their snapshots and logs lack, since any node that runs
/// on can repair the others. The opening comes before the first snapshot.
Round restart_round(const Plan& plan, const Scope& scope, Draws& draws) {
    const Duration timeout = plan.timing.election_max;
    const bool power = scope.allows("power") && (!scope.allows("kill") || draws.percent(75));
    if (!power && !scope.allows("kill")) {
        return {};
    }
    return {{{.name = power ? "power" : "kill",
              .shape = "all",
              .at = timeout / 10,
              .duration = timeout / 10,
              .draw = draws.bits()}},
            timeout / 5};
}

bool shapes_first_start(const PlannedFault& fault) {
    return interrupts_first_start(fault) || fault.shape == "bootstrap";
}

/// Only ramps show a read that outdated responses have confirmed, but each takes several election
/// timeouts.
bool has_time_for_ramps(const Plan& plan, const Scope& scope) {
    return scope.allows("ramp") && plan.timing.election_max <= std::chrono::seconds(2);
}

/// Returns the faults of another short plan for the cluster of `plan`.
Round further_round(Plan plan, std::uint64_t seed, Scope scope, bool only_ramps) {
    scope.fix = [nodes = plan.nodes](Plan& drawn) { drawn.nodes = nodes; };
    plan.seed = seed;
    Draws draws(seed, "search/round");
    scope.only_ramps = only_ramps || (has_time_for_ramps(plan, scope) && draws.percent(40));
    const bool loaded = !scope.only_ramps && draws.percent(40);
    plan = family_plan(loaded ? Method::loaded : Method::short_plan, std::move(plan), scope);
    // A restore loses acknowledged data of the earlier rounds by design.
    std::erase_if(plan.faults, [](const PlannedFault& fault) {
        return shapes_first_start(fault) || nemesis::uses_backups(fault.name);
    });
    return {std::move(plan.faults), plan.time_limit};
}

/// The rest before a round is longer than Plan::episode_gap, so the round waits for a recovery.
void append_round(Round round, Plan& plan) {
    const Time begin =
        plan.time_limit + (plan.faults.empty() ? Duration{} : plan.episode_gap * 11 / 10);
    for (PlannedFault& fault : round.faults) {
        fault.id = next_fault_id(plan);
        fault.at += begin;
        plan.faults.push_back(std::move(fault));
    }
    plan.time_limit = round.faults.empty() ? plan.time_limit + round.length : begin + round.length;
}

/// Many clusters share the machine. Some get a heavier load, because batches and queues form only
/// then.
void size_load(const Capacity& capacity, bool is_heavy, Plan& plan) {
    if (capacity.rate == 0) {
        return;
    }
    const double light = std::clamp(capacity.rate / 40, std::min(20.0, capacity.rate / 2), 60.0);
    const double heavy = std::clamp(capacity.rate / 8, light, 200.0);
    plan.rate = std::ceil(is_heavy ? heavy : light);
    plan.concurrency = std::max(plan.concurrency, 2 * plan.nodes);
}

}  // namespace

double Capacity::cpu_share_at(double load) const {
    // A lighter load is batched less, and even an idle cluster costs something.
    return rate == 0 ? 0 : 0.02 + 2 * cpu_share * load / rate;
}

Plan chain_plans(Plan plan, const Chain& chain, const Scope& scope) {
    SQUALL_ASSERT(scope.real_time && plan.idle_from == Time{});
    const Duration timeout = plan.timing.election_max;
    const bool starts_specially = std::ranges::any_of(plan.faults, shapes_first_start);
    const bool only_ramps = chain.ramps && has_time_for_ramps(plan, scope);
    Round first{std::exchange(plan.faults, {}), std::exchange(plan.time_limit, {})};
    if (only_ramps && !starts_specially) {
        first = further_round(plan, plan.seed, scope, true);
    }
    Round second = opening_round(plan, chain.opening);
    if (!starts_specially) {
        std::swap(first, second);
    }
    plan.faults_wait = plan.waits_for_one_write = true;
    plan.episode_gap = timeout / 2;
    append_round(std::move(first), plan);
    append_round(std::move(second), plan);
    const Duration wanted = std::min(10 * (chain.capacity.start + 2 * timeout), chain.length_max);
    for (Draws draws(plan.seed, "search/rounds"); plan.time_limit < wanted;) {
        append_round(only_ramps ? Round() : restart_round(plan, scope, draws), plan);
        append_round(further_round(plan, draws.bits(), scope, only_ramps), plan);
        plan.time_limit = std::min(plan.time_limit, wanted);
    }
    if (chain.length_max > Duration{}) {
        constexpr int timeouts_min = 8;
        plan.time_limit =
            std::min(plan.time_limit, std::max(chain.length_max, timeouts_min * timeout));
    }
    size_load(chain.capacity, chain.heavy && !only_ramps, plan);
    if (std::ranges::count(plan.faults, "ramp", &PlannedFault::name) > 0) {
        // Other clients leave a slow leader, so nobody would read from it.
        plan.pinned_clients = std::max(plan.pinned_clients, plan.nodes);
        plan.concurrency = std::max(plan.concurrency, plan.pinned_clients + plan.nodes);
    }
    plan.old_keys_percent = 5;
    scope.fix(plan);
    tidy_faults(plan);
    plan.ordered_journal = plan.power_during_sync = has_disk_faults(plan);
    // One node that keeps its unsynced data by chance restores it on the others.
    plan.total_power_loss = has_disk_faults(plan);
    return plan;
}

}  // namespace squall::harness::search
