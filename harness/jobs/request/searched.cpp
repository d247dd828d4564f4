// Fits the search's short plans to the system and the options of a request.
#include <algorithm>
#include <set>

#include "harness/jobs/request/plan_check.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/run/plan/draws.hpp"
#include "harness/run/plan/host_settings.hpp"
#include "harness/run/plan/permanent_fault.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/search/bursts.hpp"
#include "harness/search/short_plan.hpp"
#include "harness/systems/profile.hpp"
#include "harness/systems/services/offers.hpp"
#include "history/assert.hpp"
#include "nemesis/restart.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::request {
namespace {

/// A search has room for more classes than a single run, so `all` includes more.
std::vector<std::string> searched_classes(const Request& request, const systems::Profile& profile) {
    std::vector<std::string> classes = profile.plan.fault_classes;
    if (std::ranges::count(fault_words(request.text("faults")), "all") == 0) {
        return classes;
    }
    std::vector<std::string> further = {"power", "message", "operator", "settings", "stall"};
    if (profile.system.declares_members()) {
        further.insert(further.end(), {"member", "transfer", "restore"});
    }
    for (const std::string& name : further) {
        if (std::ranges::count(classes, name) == 0 && profile.is_possible(name)) {
            classes.push_back(name);
        }
    }
    return classes;
}

bool searches_bandwidth(const Request& request, const systems::Profile& profile) {
    return profile.is_possible("bandwidth") &&
           (std::ranges::count(fault_words(request.text("faults")), "all") > 0 ||
            std::ranges::count(profile.plan.fault_classes, "bandwidth") > 0);
}

/// Catching up outlasts a short plan, and damage or a restore is survivable only on an otherwise
/// healthy cluster.
bool needs_own_schedule(const std::string& name) {
    return name == "catch-up" || name == "corrupt" || nemesis::uses_backups(name);
}

/// A node that sends but receives nothing can block a correct Raft forever, unless that has
/// pre-votes and leaders that check their quorum. Programs and services promise neither.
bool owes_service_with_quorum(const Plan& plan) {
    bool deaf = false;
    for (NodeId node = 1; node <= plan.nodes; ++node) {
        deaf = deaf || permanent_fault(plan.seed, node) == PermanentFault::deaf;
    }
    return !deaf || plan.has(Ability::check_quorum);
}

/// Gives `plan` the values of `given` wherever the request has an option for them.
void keep_given(const Request& request, const Plan& given, Plan& plan) {
    const auto keep = [&](const char* option, auto... fields) {
        if (request.has(option)) {
            ((plan.*fields = given.*fields), ...);
        }
    };
    keep("nodes", &Plan::nodes);
    keep("node-count", &Plan::nodes);
    keep("workload", &Plan::workload, &Plan::operations_per_key);
    keep("consistency-model", &Plan::workload, &Plan::operations_per_key);
    keep("model-program", &Plan::workload, &Plan::operations_per_key);
    keep("time-limit", &Plan::time_limit);
    keep("rate", &Plan::rate);
    keep("keys", &Plan::keys);
    keep("snapshot-interval", &Plan::snapshot_interval);
    keep("election-timeout", &Plan::timing);
    keep("concurrency", &Plan::concurrency);
    if (request.has("concurrency") && request.text("concurrency").ends_with('n')) {
        plan.concurrency = given.concurrency / given.nodes * plan.nodes;
    }
    // See System::assign_clients. Otherwise one client at least has to find the leader.
    plan.pinned_clients = plan.availability > 0
                              ? plan.concurrency
                              : std::min(plan.pinned_clients, plan.concurrency - 1);
}

/// Real runs are too few to learn from, so the families have fixed shares of the plans.
search::Method draw_family(const Request& request, const Plan& plan, bool aimed) {
    using enum search::Method;
    const std::uint64_t point = Draws(plan.seed, "search/families").between(0, 99);
    const bool service = plan.has(Ability::optional_requests);
    // An idle plan has no audit, and heals all nodes. Its check needs log positions or local reads.
    const bool may_idle = !aimed && (plan.has(Ability::positions) || service) &&
                          !request.has("write-once-rate") && request.text("heal") != "quorum";
    // A service shows no broken rule, so a bug is found only if it reaches a client.
    // The emulator's stalls and slow disks are background conditions, which real processes lack.
    const bool emulated = request.tier == Tier::simulation;
    return point < 15 || (service && point >= 75)                  ? loaded
           : point < 25 || (emulated && point >= 45 && point < 75) ? background
           : point < 33 && may_idle                                ? idle
                                                                   : short_plan;
}

void set_workload(Plan& plan, const std::string& workload) {
    plan.workload = workload;
    plan.operations_per_key = std::min(
        plan.operations_per_key, workloads::find_workload(workload)->operations_per_key_max());
}

void draw_workload(Plan& plan, const systems::System& system, bool newest) {
    if (plan.has(Ability::tuning)) {
        const Plan drawn = swarm_plan(plan.seed, {.real_time = true, .newest = newest});
        plan.workload = drawn.workload;
        plan.operations_per_key = drawn.operations_per_key;
        plan.operation_timeout = drawn.operation_timeout;
        plan.limits = drawn.limits;
    }
    if (const std::vector<std::string> further = system.further_workloads(plan);
        !further.empty() && Draws(plan.seed, "search/workload").percent(50)) {
        set_workload(plan, Draws(plan.seed, "search/further").one_of(further));
    }
}

/// Decides which nodes are healed, and whether an audit follows.
void draw_ending(const Request& request,
                 const search::Scope& scope,
                 bool traced,
                 bool chained,
                 Draws& draws,
                 Plan& plan) {
    if (!request.has("heal") || request.text("heal") == "drawn") {
        // The minority that never heals is killed or cut off.
        plan.heal_quorum_only =
            draws.percent(20) && scope.allows_lost_minority() && owes_service_with_quorum(plan);
    }
    if (!request.has("write-once-rate")) {
        // Without traces, only the audit detects a lost write or a diverged replica.
        plan.audit = draws.percent(traced ? 10 : 30) || chained;
        plan.write_once_rate = plan.audit ? usual_write_once_rate(plan) : 0;
        if (constexpr double keys_max = 1000; chained) {
            // Many clusters read their keys back at the same time.
            plan.write_once_rate =
                std::min(plan.write_once_rate, keys_max / history::to_seconds(plan.time_limit));
        }
    }
    if (plan.audit && plan.limits) {
        // A node rightly refuses the audit's own clients once these small limits are reached.
        plan.limits->max_sessions = NodeLimits().max_sessions;
        plan.limits->max_clients = NodeLimits().max_clients;
    }
}

}  // namespace

