#include "harness/search/narrow_links.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "harness/run/large_values.hpp"
#include "harness/run/plan/draws.hpp"
#include "harness/verdict/judge/stable_leader.hpp"
#include "nemesis/link_fate.hpp"
#include "nemesis/topology.hpp"

namespace squall::harness::search {
namespace {

/// The rate falls as the size grows, so that a plan writes only a few megabytes.
void draw_large_values(Draws& draws, std::uint32_t divisor, const Scope& scope, Plan& plan) {
    if (plan.value_bytes > 0 || plan.facts().value_bytes_max == 0) {
        return;
    }
    if (!takes_large_values(plan)) {
        plan.workload = "register";
    }
    const auto operations = static_cast<double>(draws.between(60, 90) * divisor);
    plan.rate = std::min(plan.rate, std::ceil(operations / history::to_seconds(plan.time_limit)));
    scope.fix(plan);
    set_value_bytes(plan, takes_large_values(plan) ? plan.facts().value_bytes_max / divisor : 0);
    plan.link_latency = {};  // The bandwidth that suffices is computed for a local network.
    std::erase(plan.extra_checks, "storage-rules");  // It copies the disk for each system call.
}

/// All links are just wide enough for the check `stable-leader`.
nemesis::PlannedFault lasting_limit(Draws& draws, const Plan& plan) {
    const nemesis::LinkRule rule{.kbit_per_s = static_cast<std::uint32_t>(
                                     sufficient_kbit_per_s(plan) * draws.between(100, 200) / 100),
                                 .queue = plan.recovery_bound / 3};
    const std::vector<NodeId> all = every_node(plan);
    nemesis::LinkFault links;
    for (const nemesis::Link& link : nemesis::one_way(all, all)) {
        links.rules[link] = rule;
    }
    return {.id = 1,
            .name = "bandwidth",
            .shape = "all",
            .duration = plan.time_limit,
            .nodes = all,
            .action = std::move(links),
            .detail = "limit all links to " + nemesis::describe_bandwidth(rule)};
}

}  // namespace

void draw_narrow_links(const Scope& scope, Plan& plan) {
    set_value_bytes(plan, plan.value_bytes);  // The limits were drawn after a given size.
    Draws draws(plan.seed, "search/bandwidth");
    if (!draws.percent(5) || !scope.newest || !scope.narrow_links || plan.nodes < 2 ||
        !survives(plan, "packet")) {
        return;
    }
    if (sufficient_kbit_per_s(plan) > 0 && draws.percent(40)) {
        plan.time_limit = draws.share(plan.timing.election_max, 1500, 2500);
        scope.fix(plan);
        plan.faults = {lasting_limit(draws, plan)};
        draw_large_values(draws, 1, scope, plan);
        return;
    }
    draw_large_values(draws, draws.one_of(std::array{1U, 8U, 8U, 64U, 512U}), scope, plan);
    plan.faults.push_back({.id = next_fault_id(plan),
                           .name = "bandwidth",
                           .shape = draws.one_of(std::array{"one", "all", "leader"}),
                           .at = draws.share(plan.time_limit, 10, 60),
                           .duration = draws.share(plan.timing.election_max, 100, 800),
                           .draw = draws.bits()});
}

}  // namespace squall::harness::search
