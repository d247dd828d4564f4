#include "harness/jobs/compare/work/confirm.hpp"

#include <cstdint>

#include "harness/jobs/compare/pair_plans.hpp"

namespace squall::harness::compare::work {
namespace {

struct ConfirmationLimits {
    std::uint64_t repeats = 0;     ///< Runs of the same plan until a safety failure repeats.
    std::uint64_t around_min = 0;  ///< Pairs around the plan.
    std::uint64_t around_max = 0;
};

/// No run on real processes is like another, so there the plan itself stands for its neighbours.
ConfirmationLimits limits_of(bool deterministic, bool service, bool hosted) {
    if (hosted && !service) {
        // A run on a host takes ten to fifty times as long as one of our own Raft.
        return {.repeats = 1, .around_min = 8, .around_max = 8};
    }
    if (deterministic) {
        return {.repeats = 1, .around_min = 20, .around_max = service ? 100U : 20U};
    }
    return service ? ConfirmationLimits{.around_min = 3, .around_max = 20}
                   : ConfirmationLimits{.repeats = 5};
}

}  // namespace

void confirm(CompareSession& session,
             const SideExecutors& sides,
             const std::string& check,
             const Plan& plan,
             const PairResults& pair) {
    const bool exact = sides.patch.deterministic();
    const ConfirmationLimits limits = limits_of(exact,
                                                kind_of(check) == FindingKind::service,
                                                exact && plan.starts_programs(Tier::simulation));
    Confirmation found{.check = check,
                       .tier = exact ? Tier::simulation : Tier::processes,
                       .alpha_around = session.found.decider.alpha_of_next_around()};
    const auto verdict_of = [&](const Results& results,
                                const std::optional<FaultClassSet>& needed) {
        if (check == never_ended) {
            return failed(outcome_of(results), check) ? TrialVerdict::failed : TrialVerdict::passed;
        }
        return trial_verdict(results, check, needed);
    };
    // The neighbours of a plan have other faults, and need their own coverage.
    const auto needed = exact ? std::nullopt : std::optional(effective_classes(pair.patch));
    const auto run = [&](campaign::Executor& side, const Plan& tried) {
        const auto options =
            campaign::until_violation(check, session.directory, &session.stop_requests);
        const campaign::Trial trial = side.run(tried, options);
        session.found.decider.add_unpaired(outcome_of(trial.results()), &side == &sides.patch);
        const TrialVerdict verdict = verdict_of(trial.results(), needed);
        const bool other =
            verdict == TrialVerdict::failed && !pair.group.empty() && !trial.shows(pair.group);
        return other ? TrialVerdict::inconclusive : verdict;
    };
    const auto count_base = [&found](TrialVerdict verdict) {
        found.base_runs += verdict == TrialVerdict::inconclusive ? 0U : 1U;
        found.base_failed += verdict == TrialVerdict::failed ? 1U : 0U;
    };
    count_base(verdict_of(pair.base, effective_classes(pair.patch)));
    while (found.patch_runs < limits.repeats && found.base_failed == 0 &&
           (found.patch_again == 0 || found.base_runs == 0) && session.stop_requests == 0) {
        if (!exact) {
            count_base(run(sides.base, plan));
        }
        ++found.patch_runs;
        found.patch_again += run(sides.patch, plan) == TrialVerdict::failed ? 1U : 0U;
    }
    // Half of the pairs may be inconclusive.
    for (std::uint64_t number = 1; number <= 2 * limits.around_max; ++number) {
        if (!worth_going_on(found, limits.around_min, limits.around_max) ||
            session.stop_requests > 0 || (!exact && session.budget_spent())) {
            break;
        }
        const Plan around = exact ? neighbour(plan, number) : plan;
        // The order alternates, so that a machine that slows down affects both sides.
        const bool base_first = number % 2 == 1;
        const TrialVerdict first = run(base_first ? sides.base : sides.patch, around);
        const TrialVerdict second = run(base_first ? sides.patch : sides.base, around);
        const TrialVerdict base = base_first ? first : second;
        const TrialVerdict patch = base_first ? second : first;
        if (base != TrialVerdict::inconclusive && patch != TrialVerdict::inconclusive) {
            add_around(found, patch == TrialVerdict::failed, base == TrialVerdict::failed);
        } else {
            count_base(base);
        }
    }
    if (limits.repeats == 0) {
        found.patch_runs = found.around_runs;
        found.patch_again = found.around_failed;
    }
    session.found.decider.add(found);
}

}  // namespace squall::harness::compare::work