void Planner::choose_searched_faults() {
    const std::string text = request_.text("faults");
    request_.erase("faults");
    if (text == "all") {
        return;
    }
    at_place("--faults", [&] {
        Plan plan = common_;
        plan.nodes = given_nodes().value_or(plan.nodes);
        if (offer_ != nullptr) {
            allow_named_faults(*offer_, fault_words(text), plan);
        }
        const systems::Profile profile(plan, request_.tier, *machine_);
        plan.fault_classes = read_fault_classes(text, profile);
        require_fault_classes(profile);
        if (const auto solitary = std::ranges::find_if(plan.fault_classes, needs_own_schedule);
            solitary != plan.fault_classes.end()) {
            refuse("{} needs a whole run of its own; use --seeds instead of --search", *solitary);
        }
        const search::Scope scope{.classes = plan.fault_classes};
        for (const std::string& name : plan.fault_classes) {
            if (std::ranges::count(search::usable_classes(plan, scope), name) == 0 &&
                std::ranges::count(scope.other_classes(), name) == 0) {
                refuse("the host does not declare {}; use --seeds instead of --search", name);
            }
        }
        searched_classes_ = plan.fault_classes;
    });
}

search::Scope Planner::simulated_scope() const {
    if (common_.has(Ability::emulation)) {
        std::vector<std::string> classes =
            searched_classes(request_, {common_, request_.tier, *machine_});
        std::erase_if(classes, needs_own_schedule);
        return {.real_time = true, .classes = std::move(classes)};
    }
    search::Scope scope{.classes = searched_classes_, .fix = [nodes = given_nodes()](Plan& plan) {
                            plan.nodes = nodes.value_or(plan.nodes);
                        }};
    scope.narrow_links = scope.allows("bandwidth");
    return scope;
}

bool Planner::samples_workloads() const {
    return !request_.has("workload") && !request_.has("consistency-model") &&
           common_.model_program.empty();
}

SearchGoals Planner::search_goals() const {
    if (!common_.has(Ability::namespaces) || request_.tier != Tier::processes) {
        return {};
    }
    // An upgrade has plans of its own, which add no classes and sample no workloads.
    const bool upgrades = std::ranges::contains(common_.fault_classes, nemesis::upgrade_fault);
    std::vector<std::string> classes =
        upgrades ? common_.fault_classes
                 : searched_classes(request_, {common_, request_.tier, *machine_});
    std::erase_if(classes, [](const std::string& name) {
        return name != "partition" && name != "kill" && name != "pause" && name != "power";
    });
    if (upgrades) {
        return {std::move(classes), {}};
    }
    std::vector<std::string> workloads;
    if (samples_workloads()) {
        workloads = services::offered_workloads(common_);
        std::erase(workloads, common_.workload == "queue" ? "unordered-queue" : common_.workload);
    }
    workloads.insert(workloads.begin(), common_.workload);
    return {std::move(classes), std::move(workloads)};
}

