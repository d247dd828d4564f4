#include "harness/run/plan/swarm.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "harness/run/plan/draws.hpp"
#include "harness/run/plan/host_settings.hpp"
#include "harness/run/plan/swarm_limits.hpp"
#include "history/random.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/mistake.hpp"
#include "nemesis/restart.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

namespace {

using std::chrono::milliseconds;

// Repeated values are likelier.
constexpr std::array<std::uint32_t, 16> cluster_sizes{
    3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 2, 6, 7, 1};
constexpr std::array<std::uint64_t, 3> segment_sizes{4096, 16384, 65536};
constexpr std::array<std::uint32_t, 8> windows{1, 2, 2, 3, 4, 4, 16, 64};
constexpr std::array<std::string_view, 10> workload_names{"register",
                                                          "register",
                                                          "register",
                                                          "register",
                                                          "register",
                                                          "register",
                                                          "append",
                                                          "set",
                                                          "counter",
                                                          "lin-kv"};
constexpr std::array<std::uint32_t, 4> append_sizes{1, 512, 4096, 262144};
constexpr std::array<std::uint32_t, 3> chunk_sizes{256, 4096, 262144};
/// Of faults, in their usual lengths.
constexpr std::array<std::uint32_t, 6> stretches{1, 1, 1, 3, 8, 8};
constexpr std::array<std::string_view, 7> classes{
    "partition", "kill", "pause", "packet", "ramp", "clock", "disk"};

void draw_nodes(Draws& draws, const SwarmOptions& options, Plan& plan) {
    plan.nodes = options.nodes.value_or(std::max(
        draws.one_of(cluster_sizes), options.host == nullptr ? 0 : options.host->limits.nodes_min));
    NodeTiming& timing = plan.timing;
    timing.heartbeat = draws.time(20, 80);
    timing.election_min = timing.heartbeat * draws.between(3, 7);
    timing.election_max = timing.election_min + timing.election_min * draws.between(2, 10) / 10;
    if (options.real_time) {
        // Fast, for many elections in a minute, and slow enough for a machine that does other work.
        timing.heartbeat = draws.time(25, 50);
        timing.election_min = timing.heartbeat * 5;
        timing.election_max = timing.election_min * 2;
    }
    if (const int ratio = plan.facts().election_ratio; ratio > 0) {
        timing.election_max = ratio * timing.election_min;
    }
    timing = options.timing.value_or(timing);
    plan.snapshot_interval = draws.between(20, 100);
    plan.limits = NodeLimits{.segment_bytes = draws.one_of(segment_sizes),
                             .max_inflight = draws.one_of(windows),
                             .max_append_bytes = draws.one_of(append_sizes),
                             .snapshot_chunk_bytes = draws.one_of(chunk_sizes)};
}

void draw_load(Draws& draws, Plan& plan) {
    plan.keys = static_cast<std::uint32_t>(draws.between(1, 6));
    plan.operations_per_key = static_cast<std::uint32_t>(draws.between(50, 200));
    // Seldom so few that an election separates one entry from the next, or so many that a leader
    // which is cut off gathers a long tail.
    const std::uint64_t kind = draws.between(0, 9);
    const bool few = kind < 2;
    const bool many = kind == 9;
    plan.rate = static_cast<double>(few    ? draws.between(4, 25)
                                    : many ? draws.between(200, 400)
                                           : draws.between(30, 150));
    plan.concurrency =
        static_cast<std::uint32_t>(many ? draws.between(20, 40) : draws.between(3, 15));
    plan.operation_timeout = draws.time(200, 1000);
    plan.workload = draws.one_of(workload_names);
    if (const workloads::Workload* workload = workloads::find_workload(plan.workload)) {
        plan.operations_per_key =
            std::min(plan.operations_per_key, workload->operations_per_key_max());
    }
}

/// In most runs all faults of a class have the same shape, one of those that it drew.
void choose_favourites(Draws& draws, std::vector<nemesis::PlannedFault>& faults) {
    std::map<std::string, std::vector<nemesis::PlannedFault*>> by_class;
    for (nemesis::PlannedFault& fault : faults) {
        // The others are steps of something that is more than one fault.
        if (fault.nodes.empty() && fault.name != "ramp") {
            by_class[fault.name].push_back(&fault);
        }
    }
    for (auto& [name, entries] : by_class) {
        const bool chosen = draws.percent(70);
        const std::string favourite = entries[draws.between(0, entries.size() - 1)]->shape;
        for (nemesis::PlannedFault* entry : entries) {
            if (chosen) {
                entry->shape = favourite;
            }
        }
    }
}

std::vector<const nemesis::FaultClass*> draw_classes(Draws& draws,
                                                     bool stretched,
                                                     const SwarmOptions& options,
                                                     const Plan& plan) {
    std::vector<std::string_view> left(classes.begin(), classes.end());
    if (options.real_time) {
        std::erase(left, "disk");
    }
    if (plan.has(Ability::declarations)) {
        // Few hosts of a real Raft model failing disks, so power loss is a class of its own.
        left.insert(left.end(), {"power", "stall", "action"});
        std::erase_if(left, [&plan](std::string_view name) { return !plan.host_survives(name); });
    }
    // Long faults of several kinds together leave nobody who could be wrong.
    const std::uint64_t count = draws.between(stretched ? 1 : 0, stretched ? 2 : 4);
    std::vector<const nemesis::FaultClass*> chosen;
    for (std::uint64_t i = 0; i < count && !left.empty(); ++i) {
        const auto place =
            left.begin() + static_cast<std::ptrdiff_t>(draws.between(0, left.size() - 1));
        chosen.push_back(nemesis::find_fault_class(*place));
        left.erase(place);
    }
    return chosen;
}

enum class Turn : std::uint8_t { deaf, mute, isolated, down };

/// Node `target` alone is hit.
nemesis::Action action_of(Turn turn, NodeId target, std::uint32_t nodes) {
    if (turn == Turn::down) {
        return nemesis::KillFault{{target}};
    }
    nemesis::LinkFault links;
    for (NodeId other = 1; other <= nodes; ++other) {
        if (other != target && turn != Turn::mute) {
            links.rules[{other, target}].cut = true;
        }
        if (other != target && turn != Turn::deaf) {
            links.rules[{target, other}].cut = true;
        }
    }
    return links;
}

/// One leader after the other, and one comes back in the moment in which the next one goes: who
/// wins then has only part of what the two did.
void succession(Draws& draws, Plan& plan) {
    const bool down = draws.percent(30);
    // From one in which nobody was elected yet to one in which much was done.
    const Duration length = plan.timing.election_max * draws.between(4, 16) / 4;
    for (Time at = draws.time(300, 1000); at + length <= plan.time_limit; at += length) {
        nemesis::PlannedFault fault;
        fault.id = plan.faults.size() + 1;
        fault.name = down ? "kill" : "partition";
        fault.shape = "leader";
        fault.at = at;
        fault.duration = length;
        fault.draw = draws.between(0, std::numeric_limits<std::uint32_t>::max());
        plan.faults.push_back(std::move(fault));
    }
}

/// One node after the other, without a pause between them: what one leaves undone meets the next.
void take_turns(Draws& draws, Plan& plan) {
    const auto turn = static_cast<Turn>(draws.between(0, 3));
    const std::array<const char*, 4> words{"deaf", "mute", "cut off", "down"};
    const Duration length = plan.timing.election_max *
                            (draws.percent(40) ? draws.between(14, 20) : draws.between(1, 4));
    NodeId target = 0;
    for (Time at = draws.time(300, 1000); at + length <= plan.time_limit; at += length) {
        // Never the same twice, so that nobody is spared for long.
        const auto step = static_cast<NodeId>(draws.between(1, plan.nodes - 1));
        target = target == 0 ? step : (target - 1 + step) % plan.nodes + 1;
        nemesis::PlannedFault fault;
        fault.id = plan.faults.size() + 1;
        fault.name = turn == Turn::down ? "kill" : "partition";
        fault.shape = "turns";
        fault.at = at;
        fault.duration = length;
        fault.nodes = {target};
        fault.action = action_of(turn, target, plan.nodes);
        fault.detail = fmt::format("n{} is {}", target, words[static_cast<std::size_t>(turn)]);
        plan.faults.push_back(std::move(fault));
    }
}

void draw_faults(Draws& draws, const SwarmOptions& options, Plan& plan) {
    const std::uint32_t stretch = draws.one_of(stretches);
    plan.fault_interval = draws.percent(30) ? draws.time(100, 500) : draws.time(500, 3000);
    plan.time_limit = stretch == 1 ? draws.time(4000, 8000) : draws.time(8000, 14000);
    if (options.real_time) {
        plan.time_limit = std::chrono::seconds(stretch == 1 ? 8 : 12);
    }
    if (!plan.has(Ability::tuning)) {
        // The lengths above suit election timeouts of up to about a second.
        const auto scale =
            std::max<Duration::rep>(plan.timing.election_max / milliseconds(1000), 1);
        plan.time_limit *= scale;
        plan.fault_interval *= scale;
    }
    if (draws.percent(20) && plan.nodes > 1) {
        draws.percent(50) ? take_turns(draws, plan) : succession(draws, plan);
        return;
    }
    plan.faults = nemesis::make_schedule(
        draw_classes(draws, stretch > 1, options, plan),
        nemesis::ScheduleParameters{.seed = plan.seed,
                                    .nodes = plan.nodes,
                                    .length = plan.time_limit,
                                    .interval = plan.fault_interval,
                                    .election_timeout = plan.timing.election_max * stretch,
                                    .duplicates = survives(plan, "duplicate"),
                                    .rot = survives(plan, "bit-flip"),
                                    .declared = plan.host_faults});
    choose_favourites(draws, plan.faults);
}

/// A lease rests on clocks that can be trusted.
void add_lease(Plan& plan) {
    Draws draws(plan.seed, "swarm/lease");
    const bool bent =
        std::ranges::any_of(plan.faults, [](const auto& fault) { return fault.name == "clock"; });
    if (!bent && draws.percent(60)) {
        plan.lease = plan.timing.election_min * static_cast<Duration::rep>(draws.between(1, 6)) / 2;
        if (draws.percent(50)) {
            ambush_leader(
                draws, plan.lease, draws.one_of(std::array{"", "kill", "kill", "transfer"}), plan);
        }
    }
}

/// Adds a schedule of a class that changes members.
void add_member_class(Plan& plan, std::string_view name, Duration interval, Draws* favourites) {
    // A majority of few members could be lost for good.
    std::erase_if(plan.faults, [](const auto& fault) { return fault.shape == "bit-flip"; });
    plan.followers_serve = draw_followers_serve(plan.seed);
    std::vector<nemesis::PlannedFault> changes = nemesis::make_schedule(
        std::array{nemesis::find_fault_class(name)},
        nemesis::ScheduleParameters{.seed = plan.seed,
                                    .nodes = plan.nodes,
                                    .length = plan.time_limit,
                                    .interval = interval,
                                    .election_timeout = plan.timing.election_max,
                                    .first_id = next_fault_id(plan),
                                    .mistakes = Draws(plan.seed, "swarm/mistakes").percent(88),
                                    .declared = plan.host_faults});
    if (favourites != nullptr) {
        choose_favourites(*favourites, changes);
    }
    plan.faults.insert(plan.faults.end(), changes.begin(), changes.end());
    std::ranges::stable_sort(plan.faults, {}, &nemesis::PlannedFault::at);
}

/// In some runs members change, too. Drawn from a stream of its own, so that everything else is as
/// it was before there were such faults.
void add_member_faults(Plan& plan) {
    Draws draws(plan.seed, "swarm/members");
    if (plan.nodes < 3 || !draws.percent(25)) {
        return;
    }
    const std::string_view name = draws.percent(30) ? "transfer" : "member";
    add_member_class(plan, name, draws.time(300, 2000), &draws);
    add_lease(plan);
    std::ranges::stable_sort(plan.faults, {}, &nemesis::PlannedFault::at);
}

/// In some runs an operator is at work. Some keep a long log, as raft-node does by default, and
/// some send it in small parts, so that new members spend time in old configurations.
void add_operator(Plan& plan) {
    Draws draws(plan.seed, "swarm/operator");
    if (plan.nodes >= 3 && draws.percent(30)) {
        add_member_class(plan, "operator", draws.time(100, 1000), nullptr);
        plan.snapshot_interval *= draws.percent(60) ? 20U : 1U;
        if (plan.limits && draws.percent(50)) {
            plan.limits->max_append_bytes = static_cast<std::uint32_t>(draws.between(1, 512));
        }
    }
}

/// In some runs one disk after another fails for longer than the availability bound.
void fail_disks_in_turn(Plan& plan) {
    Draws draws(plan.seed, "swarm/disks");
    if (plan.nodes < 3 || needs_members(plan) || !draws.percent(4)) {
        return;
    }
    const Duration length = 25 * plan.timing.election_max + 2 * plan.operation_timeout;
    const std::array<std::pair<nemesis::DiskRule, const char*>, 4> rules{
        {{{.stuck = true}, "stuck"},
         {{.sync_delay = plan.timing.election_max * draws.between(2, 4)}, "slow"},
         {{.sync_error = 0.5}, "sync-error"},
         {{.full = true}, "full"}}};
    plan.faults.clear();
    plan.time_limit = 2 * plan.timing.election_max;
    for (NodeId node = 1; node <= 2; ++node, plan.time_limit += length) {
        const auto [rule, shape] = draws.one_of(rules);
        plan.faults.push_back({.id = node,
                               .name = "disk",
                               .shape = shape,
                               .at = plan.time_limit,
                               .duration = length,
                               .nodes = {node},
                               .action = nemesis::DiskFault{{{node, rule}}},
                               .detail = fmt::format("disk: n{} {}", node, shape)});
    }
}

/// In some runs a machine stays dead for longer than the availability bound, and the operator
/// reacts with a random action, most often a change of members.
void react_to_dead_node(Plan& plan) {
    Draws draws(plan.seed, "swarm/dead");
    if (plan.nodes < 3 || !has_mistakes(plan) || !draws.percent(25)) {
        return;
    }
    const Duration timeout = plan.timing.election_max;
    plan.time_limit = 35 * timeout + 2 * plan.operation_timeout;
    plan.rate = std::min(plan.rate, 20.0);
    plan.faults = {{.id = 1,
                    .name = "kill",
                    .shape = "minority",
                    .at = 3 * timeout,
                    .duration = plan.time_limit - 3 * timeout,
                    .draw = draws.bits()}};
    const nemesis::PlannedFault timing{
        .at = 6 * timeout, .duration = timeout, .draw = draws.bits()};
    const auto node = static_cast<NodeId>(draws.between(1, plan.nodes));
    for (nemesis::PlannedFault& entry : draws.percent(50)
                                            ? std::vector{nemesis::draw_request(timing, node)}
                                            : nemesis::draw_mistake(timing, node, plan.nodes)) {
        entry.id = plan.faults.size() + 1;
        plan.faults.push_back(std::move(entry));
    }
}

/// In some runs the only fault is a distant node that must catch up. A snapshot then has many
/// chunks, and the leader takes several others while it sends one.
void catch_up_under_load(Plan& plan) {
    Draws draws(plan.seed, "swarm/catch-up");
    if (plan.nodes < 3 || !draws.percent(4)) {
        return;
    }
    plan = with_single_operations(std::move(plan));
    plan.faults.clear();
    plan.time_limit = 4 * plan.timing.election_max + std::chrono::seconds(14);
    plan.rate = static_cast<double>(draws.between(100, 200));
    plan.snapshot_interval = draws.between(8, 30);
    plan.snapshot_time = {};
    plan.limits = NodeLimits{.snapshot_chunk_bytes = draws.one_of(std::array{64U, 256U})};
    add_member_class(plan, "catch-up", std::chrono::seconds(2), nullptr);
}

/// In some runs a few clients ask one node alone. Drawn from a stream of its own, too.
void pin_clients(Plan& plan) {
    Draws draws(plan.seed, "swarm/pins");
    const std::uint32_t most = std::min(plan.nodes, plan.concurrency / 2);
    if (most > 0 && draws.percent(25)) {
        plan.pinned_clients = static_cast<std::uint32_t>(draws.between(1, most));
    }
}

/// In some runs clients ask for transactions in place of what was drawn. A stream of its own, too.
/// Not on registers: where a transaction timed out, their order may stay unknown. Nor where members
/// have to agree on something: they serve no transactions before all were up together, which may
/// never be.
void ask_for_transactions(Plan& plan) {
    Draws draws(plan.seed, "swarm/transactions");
    if (draws.percent(10) && !needs_members(plan)) {
        plan.workload = draws.one_of(std::array{"list-append", "bank"});
    }
}

/// As above, of what else the first release did not know.
void ask_for_queues_and_locks(Plan& plan) {
    Draws draws(plan.seed, "swarm/objects");
    if (draws.percent(6) && !needs_newest_level(plan)) {
        plan.workload = draws.one_of(std::array{"queue", "fenced-lock"});
    }
}

/// Replaces the parts of a plan that only raft-node understands, and keeps to the host's offer.
void fit_to_host(const HostOffer& host, Draws& draws, Plan& plan) {
    plan.operations_per_key = std::min(
        plan.operations_per_key, workloads::find_workload(plan.workload)->operations_per_key_max());
    if (plan.nodes >= 3 && draws.percent(30)) {
        const std::string_view name = draws.percent(30) ? "transfer" : "member";
        if (plan.host_survives(name)) {
            add_member_class(plan, name, draws.time(300, 2000), &draws);
        }
    }
    if (plan.host_survives("operator")) {
        add_operator(plan);
    }
    std::erase_if(plan.faults,
                  [&plan](const auto& fault) { return !plan.host_survives(fault.name); });
    plan.heal_quorum_only = plan.heal_quorum_only && plan.host_survives("heal-quorum");
    if (host.election_timeout) {
        // Its heartbeats are unknown, and a commit may wait for several.
        plan.operation_timeout = std::max(plan.operation_timeout, plan.timing.election_max / 2);
    }
    plan.followers_serve = false;
    plan.limits.reset();
    plan.ordered_journal = has_disk_faults(plan);
    plan.leader_by_writes = !host.traces.contains("role");
    plan.leader_by_messages = plan.leader_by_writes;
    plan.aims_at_local_reads = true;
    plan.recovery_bound = std::max(plan.recovery_bound, 16 * plan.timing.election_max);
}

void draw_basics(const SwarmOptions& options, Plan& plan) {
    Draws draws(plan.seed);
    draw_nodes(draws, options, plan);
    draw_load(draws, plan);
    draw_faults(draws, options, plan);
    plan.heal_quorum_only = draws.percent(30);
}

/// The settings come first, because they may exclude faults.
void draw_for_host(const HostOffer& host, const SwarmOptions& options, Plan& plan) {
    Draws draws(plan.seed, "swarm/host");
    const std::string workload =
        draws.percent(50) ? host.workloads.front() : draws.one_of(host.workloads);
    plan.system = host_system;
    sample_host_settings(host, options.fixed_settings, draws, plan);
    plan.host_faults = allowed_faults(host, options.fixed_settings, plan);
    adopt_declarations(host, plan);
    draw_basics(options, plan);
    plan.workload = workload;
    fit_to_host(host, draws, plan);
    observe_fully(plan);
    pin_clients(plan);
    sample_restores(plan);
}

}  // namespace

