#include "harness/jobs/compare/pair_plans.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "harness/run/plan/swarm.hpp"
#include "harness/search/short_plan.hpp"
#include "harness/support/failure.hpp"
#include "history/random.hpp"

namespace squall::harness::compare {

std::optional<Plan> plan_of_mix(std::string_view mix,
                                std::uint64_t seed,
                                const search::Scope& scope) {
    using enum search::Feature;
    constexpr std::array<std::pair<std::string_view, search::Feature>, 9> former_mixes{
        {{"elections", partition},
         {"replication", packet},
         {"snapshots", snapshots},
         {"storage", disk},
         {"reads", follower_reads},
         {"leases", leases},
         {"clients", packet},
         {"members", joint},
         {"transactions", partition}}};
    Plan plan = swarm_plan(seed, {.newest = scope.newest});
    if (const auto family = search::find_family(mix)) {
        return search::family_plan(*family, std::move(plan), scope);
    }
    std::string replacement = mix.starts_with("near ") ? "short" : "";
    for (const auto& [name, feature] : former_mixes) {
        const std::string current = fmt::format("short-{}", name);
        if (mix == current) {
            return search::short_plan(std::move(plan), scope, {feature});
        }
        if (mix == name) {
            replacement = current;
        }
    }
    if (!replacement.empty()) {
        throw UsageError(
            fmt::format("--pair: only Squall 0.1.0 can generate the plans of this mix; replay the "
                        "failure with the "
                        "--plan command in its compare.md, or run a different, related plan with "
                        "--pair {}:SEED",
                        replacement));
    }
    return std::nullopt;
}

Plan neighbour(const Plan& plan, std::uint64_t number) {
    Plan other = plan;
    other.seed = history::Stream(plan.seed, "neighbour").bits(number, 0);
    return other;
}

Plan under_load(Plan plan) {
    constexpr double requests_per_timeout = 250;
    plan.rate = std::max(
        plan.rate, std::ceil(requests_per_timeout / history::to_seconds(plan.timing.election_max)));
    plan.concurrency = std::max(plan.concurrency, 3 * plan.nodes);
    plan.pinned_clients = std::min(plan.pinned_clients, plan.nodes);
    return plan;
}

}  // namespace squall::harness::compare