std::vector<std::string> Planner::main_classes(std::uint64_t first_seed) const {
    if (common_.has(Ability::namespaces) && request_.tier == Tier::processes) {
        return {};
    }
    const search::Scope scope =
        like_real() ? search::Scope{.real_time = true,
                                    .classes = searched_classes(
                                        request_, {common_, request_.tier, *machine_})}
                    : simulated_scope();
    std::set<std::string> classes;
    // A drawn size or setting can exclude a class from one plan, though not from the search.
    constexpr std::uint64_t samples = 8;
    for (std::uint64_t i = 0; i < (drawn_ ? samples : 1); ++i) {
        const Plan sample = drawn_ ? plan(first_seed + i) : common_;
        const DeclaredLimits& limits = sample.declared_limits;
        for (const std::string& name : search::usable_classes(sample, scope)) {
            if (name == "pause" || (name == "partition" && sample.nodes > 1) ||
                (name == "kill" && !limits.log_in_memory && !limits.minority_restarts)) {
                classes.insert(name);
            }
        }
    }
    return {classes.begin(), classes.end()};
}

Plan Planner::searched(std::uint64_t seed,
                       bool newest,
                       const search::FeatureSet& required,
                       const std::optional<search::Chain>& chain) const {
    SQUALL_ASSERT(like_real());
    Plan plan = common_;
    plan.seed = seed;
    plan.swarm = true;
    const systems::Profile profile(common_, request_.tier, *machine_);
    profile.system.sample_settings(plan, request_.list("set"), *machine_);
    if (std::ranges::count(plan.fault_classes, nemesis::upgrade_fault) > 0) {
        // An upgrade spans a whole run, and the previous version may lack any drawn setting.
        vary(plan);
        // The few runs of a service would otherwise seldom reach all goals.
        if (const auto goals = search_goals().missing_classes(); !goals.empty()) {
            const std::string goal = Draws(seed, "search/goal").one_of(goals);
            if (!std::ranges::contains(plan.fault_classes, goal)) {
                plan.fault_classes.push_back(goal);
            }
        }
        draw_faults(plan);
        return plan;
    }
    Draws draws(seed, "search/request");
    std::vector<std::string> allowed = searched_classes(request_, profile);
    std::vector<std::string> solitary;
    std::ranges::copy_if(allowed, std::back_inserter(solitary), needs_own_schedule);
    std::erase_if(allowed, needs_own_schedule);
    const bool aimed = chain && !(chain->opening.empty() && chain->workload.empty());
    if (chain && !chain->workload.empty()) {
        set_workload(plan, chain->workload);
    }
    if (!solitary.empty() && (allowed.empty() || (draws.percent(30) && !aimed))) {
        vary(plan);
        plan.fault_classes = {draws.one_of(solitary)};
        plan.time_limit = common_.time_limit;
        draw_faults(plan);
        return plan;
    }
    if (!chain || chain->workload.empty()) {
        draw_workload(plan, profile.system, newest);
    }
    const search::Scope scope{.newest = newest,
                              .real_time = true,
                              .emulated = request_.tier == Tier::simulation,
                              .classes = allowed,
                              .fix = [this](Plan& drawn) { keep_given(request_, common_, drawn); },
                              .narrow_links = searches_bandwidth(request_, profile)};
    scope.fix(plan);
    plan.fault_classes.clear();
    draw_faults(plan);  // Without classes, this sets only the fields that all new plans have.
    const search::Method family = required == search::FeatureSet()
                                      ? draw_family(request_, plan, aimed)
                                      : search::Method::short_plan;
    plan = family == search::Method::short_plan
               ? search::short_plan(std::move(plan), scope, required)
               : search::family_plan(family, std::move(plan), scope);
    if (scope.emulated && !request_.has("operation-timeout") &&
        Draws(seed, "search/patience").percent(25)) {
        // Clients that give up and dial again leave their requests behind in the node.
        plan.operation_timeout = std::min(plan.operation_timeout, plan.timing.election_max);
        plan.late_bound = {};
    }
    if (family == search::Method::idle) {
        plan.audit = false;
        plan.write_once_rate = 0;
        return plan;
    }
    if (chain) {
        plan = search::chain_plans(std::move(plan), *chain, scope);
    }
    draw_ending(request_, scope, abilities_.has(Ability::traces), chain.has_value(), draws, plan);
    return plan;
}

}  // namespace squall::harness::request
