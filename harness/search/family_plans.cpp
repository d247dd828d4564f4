#include "harness/search/family_plans.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>

#include <fmt/format.h>

#include "harness/run/plan/swarm.hpp"
#include "harness/search/bursts.hpp"
#include "history/assert.hpp"
#include "nemesis/host_faults.hpp"
#include "nemesis/topology.hpp"

namespace squall::harness::search {
namespace {

using nemesis::PlannedFault;

void append(PlannedFault fault, Plan& plan) {
    fault.id = next_fault_id(plan);
    plan.faults.push_back(std::move(fault));
}

NodeId any_node(Draws& draws, const Plan& plan) {
    return static_cast<NodeId>(draws.between(1, plan.nodes));
}

double rate_of(std::uint64_t operations_per_timeout, const Plan& plan) {
    return std::ceil(static_cast<double>(operations_per_timeout) /
                     history::to_seconds(plan.timing.election_max));
}

/// Returns the classes that can take a node out of the cluster for a while.
std::vector<Feature> outages_among(const FeatureSet& possible) {
    using enum Feature;
    std::vector kinds{partition, partition, partition, kill, pause};
    std::erase_if(kinds, [&](Feature kind) { return !possible.has(kind); });
    return kinds;
}

/// Holds up one node after another, or always `victim`, for up to `longest` percent of an election
/// timeout each time.
void add_hiccups(Draws& draws, PlannedFault fault, NodeId victim, unsigned longest, Plan& plan) {
    const Duration timeout = plan.timing.election_max;
    for (fault.at = timeout / 2; fault.at < plan.time_limit;
         fault.at += fault.duration + draws.share(timeout, 2, 50)) {
        fault.duration = draws.share(timeout, 2, longest);
        fault.nodes = {victim == 0 ? any_node(draws, plan) : victim};
        append(fault, plan);
    }
}

void stall_all_threads(Draws& draws, Plan& plan) {
    const Duration longest = draws.share(plan.timing.election_max, 5, draws.percent(50) ? 40 : 200);
    const nemesis::StallFault stall{
        .nodes = every_node(plan),
        .seed = static_cast<std::uint32_t>(draws.between(0, INT32_MAX)),
        .one_in = draws.one_of(std::array{20U, 60U, 60U, 200U, 200U, 600U}),
        .max_ms = static_cast<std::uint32_t>(longest / std::chrono::milliseconds(1)) + 1};
    append({.name = "stall",
            .shape = "all:threads",
            .duration = plan.time_limit,
            .nodes = stall.nodes,
            .action = stall,
            .detail = nemesis::describe(stall)},
           plan);
}

/// Slow storage does harm when a crash takes back what the node has already acted on. So the node
/// is often given the chance to lead, and then crashes and returns at once. With `sticks`, its disk
/// stops in between: a node that is always slow falls behind, and is seldom elected.
void crash_slow_node(
    Draws& draws, const FeatureSet& possible, NodeId node, Plan& plan, bool sticks = false) {
    const Duration timeout = plan.timing.election_max;
    const bool power = possible.has(Feature::power);
    if ((!power && !possible.has(Feature::kill)) || !(sticks || draws.percent(60))) {
        return;
    }
    for (Time at = draws.share(timeout, 150, 300); at < plan.time_limit;
         at += draws.share(timeout, 150, 400)) {
        const Time begin = at;
        if (possible.has(Feature::transfer) && draws.percent(50)) {
            append({.name = "transfer",
                    .shape = "follower",
                    .at = at,
                    .duration = timeout,
                    .nodes = {node}},
                   plan);
        } else if (possible.has(Feature::partition) && draws.percent(70)) {
            append({.name = "partition",
                    .shape = "leader",
                    .at = at,
                    .duration = draws.share(timeout, 50, 150),
                    .draw = draws.bits()},
                   plan);
        }
        at += draws.share(timeout, 5, 150);
        if (sticks) {
            append({.name = "disk",
                    .shape = "stuck",
                    .at = begin,
                    .duration = at - begin + std::chrono::milliseconds(1),
                    .nodes = {node}},
                   plan);
        }
        append({.name = power ? "power" : "kill",
                .shape = "one",
                .at = at,
                .duration = draws.time(1, 50),
                .draw = draws.bits(),
                .nodes = {node}},
               plan);
    }
}

void slow_one_disk(Draws& draws, NodeId node, Plan& plan) {
    const Duration delay = draws.share(plan.timing.election_max, 5, draws.percent(50) ? 30 : 150);
    append({.name = "disk",
            .shape = "slow",
            .duration = plan.time_limit,
            .nodes = {node},
            .action = nemesis::DiskFault{{{node, {.sync_delay = delay}}}},
            .detail = fmt::format("disk: each sync of n{} takes {:.0f} ms longer",
                                  node,
                                  1000 * history::to_seconds(delay))},
           plan);
}

/// Writes queue up only if a sync takes longer than the time between two requests, and than the
/// leader's. Slow syncs cost a simulation nothing, whereas more requests do. Each crash of the
/// slowest node may then take back a queued write.
void slow_all_disks(Draws& draws, const FeatureSet& possible, Plan& plan) {
    const Duration longest = draws.share(plan.timing.election_max, 5, 20);
    const NodeId slowest = any_node(draws, plan);
    plan.rate = std::max(plan.rate, std::ceil(2 / history::to_seconds(longest)));
    nemesis::DiskFault disks;
    for (const NodeId node : every_node(plan)) {
        disks.rules[node].sync_delay = node == slowest ? longest : draws.share(longest, 5, 80);
    }
    append(
        {.name = "disk",
         .shape = "slow",
         .duration = plan.time_limit,
         .nodes = every_node(plan),
         .action = std::move(disks),
         .detail = fmt::format("disk: each sync takes up to {:.0f} ms longer, most of all on n{}",
                               1000 * history::to_seconds(longest),
                               slowest)},
        plan);
    crash_slow_node(draws, possible, slowest, plan);
}

/// Clocks of different rates give unequal timeouts to any system, without a setting for that.
void make_timeouts_unequal(Draws& draws, Plan& plan) {
    nemesis::ClockFault clocks;
    std::string rates;
    for (const NodeId node : every_node(plan)) {
        clocks.rules[node].rate = draws.one_of(std::array{0.25, 0.5, 0.8, 1.25, 2.0, 3.0});
        rates += fmt::format("{}n{} at {}", node == 1 ? "" : ", ", node, clocks.rules[node].rate);
    }
    append({.name = "clock",
            .shape = "drift-slow",
            .duration = plan.time_limit,
            .nodes = every_node(plan),
            .action = std::move(clocks),
            .detail = "clock: the rates differ, with " + rates},
           plan);
}

enum class Condition : std::uint8_t {
    threads,
    pauses,
    disk,
    disks,
    storage,
    apply,
    timeouts,
    latency
};

/// Repeated entries are likelier.
std::vector<Condition> conditions_for(const FeatureSet& possible,
                                      const Scope& scope,
                                      const Plan& plan) {
    const auto stalls = [&](const char* part) {
        return possible.has(Feature::stall) && plan.host_survives(part);
    };
    std::vector<Condition> conditions;
    const auto offer = [&](Condition condition, std::size_t shares, bool allowed) {
        conditions.insert(conditions.end(), allowed ? shares : 0, condition);
    };
    offer(Condition::threads, 6, stalls("stall:threads"));
    offer(Condition::pauses, 2, !stalls("stall:threads") && possible.has(Feature::pause));
    offer(Condition::disk, 2, possible.has(Feature::disk));
    offer(Condition::disks, 6, possible.has(Feature::disk) && scope.emulated);
    offer(Condition::storage, 1, stalls("stall:storage"));
    offer(Condition::apply, 1, stalls("stall:apply"));
    // A lease is unsafe beyond the agreed drift.
    offer(Condition::timeouts, 2, possible.has(Feature::clock) && plan.lease == Duration{});
    // Most real plans have it anyway.
    offer(Condition::latency, 2, possible.has(Feature::packet) && !scope.real_time);
    return conditions;
}

}  // namespace

void resize_for_family(Method method, const Scope& scope, Plan& plan) {
    Draws draws(plan.seed, "search/family");
    if (method == Method::loaded) {
        plan.time_limit = draws.share(plan.timing.election_max, 2000, 4000);
        plan.rate = rate_of(draws.between(15, 60), plan);
        // A real system may not carry more, and a slow one still needs a load.
        plan.rate = scope.real_time ? std::clamp(plan.rate, 30.0, 100.0) : plan.rate;
        plan.concurrency = static_cast<std::uint32_t>(draws.between(2, 4)) * plan.nodes;
        plan.keys = static_cast<std::uint32_t>(draws.between(1, 4));
    } else if (method == Method::idle) {
        plan.rate = std::max(plan.rate, rate_of(draws.between(3, 12), plan));
    } else if (method == Method::background) {
        plan.time_limit = draws.share(plan.time_limit, 100, scope.real_time ? 100 : 200);
    }
}

void draw_leader_changes(const std::vector<Feature>& drawn,
                         const FeatureSet& possible,
                         const Scope& scope,
                         Plan& plan) {
    Draws draws(plan.seed, "search/loaded");
    const Duration timeout = plan.timing.election_max;
    const std::vector<Feature> outages = outages_among(possible);
    // Defects that accumulate need the same thing to happen many times.
    std::vector<Feature> company;
    if (!drawn.empty() && (outages.empty() || draws.percent(50))) {
        company = {draws.one_of(drawn)};
    }
    const Feature outage = outages.empty() ? Feature::other : draws.one_of(outages);
    const std::uint64_t gap_max = draws.one_of(std::array{20U, 150U, 300U});
    for (Time at = draws.share(timeout, 150, 300); at + timeout < plan.time_limit;) {
        const Duration length = draws.share(timeout, 80, 250);
        if (!outages.empty()) {
            append({.name = std::string(class_of(outage)),
                    .shape = draws.percent(75) ? "leader" : "one",
                    .at = at,
                    .duration = length,
                    .draw = draws.bits()},
                   plan);
        }
        add_burst({.at = at + draws.share(length, 0, 100),
                   .focus = any_node(draws, plan),
                   .kinds = company,
                   .draw = draws.bits()},
                  plan,
                  scope);
        at += length + draws.share(timeout, 0, gap_max);
    }
}

void make_idle(const FeatureSet& possible, const Scope& scope, Plan& plan) {
    Draws draws(plan.seed, "search/idle");
    const Duration timeout = plan.timing.election_max;
    plan.idle_from = draws.share(plan.time_limit, 50, 85);
    plan.heal_quorum_only = false;
    if (const std::vector<Feature> outages = outages_among(possible);
        !outages.empty() && draws.percent(70)) {
        const Time at = draws.share(plan.idle_from, 40, 90);
        append({.name = std::string(class_of(draws.one_of(outages))),
                .shape = "one",
                .at = at,
                .duration = plan.idle_from - at + draws.share(timeout, 20, 400),
                .draw = draws.bits()},
               plan);
    }
    // Without new entries, only an operator's call makes a node take a snapshot or compact its log.
    const std::vector calls(possible.has(Feature::action) ? draws.between(0, 3) : 0,
                            Feature::action);
    add_burst({.at = plan.idle_from,
               .focus = any_node(draws, plan),
               .kinds = calls,
               .draw = draws.bits()},
              plan,
              scope);
    SQUALL_ASSERT(plan.idle_from > Time{} && plan.idle_from < plan.time_limit);
}

void add_background(const FeatureSet& possible, const Scope& scope, Plan& plan) {
    Draws draws(plan.seed, "search/background");
    std::vector<Condition> left = conditions_for(possible, scope, plan);
    for (int count = draws.percent(30) ? 2 : 1; count > 0 && !left.empty(); --count) {
        const Condition condition = draws.one_of(left);
        std::erase(left, condition);
        const NodeId node = any_node(draws, plan);
        switch (condition) {
            case Condition::threads:
                stall_all_threads(draws, plan);
                break;
            case Condition::pauses:
                add_hiccups(draws, {.name = "pause", .shape = "one"}, 0, 60, plan);
                break;
            case Condition::disk:
                slow_one_disk(draws, node, plan);
                crash_slow_node(draws, possible, node, plan);
                break;
            case Condition::disks:
                slow_all_disks(draws, possible, plan);
                break;
            case Condition::storage:
                add_hiccups(draws, {.name = "stall", .shape = "one:storage"}, node, 200, plan);
                crash_slow_node(draws, possible, node, plan);
                break;
            case Condition::apply:
                add_hiccups(draws,
                            {.name = "stall", .shape = "one:apply"},
                            draws.percent(50) ? node : 0,
                            200,
                            plan);
                break;
            case Condition::timeouts:
                make_timeouts_unequal(draws, plan);
                break;
            case Condition::latency:
                add_latency(draws, plan);
                break;
        }
    }
}

void change_sides(
    Draws& draws, const FeatureSet& possible, NodeId node, Time since, Time at, Plan& plan) {
    SQUALL_ASSERT(since < at);
    const Duration later = draws.share(plan.timing.election_max, 100, 300);
    std::vector<NodeId> peers = nemesis::others(every_node(plan), {node});
    for (bool early = draws.percent(50); !peers.empty(); early = !early) {
        const NodeId peer = draws.one_of(peers);
        std::erase(peers, peer);
        append({.name = "partition",
                .shape = "one",
                .at = early ? since : at,
                .duration = early ? at - since : later,
                .nodes = {peer}},
               plan);
    }
    // A lease is unsafe beyond the agreed drift.
    if (possible.has(Feature::clock) && plan.lease == Duration{} && draws.percent(70)) {
        nemesis::ClockFault fast;
        fast.rules[node].rate = 10;
        append({.name = "clock",
                .shape = "drift-fast",
                .at = at,
                .duration = plan.timing.election_max / 10,
                .nodes = {node},
                .action = std::move(fast),
                .detail = fmt::format("clock: n{} runs 10 times as fast", node)},
               plan);
    }
}

void draw_early_crashes(Draws& draws, const FeatureSet& possible, NodeId node, Plan& plan) {
    plan.faults.clear();
    plan.time_limit = draws.share(plan.timing.election_max, 600, 1200);
    plan.rate = std::max(plan.rate, rate_of(draws.between(10, 30), plan));
    crash_slow_node(draws, possible, node, plan, possible.has(Feature::disk));
}

void add_bounded_drift(Draws& draws, std::uint32_t tolerated_percent, Plan& plan) {
    const NodeId slow = any_node(draws, plan);
    const double permille = 8.0 * tolerated_percent;
    nemesis::ClockFault clocks;
    for (const NodeId node : every_node(plan)) {
        clocks.rules[node].rate = (1000 + (node == slow ? -permille : permille)) / 1000;
    }
    append({.name = "clock",
            .shape = "drift-slow",
            .at = plan.timing.heartbeat,
            .duration = plan.time_limit,
            .nodes = {slow},
            .action = std::move(clocks),
            .detail = fmt::format(
                "clock: n{0} runs {1:g} % slow, the others {1:g} % fast", slow, permille / 10)},
           plan);
}

void stress_declared_lease(const FeatureSet& possible, const Scope& scope, Plan& plan) {
    Draws draws(plan.seed, "search/lease");
    const std::vector<std::string> drift =
        nemesis::declared_variants(plan.host_faults, lease_reads);
    if (drift.empty() || plan.nodes < 3 || !possible.has(Feature::partition) ||
        !draws.percent(50)) {
        return;
    }
    // Few leases outlast an election timeout. The isolated leader must get reads during its own.
    const Duration timeout = plan.timing.election_max;
    plan.time_limit = std::chrono::seconds(1) + 8 * timeout;
    plan.rate = rate_of(30, plan);
    plan.pinned_clients = 2 * plan.nodes;
    plan.concurrency = 3 * plan.nodes;
    plan.faults.clear();
    const Feature company =
        draws.one_of(std::array{Feature::partition, Feature::kill, Feature::transfer});
    ambush_leader(draws, timeout, possible.has(company) ? to_string(company) : "", plan);
    const auto tolerated =
        static_cast<std::uint32_t>(std::strtoul(drift.front().c_str(), nullptr, 10));
    // The rules excuse a node whose clock drifts, so some plans go without.
    if (tolerated > 0 && scope.allows("clock") && draws.percent(50)) {
        add_bounded_drift(draws, tolerated, plan);
    }
}

void add_latency(Draws& draws, Plan& plan) {
    const Duration delay = draws.share(plan.timing.election_min, 1, 10);
    const std::vector<NodeId> all = every_node(plan);
    nemesis::LinkFault links;
    for (const nemesis::Link& link : nemesis::one_way(all, all)) {
        links.rules[link] = {.delay = delay, .jitter = delay};
    }
    append({.name = "packet",
            .shape = "delay",
            .duration = plan.time_limit,
            .nodes = all,
            .action = std::move(links),
            .detail = fmt::format("delay all messages by {:.0f} to {:.0f} ms",
                                  1000 * history::to_seconds(delay),
                                  2000 * history::to_seconds(delay))},
           plan);
}

}  // namespace squall::harness::search
