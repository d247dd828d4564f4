#include "harness/compare/work/processes.hpp"

#include <utility>

#include <fmt/format.h>

#include "harness/compare/metrics.hpp"
#include "harness/tier.hpp"

namespace squall::harness::compare::work {
namespace {

/// If none of the first pairs can be judged, the others cannot either.
constexpr std::uint64_t unfit_max = 3;

}  // namespace

RealPairs::RealPairs(CompareSession& session, SideExecutors sides, PlanOf plan_of)
    : session_(session), sides_(sides), plan_of_(std::move(plan_of)) {}

void RealPairs::go(CompareSession::Clock::time_point until,
                   const std::function<compare::Mix(std::uint64_t number)>& mix_of) {
    std::uint64_t number = 0;
    do {
        const compare::Mix mix = mix_of(number);
        const std::uint64_t seed = session_.seed_of(ComparePhase::real, number);
        pair(mix.name, seed, plan_of_(mix, seed));
        ++number;
        session_.show_progress(to_string(ComparePhase::real));
        if (number == unfit_max && judged_ == 0) {
            session_.found.remarks.push_back(fmt::format(
                "real processes were given up after {} pairs, because none of them could be judged",
                number));
            break;
        }
    } while (!session_.over(until));
}

void RealPairs::go_once(const Plan& plan) {
    pair("as given", plan.seed, plan);
}

void RealPairs::pair(const std::string& profile, std::uint64_t seed, const Plan& plan) {
    compare::PairOutcome outcome{.tier = Tier::processes, .profile = profile, .seed = seed};
    // Pairs never end at a violation, because their metrics need runs of one length.
    const campaign::TrialOptions options{.parent = session_.directory,
                                         .process = {.stop_requests = &session_.stop_requests}};
    // Who comes first alternates, lest a machine that grows slower is held against one of them.
    const bool patch_first = seed % 2 == 1;
    campaign::Trial first = (patch_first ? sides_.patch : sides_.base).run(plan, options);
    campaign::Trial second = (patch_first ? sides_.base : sides_.patch).run(plan, options);
    if (session_.stop_requests > 0) {
        return;  // What was cut short proves nothing.
    }
    campaign::Trial& base = patch_first ? second : first;
    campaign::Trial& patch = patch_first ? first : second;
    outcome.base = compare::outcome_of(base.results());
    outcome.patch = compare::outcome_of(patch.results());
    session_.add_metrics(Tier::processes,
                         compare::measure(base.record(), base.traces(), nullptr),
                         compare::measure(patch.record(), patch.traces(), nullptr));
    session_.found.decider.add(outcome);
    judged_ += outcome.base.judged && outcome.patch.judged ? 1U : 0U;
    keep(outcome, base, false);
    keep(outcome, patch, true);
    if (const auto check = session_.found.decider.suspicious(outcome)) {
        confirm(session_, sides_, *check, plan, {base.results(), patch.results()});
    }
}

void RealPairs::keep(const compare::PairOutcome& outcome, campaign::Trial& trial, bool patch) {
    const bool judged = patch ? outcome.patch.judged : outcome.base.judged;
    const std::string directory =
        judged ? session_.keep(outcome, trial.results(), patch) : session_.keep_undecided(patch);
    if (!directory.empty()) {
        trial.keep(directory);
    }
}

}  // namespace squall::harness::compare::work