void ambush_leader(Draws& draws, Duration lease, std::string_view company, Plan& plan) {
    const auto add = [&](std::string_view name, std::string_view shape, Time at, Duration length) {
        nemesis::PlannedFault fault;
        fault.id = next_fault_id(plan);
        fault.name = name;
        fault.shape = shape;
        fault.at = at;
        fault.duration = length;
        fault.draw = draws.between(0, std::numeric_limits<std::uint32_t>::max());
        plan.faults.push_back(std::move(fault));
    };
    const Duration pause = 2 * lease + 3 * plan.timing.election_max;
    for (Time at = milliseconds(800) + lease; at + 2 * lease <= plan.time_limit; at += pause) {
        add("partition", company == "transfer" ? "deaf-leader" : "leader", at, 2 * lease);
        if (company == "kill") {
            add("kill", "followers", at + draws.time(0, 20), draws.time(5, 50));
        } else if (company == "transfer") {
            add("transfer", "follower", at + draws.time(0, 10), draws.time(60, 120));
        }
    }
}

void sample_restores(Plan& plan) {
    Draws draws(plan.seed, "swarm/restores");
    if (!plan.host_survives("restore") || plan.nodes < 3 || !draws.percent(10)) {
        return;
    }
    const Duration timeout = plan.timing.election_max;
    plan.heal_quorum_only = false;
    if (plan.host_survives(nemesis::wipe_variant) && draws.percent(60)) {
        // The other faults come first, and leave terms, members and snapshots to be forgotten.
        std::erase_if(plan.faults,
                      [&plan](const auto& fault) { return fault.at >= plan.time_limit; });
        for (nemesis::PlannedFault& fault : plan.faults) {
            fault.duration = std::min(fault.duration, plan.time_limit - fault.at);
        }
        plan.faults.push_back({.id = next_fault_id(plan),
                               .name = "restore",
                               .shape = "wipe",
                               .at = plan.time_limit + draws.share(timeout, 400, 700),
                               .duration = draws.share(timeout, 5, 200),
                               .draw = draws.bits()});
        plan.time_limit = plan.faults.back().at + 3 * timeout;
        return;
    }
    plan.faults = nemesis::find_fault_class("restore")->schedule({.seed = draws.bits(),
                                                                  .nodes = plan.nodes,
                                                                  .length = plan.time_limit,
                                                                  .interval = 4 * timeout,
                                                                  .election_timeout = timeout,
                                                                  .declared = plan.host_faults});
}

