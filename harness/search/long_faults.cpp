#include "harness/search/long_faults.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>

#include "harness/search/bursts.hpp"
#include "harness/verdict/judge/availability_bound.hpp"
#include "history/assert.hpp"

namespace squall::harness::search {
namespace {

/// Adds a failure of one machine, which leaves a majority that owes progress. Returns false if the
/// drawn class is not possible.
bool break_machine(Draws& draws, const FeatureSet& possible, Time at, NodeId node, Plan& plan) {
    using enum Feature;
    const Feature kind = draws.one_of(std::array{kill, pause, partition, disk, disk});
    if (!possible.has(kind)) {
        return false;
    }
    plan.faults.push_back(
        {.id = 1,
         .name = std::string(class_of(kind)),
         .shape =
             kind == disk ? draws.one_of(std::array{"stuck", "stuck", "stuck", "full"}) : "one",
         .at = at,
         .draw = draws.bits(),
         .nodes = {node}});
    return true;
}

}  // namespace

void draw_lasting_fault(Draws& draws,
                        const std::vector<Feature>& drawn,
                        const FeatureSet& possible,
                        const Scope& scope,
                        Plan& plan) {
    SQUALL_ASSERT(!drawn.empty() && plan.faults.empty());
    const bool bounded = scope.real_time && plan.has(Ability::tuning);
    if (bounded) {
        // With the delays of a real machine, a narrow range or a slow catch-up gives a bound of
        // minutes.
        plan.timing.election_max = 2 * plan.timing.election_min;
        plan.snapshot_interval = std::min<std::uint64_t>(plan.snapshot_interval, 50);
        plan.limits.reset();
    }
    const Duration timeout = plan.timing.election_max;
    // An operator reacts to a lasting fault, mostly to a dead machine, and not always correctly.
    const bool errs = std::ranges::count(drawn, Feature::mistakes) > 0;
    const std::array kinds{errs && possible.has(Feature::kill) && draws.percent(70)
                               ? Feature::kill
                               : draws.one_of(drawn)};
    const Time at =
        std::min(draws.share(timeout, 150, 250) * (scope.real_time ? 2 : 1), plan.time_limit / 2);
    const auto focus = static_cast<NodeId>(draws.between(1, plan.nodes));
    const bool broken =
        !errs && draws.percent(70) && break_machine(draws, possible, at, focus, plan);
    if (!broken) {
        add_burst({.at = at, .focus = focus, .kinds = kinds, .draw = draws.bits()}, plan, scope);
    }
    plan.time_limit = at + 27 * timeout + 2 * plan.operation_timeout;
    plan.rate = std::min(plan.rate, std::ceil(3 / history::to_seconds(timeout)));
    if (const auto bound = bounded ? availability_bound(plan, {}, 2 * plan.rate) : std::nullopt) {
        plan.time_limit = at + bound->bound + 8 * timeout;
    }
    std::erase_if(plan.faults,
                  [](const auto& fault) { return fault.name == "disk" && fault.continues; });
    // These two derive their delays from the duration, and a delay must not outlast the recovery.
    if (!plan.faults.empty() && plan.faults.back().name != "message" &&
        plan.faults.back().name != "ramp") {
        plan.faults.back().duration = 2 * plan.time_limit;
    }
    if (errs) {
        const std::vector reaction(draws.between(1, 2), Feature::mistakes);
        add_burst({.at = at + 4 * timeout,
                   .focus = static_cast<NodeId>(draws.between(1, plan.nodes)),
                   .kinds = reaction,
                   .draw = draws.bits()},
                  plan,
                  scope);
        plan.time_limit += 6 * timeout;
    } else if (broken && possible.has(Feature::transfer) && draws.percent(75)) {
        // Either the machine leads when it fails, or it is made the successor of a leader that has
        // not noticed the failure yet.
        const bool leads = draws.percent(plan.faults.back().name == "disk" ? 80 : 25);
        plan.faults.push_back({.id = 2,
                               .name = "transfer",
                               .shape = "follower",
                               .at = leads ? at * 3 / 4 : at + draws.share(timeout, 0, 20),
                               .duration = leads ? at / 5 : timeout,
                               .nodes = {focus}});
    }
    scope.fix(plan);
}

void draw_procedures(Draws& draws, Plan& plan) {
    const Duration timeout = plan.timing.election_max;
    // A member that receives its log in small parts passes through each old configuration.
    if (plan.limits && draws.percent(50)) {
        plan.limits->max_append_bytes = 1;
    }
    std::ranges::move(nemesis::make_schedule(std::array{nemesis::find_fault_class("operator")},
                                             {.seed = plan.seed,
                                              .nodes = plan.nodes,
                                              .length = plan.time_limit,
                                              .interval = draws.share(timeout, 30, 200),
                                              .election_timeout = timeout,
                                              .first_id = plan.faults.size() + 1}),
                      std::back_inserter(plan.faults));
}

}  // namespace squall::harness::search
