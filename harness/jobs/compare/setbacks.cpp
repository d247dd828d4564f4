#include "harness/jobs/compare/setbacks.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <fmt/format.h>

#include "harness/search/bursts.hpp"
#include "history/assert.hpp"

namespace squall::harness::compare {
namespace {

/// The lead with which a setback is selected for the test.
constexpr std::uint64_t selecting_lead = 4;
constexpr std::uint64_t test_pairs_max = 200;

}  // namespace

const Setback* find_setback(std::string_view name) {
    const auto* found = std::ranges::find(setbacks, name, &Setback::name);
    return found == setbacks.end() ? nullptr : found;
}

int worse_side(const Setback& setback,
               const Plan& plan,
               const Measured& base,
               const Measured& patch) {
    const auto increase = [&](std::string_view metric) {
        const auto index = static_cast<std::size_t>(
            std::ranges::find(metrics, metric, &Metric::name) - metrics.begin());
        const std::optional<double> before = base.at(index);
        const std::optional<double> after = patch.at(index);
        return before && after ? *after - *before : 0;
    };
    const double margin = 1e3 * history::to_seconds(setback.timeouts * plan.timing.election_max);
    const double loss = increase(setback.metric);
    if (std::abs(loss) <= margin) {
        return 0;
    }
    const bool failed_over = setback.name == "stable-leaders" && increase("operations served") > 0;
    return loss > 0 && !failed_over ? 1 : -1;
}

Plan focused_plan(Plan plan, Time difference, std::size_t kept) {
    std::vector<nemesis::PlannedFault>& faults = plan.faults;
    std::erase_if(faults, [difference](const auto& fault) { return fault.at > difference; });
    faults.erase(faults.begin(),
                 faults.end() - static_cast<std::ptrdiff_t>(std::min(kept, faults.size())));
    Time end = difference;
    for (const nemesis::PlannedFault& fault : faults) {
        end = std::max(end, fault.at + fault.duration);
    }
    // A fault that lasts until the end of its plan ends with the healing, from which recovery
    // counts.
    plan.time_limit = std::min(plan.time_limit, end + 3 * plan.timing.election_max);
    plan.idle_from = plan.idle_from < plan.time_limit ? plan.idle_from : Time{};
    plan.fault_classes.clear();
    search::tidy_faults(plan);
    return plan;
}

Plan stretched(Plan plan) {
    constexpr int factor = 3;
    for (nemesis::PlannedFault& fault : plan.faults) {
        fault.at *= factor;
        fault.duration *= factor;
    }
    plan.time_limit *= factor;
    plan.idle_from *= factor;
    plan.rate /= factor;
    return plan;
}

void SetbackTrial::add(const std::array<int, setbacks.size()>& sides) {
    SQUALL_ASSERT(wants_pair());
    ++pairs_;
    for (std::size_t i = 0; i < sides.size(); ++i) {
        Discordant& count = counts_.at(i);
        count.against += sides.at(i) > 0 ? 1U : 0U;
        count.opposite += sides.at(i) < 0 ? 1U : 0U;
        if (!tested_ && count.against >= selecting_lead + 2 * count.opposite) {
            *this = {patience_, alpha_};
            tested_ = i;
            return;
        }
    }
}

bool SetbackTrial::wants_pair() const {
    // Each pair in which the patch is worse pays for more pairs, and one in which it is better
    // costs.
    const auto promising = [this](const Discordant& count, std::uint64_t credit) {
        constexpr std::uint64_t reward = 5;
        return pairs_ + 2 * reward * count.opposite < credit + reward * count.against;
    };
    if (tested_) {
        constexpr std::uint64_t test_credit = 20;
        return pairs_ < test_pairs_max && promising(counts_.at(*tested_), test_credit) && !proof();
    }
    return std::ranges::any_of(counts_,
                               [&](const auto& count) { return promising(count, patience_); });
}

std::optional<std::string> SetbackTrial::proof() const {
    if (!tested_ || !convicts(counts_.at(*tested_), alpha_)) {
        return std::nullopt;
    }
    return fmt::format("{}; if that is intended, add --allow-loss {}",
                       counts_in_words(),
                       setbacks.at(*tested_).name);
}

std::optional<std::string> SetbackTrial::doubt(double evidence) const {
    if (!tested_ || proof() || log_evidence(counts_.at(*tested_)) < std::log(evidence)) {
        return std::nullopt;
    }
    return counts_in_words() + ", which is not proof; raise --budget";
}

std::string SetbackTrial::counts_in_words() const {
    const std::size_t index = tested_.value();
    return fmt::format(
        "{}: under the same faults, the patch {} than the base in {} of {} pairs, and the "
        "reverse holds in {}",
        setbacks.at(index).name,
        setbacks.at(index).words,
        counts_.at(index).against,
        pairs_,
        counts_.at(index).opposite);
}

}  // namespace squall::harness::compare