Plan swarm_plan(std::uint64_t seed, const SwarmOptions& options) {
    Plan plan;
    plan.seed = seed;
    plan.swarm = true;
    if (options.host != nullptr) {
        draw_for_host(*options.host, options, plan);
        return plan;
    }
    draw_basics(options, plan);
    add_member_faults(plan);
    if (options.newest) {
        add_operator(plan);
    }
    if (options.newest && !options.real_time) {
        fail_disks_in_turn(plan);
        react_to_dead_node(plan);
        if (Draws(seed, "swarm/snapshots").percent(70)) {
            plan.snapshot_time = usual_snapshot_time(plan);
        }
    }
    pin_clients(plan);
    ask_for_transactions(plan);
    if (options.newest) {
        ask_for_queues_and_locks(plan);
        plan.repeated_values = draw_repeated_values(plan);
        draw_small_limits(plan, options.real_time);
    }
    if (options.newest && !options.real_time) {
        plan.streamed_snapshots = Draws(seed, "swarm/streams").percent(15);
        catch_up_under_load(plan);
        // Whether a setting works depends on the distance between the nodes.
        draw_distance(plan, has_mistakes(plan) ? 50 : 0);
        // A broken promise rarely leads to a stale read, but it shows in the timers.
        if (plan.lease != Duration{}) {
            plan.extra_checks = {"step-rules"};
        }
    }
    if (options.real_time) {
        observe_fully(plan);
    }
    return plan;
}

}  // namespace squall::harness
