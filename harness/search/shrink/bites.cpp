#include "harness/search/shrink/bites.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <string>
#include <utility>

#include "harness/search/shrink/plan_edits.hpp"

namespace squall::harness::shrink {
namespace {

using nemesis::PlannedFault;

/// Fewer nodes make another system: with two, one that is down stops everything.
constexpr std::uint32_t nodes_min = 3;
/// How much longer than the first time a failure may take to come again.
constexpr Duration grace = std::chrono::seconds(1);

/// All positions but those from `first` to before `last`.
std::vector<std::size_t> without(std::size_t count, std::size_t first, std::size_t last) {
    std::vector<std::size_t> kept(count - (last - first));
    std::iota(kept.begin(), kept.begin() + static_cast<std::ptrdiff_t>(first), std::size_t{0});
    std::iota(kept.begin() + static_cast<std::ptrdiff_t>(first), kept.end(), last);
    return kept;
}

/// What is left without a half, without a quarter, and, of few entries, without one of them.
std::vector<std::vector<std::size_t>> parts(std::size_t count, std::size_t single_max) {
    std::vector<std::vector<std::size_t>> all;
    for (std::size_t pieces = 2; pieces <= 4; pieces *= 2) {
        for (std::size_t i = 0; count >= 2 * pieces && i < pieces; ++i) {
            all.push_back(without(count, i * count / pieces, (i + 1) * count / pieces));
        }
    }
    for (std::size_t i = count; count <= single_max && i > 0; --i) {
        all.push_back(without(count, i - 1, i));
    }
    return all;
}

std::vector<Plan> fewer_fault_classes(const Plan& plan) {
    std::map<std::string, std::vector<std::size_t>> others;
    for (const PlannedFault& fault : plan.faults) {
        others.try_emplace(fault.name);
    }
    for (auto& [name, kept] : others) {
        for (std::size_t i = 0; i < plan.faults.size(); ++i) {
            if (plan.faults[i].name != name) {
                kept.push_back(i);
            }
        }
    }
    std::vector<Plan> plans;
    for (const auto& [name, kept] : others) {
        if (!kept.empty()) {
            plans.push_back(with_faults(plan, kept));
            std::erase(plans.back().fault_classes, name);
        }
    }
    std::ranges::stable_sort(plans, {}, [](const Plan& smaller) { return smaller.faults.size(); });
    return plans;
}

std::optional<Plan> with_few_nodes(const Plan& plan) {
    Plan smaller = plan;
    while (smaller.nodes > nodes_min) {
        auto next = without_node(smaller, smaller.nodes);
        if (!next) {
            return std::nullopt;
        }
        smaller = std::move(*next);
    }
    return smaller.nodes < plan.nodes ? std::optional(std::move(smaller)) : std::nullopt;
}

/// The second half of what happened, from the start of the run: what came before rarely matters.
std::optional<Plan> second_half(const Plan& plan) {
    const Duration served = 2 * plan.timing.election_max;
    const Time middle = plan.time_limit / 2;
    if (plan.operations || middle < 2 * served) {
        return std::nullopt;
    }
    Plan later = plan;
    std::erase_if(later.faults,
                  [&](const PlannedFault& fault) { return fault.at + fault.duration <= middle; });
    for (PlannedFault& fault : later.faults) {
        const Time end = fault.at + fault.duration;
        fault.at = std::max(fault.at, middle);
        fault.duration = end - fault.at;
        fault.at += served - middle;
    }
    later.time_limit = plan.time_limit - middle + served;
    return later;
}

/// All clients ask for the same key, and there are fewer of them.
std::optional<Plan> with_one_key(const Plan& plan) {
    if (plan.operations || plan.keys == 1) {
        return std::nullopt;
    }
    Plan smaller = plan;
    smaller.keys = 1;
    smaller.concurrency = std::min(plan.concurrency, plan.nodes);
    smaller.rate = plan.rate / plan.keys;
    return smaller;
}

}  // namespace

Plan up_to(const Plan& plan, std::optional<Time> violation) {
    return violation ? cut_at(plan, *violation + grace) : plan;
}

std::vector<Plan> bites(const Plan& plan) {
    std::vector<Plan> plans;
    const auto add = [&](std::optional<Plan> smaller) {
        if (smaller) {
            plans.push_back(std::move(*smaller));
        }
    };
    if (!plan.faults.empty()) {
        Plan calm = plan;
        calm.faults.clear();
        calm.fault_classes.clear();
        plans.push_back(std::move(calm));
    }
    add(second_half(plan));
    add(with_few_nodes(plan));
    std::ranges::move(fewer_fault_classes(plan), std::back_inserter(plans));
    constexpr std::size_t single_faults_max = 4;
    for (const auto& kept : parts(plan.faults.size(), single_faults_max)) {
        if (!kept.empty()) {
            plans.push_back(with_faults(plan, kept));
        }
    }
    add(with_one_key(plan));
    constexpr std::size_t single_operations_max = 12;
    if (plan.operations) {
        for (const auto& kept : parts(plan.operations->size(), single_operations_max)) {
            plans.push_back(with_operations(plan, kept));
        }
    }
    return plans;
}

}  // namespace squall::harness::shrink
