#include "harness/search/avoidance.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "harness/run/plan/draws.hpp"

namespace squall::harness::search {

std::set<std::string> ingredients_of(const Plan& plan) {
    std::set<std::string> ingredients;
    for (const nemesis::PlannedFault& fault : plan.faults) {
        ingredients.insert(fault.name);
    }
    // The absence of something is an ingredient too, so that the search can favour its presence.
    for (const char* name : {"member", "transfer", "kill", "power", "disk", "stall", "action"}) {
        if (!ingredients.contains(name)) {
            ingredients.insert(fmt::format("no {}", name));
        }
    }
    constexpr std::uint64_t frequent_snapshots_max = 30;
    ingredients.insert(plan.snapshot_interval <= frequent_snapshots_max ? "frequent snapshots"
                                                                        : "rare snapshots");
    for (const auto& [name, value] : plan.host_settings) {
        ingredients.insert(
            fmt::format("{}={}", name, plan.host_node_settings.contains(name) ? "mixed" : value));
    }
    return ingredients;
}

void Avoidance::add(const std::set<std::string>& ingredients, bool failed) {
    const auto add_to = [failed](Count& count) {
        count.runs += 1;
        count.failed += failed ? 1 : 0;
    };
    add_to(all_);
    for (const std::string& ingredient : ingredients) {
        add_to(with_[ingredient]);
    }
}

SkipRates Avoidance::rates() const {
    constexpr double failures_min = 5;
    constexpr double standard_errors = 3;
    constexpr double kept_min = 0.2;
    SkipRates rates;
    for (const auto& [ingredient, count] : with_) {
        const double others = all_.runs - count.runs;
        if (count.failed < failures_min || others == 0) {
            continue;
        }
        const double with = count.failed / count.runs;
        const double without = (all_.failed - count.failed) / others;
        const double overall = all_.failed / all_.runs;
        const double error = std::sqrt(overall * (1 - overall) * (1 / count.runs + 1 / others));
        if (with - without > standard_errors * error) {
            // This is the share of runs that the ingredient leaves useful.
            const double useful = (1 - with) / (1 - without);
            rates[ingredient] =
                static_cast<std::uint64_t>(100 * (1 - std::max(kept_min, useful * useful)));
        }
    }
    return rates;
}

Plan plan_avoiding(const SkipRates& rates,
                   std::uint64_t seed,
                   const std::function<Plan(std::uint64_t)>& plan_of) {
    constexpr int skips_max = 8;
    Draws draws(seed, "search/avoidance");
    Plan plan = plan_of(seed);
    for (int skips = 0; skips < skips_max && !rates.empty(); ++skips) {
        std::uint64_t rate = 0;
        for (const std::string& ingredient : ingredients_of(plan)) {
            rate = std::max(rate, rates.contains(ingredient) ? rates.at(ingredient) : 0);
        }
        if (!draws.percent(rate)) {
            break;
        }
        plan = plan_of(draws.bits());
    }
    return plan;
}

}  // namespace squall::harness::search
