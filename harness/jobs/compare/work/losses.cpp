#include "harness/jobs/compare/work/losses.hpp"

#include <algorithm>
#include <bit>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/compare/pair_plans.hpp"

namespace squall::harness::compare::work {
namespace {

constexpr std::uint64_t calm_pairs_max = 60;

/// A run that fails a check may end early. One that is unknown for lack of effective faults counts.
CapabilityUses uses_of(const campaign::Trial& trial) {
    const RunVerdict verdict = trial.results().verdict;
    if (verdict == RunVerdict::invalid || verdict == RunVerdict::void_run) {
        return {};
    }
    const sim::Simulation* simulation = trial.simulation();
    return simulation != nullptr ? uses_in(trial.record(), simulation->traces)
                                 : uses_in(trial.record(), trial.traces());
}

struct CalmPair {
    campaign::Trial base;
    campaign::Trial patch;
};

void keep_loss(CompareSession& session, std::size_t index, Tier tier, CalmPair& example) {
    const Capability& capability = capabilities.at(index);
    KeptFailure failure;
    failure.check = capability.name;
    failure.tier = tier;
    failure.profile = "calm";
    failure.cause = fmt::format("With the patch, {} no longer work.", capability.words);
    failure.reason = fmt::format("the base completes {}, and the patch 0 of {}",
                                 capability.words,
                                 uses_of(example.patch).at(index).attempts);
    for (const history::Event& event : example.patch.record().events) {
        if (event.fault && event.fault->name == capability.fault &&
            event.fault->phase == history::FaultPhase::begin) {
            failure.details.push_back(
                fmt::format("{:.3f} s: {}", history::to_seconds(event.time), event.fault->detail));
        }
    }
    failure.shrunk =
        capability.fault.empty() ? "a run without faults" : "one request to a healthy cluster";
    keep_loss_example(session, std::move(failure), example.base, example.patch);
}

}  // namespace

void keep_loss_example(CompareSession& session,
                       KeptFailure failure,
                       campaign::Trial& base,
                       campaign::Trial& patch) {
    failure.seed = patch.record().plan.seed;
    failure.directory =
        fmt::format("failures/{}-patch-{}", session.found.failures.size() + 1, failure.check);
    for (const auto& [trial, place] : {std::pair(&patch, ""), std::pair(&base, "/on-base")}) {
        Results& results = trial->results();
        results.plan_given = true;
        results.remarks.push_back("this run violates no check, but " + failure.reason);
        results.directory = session.directory + "/" + failure.directory + place;
        trial->keep(results.directory);
    }
    session.found.failures.push_back(std::move(failure));
}

std::vector<SuspectedLoss> LossWatch::add(const CompareSession& session,
                                          const PairOutcome& pair,
                                          const Plan& plan,
                                          const campaign::Trial& base,
                                          const campaign::Trial& patch) {
    constexpr std::uint64_t simulated_period = 16;
    constexpr std::uint64_t loaded_period = 8;
    std::vector<SuspectedLoss> suspected;
    if (pair.identical) {
        return suspected;
    }
    const CapabilityUses before = uses_of(base);
    const CapabilityUses after = uses_of(patch);
    for (std::size_t i = 0; i < capabilities.size(); ++i) {
        const std::string name(capabilities[i].name);
        if (!session.found.decider.watches_loss(name)) {
            continue;
        }
        // An operator's request may fail only under a load that few plans have.
        if (pair.tier == Tier::simulation && !capabilities[i].fault.empty() &&
            before[i].attempts > 0 &&
            (++requests_[i] < loaded_period / 2 || requests_[i] % loaded_period == 0)) {
            if (auto calm = calm_plan(plan, capabilities[i], plan.seed)) {
                suspected.push_back({i, under_load(std::move(*calm))});
            }
        }
        if (!before[i].works() || !after[i].fails()) {
            continue;
        }
        const std::uint64_t count = ++losses_[i];
        const bool due = pair.tier == Tier::simulation
                             ? count < simulated_period || count % simulated_period == 0
                             : std::has_single_bit(count);
        if (auto calm = due ? calm_plan(plan, capabilities[i], plan.seed) : std::nullopt) {
            suspected.push_back({i, std::move(*calm)});
        }
    }
    return suspected;
}

void examine_loss(CompareSession& session, const SideExecutors& sides, const SuspectedLoss& loss) {
    const bool exact = sides.patch.deterministic();
    const auto options = campaign::until_violation("", session.directory, &session.stop_requests);
    const auto use = [&](const campaign::Trial& trial) { return uses_of(trial)[loss.capability]; };
    Decider& decider = session.found.decider;
    // One pair dismisses most suspicions. It is not part of the test, so it costs no error rate.
    if (decider.settled() || !use(sides.patch.run(loss.plan, options)).fails() ||
        (exact && !use(sides.base.run(loss.plan, options)).works())) {
        return;
    }
    Confirmation found{.check = std::string(capabilities.at(loss.capability).name),
                       .tier = exact ? Tier::simulation : Tier::processes,
                       .alpha_around = decider.alpha_of_next_around()};
    std::shared_ptr<CalmPair> example;
    const auto take = [&](const std::shared_ptr<CalmPair>& pair) {
        const CapabilityUse base = use(pair->base);
        const CapabilityUse patch = use(pair->patch);
        if (session.stop_requests == 0 && base.attempts > 0 && patch.attempts > 0) {
            add_around(found, patch.fails(), base.fails());
            example = !example && base.works() && patch.fails() ? pair : example;
        }
        return session.stop_requests == 0 && loss_is_open(found) &&
               (exact || !session.budget_spent());
    };
    // Branches share a seed, and no two tests may share their runs.
    const std::uint64_t first = calm_pairs_max * decider.confirmations().size();
    const campaign::SweepJob job = [&](std::uint64_t number) -> campaign::SweepStep {
        const Plan plan = neighbour(loss.plan, first + number);
        // The order alternates, so that a machine that slows down affects both sides.
        const bool base_first = number % 2 == 0;
        auto pair = std::make_shared<CalmPair>(
            CalmPair{(base_first ? sides.base : sides.patch).run(plan, options),
                     (base_first ? sides.patch : sides.base).run(plan, options)});
        if (!base_first) {
            std::swap(pair->base, pair->patch);
        }
        return [&take, pair] { return take(pair); };
    };
    if (exact) {
        // A simulator belongs to the thread that started it.
        for (std::uint64_t number = 0; number < calm_pairs_max && job(number)();) {
            ++number;
        }
    } else {
        campaign::sweep({.count = calm_pairs_max,
                         .threads = session.clusters_max,
                         .ahead = session.clusters_max,
                         .paced = session.clusters_max > 1},
                        job);
    }
    decider.add(found);
    if (convicts(found.around, found.alpha_around)) {
        keep_loss(session, loss.capability, found.tier, *example);
    }
}

}  // namespace squall::harness::compare::work
