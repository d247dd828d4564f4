#include "harness/compare/work/simulated.hpp"

#include <optional>
#include <utility>

#include "harness/compare/profiles.hpp"
#include "harness/compare/work/faults.hpp"
#include "harness/os/tool.hpp"
#include "harness/tier.hpp"

namespace squall::harness::compare::work {
namespace {

/// Plans around a failing one that both sides are given.
constexpr std::uint64_t neighbours = 20;
/// Around a failure of service, while there is a suspicion.
constexpr std::uint64_t neighbours_max = 100;

}  // namespace

SimulatedPairs::SimulatedPairs(CompareSession& session,
                               std::string base,
                               std::string patch,
                               unsigned lanes)
    : session_(session),
      simulators_{.base = std::move(base),
                  .patch = std::move(patch),
                  .base_log = session.directory + "/base-runner.log",
                  .patch_log = session.directory + "/patch-runner.log"},
      lanes_(lanes),
      turns_(session.target) {}

void SimulatedPairs::go(CompareSession::Clock::time_point until) {
    const auto show = [&] { session_.show_progress("simulated"); };
    const std::uint64_t first = taken_;
    const auto pair = [&](std::uint64_t number) {
        const compare::Turns::Turn turn = turn_of(first + number);
        const compare::Mix& mix = turn.mix;
        const ComparePhase phase = turn.targeted ? ComparePhase::targeted : ComparePhase::general;
        compare::PairOutcome outcome{.profile = mix.name,
                                     .seed = session_.seed_of(phase, turn.number)};
        Plan plan = compare::plan_of(*mix.profile, outcome.seed, false, mix.narrowing);
        keep_to_faults(session_.fault_classes, false, plan);
        return std::pair(std::move(outcome), std::move(plan));
    };
    CompareLanes lanes(
        simulators_, {.lanes = lanes_, .until = until, .pair = pair}, session_.stop_requests);
    try {
        while (!session_.found.decider.settled()) {
            std::optional<JudgedPair> done = lanes.next(show);
            if (!done) {
                break;
            }
            {
                const std::scoped_lock lock(mutex_);
                turns_.told(done->outcome.profile, done->outcome.identical);
                ++taken_;
            }
            take(std::move(*done));
            show();
        }
    } catch (const os::Interrupted&) {
        session_.found.interrupted = true;
    }
}

compare::Turns::Turn SimulatedPairs::turn_of(std::uint64_t number) {
    const std::scoped_lock lock(mutex_);
    return turns_.of_pair(number);
}

void SimulatedPairs::go_once(const Plan& plan) {
    CompareRunner base(simulators_.base, simulators_.base_log, session_.stop_requests);
    CompareRunner patch(simulators_.patch, simulators_.patch_log, session_.stop_requests);
    take(simulate_pair(base, patch, {.profile = "as given", .seed = plan.seed}, plan));
}

void SimulatedPairs::take(JudgedPair&& pair) {
    session_.add_metrics(Tier::simulation, pair.base.measured, pair.patch_measured);
    compare::Decider& decider = session_.found.decider;
    decider.add(pair.outcome);
    if (const auto check = decider.suspicious(pair.outcome)) {
        look_into(*check, pair.plan);
    }
    keep(std::move(pair));
}

void SimulatedPairs::keep(JudgedPair&& pair) {
    const std::string base_directory = session_.keep(pair.outcome, pair.base.results, false);
    if (!base_directory.empty()) {
        write_judged(base_directory, std::move(pair.base), &session_.found.failures.back());
    }
    const std::string patch_directory =
        pair.patch ? session_.keep(pair.outcome, pair.patch->results, true) : std::string();
    if (!patch_directory.empty()) {
        write_judged(patch_directory, std::move(*pair.patch), &session_.found.failures.back());
    }
}

/// Does it come again, and does the base fail around it? With simulators of their own, since the
/// others are at work.
void SimulatedPairs::look_into(const std::string& check, const Plan& plan) {
    CompareRunner base(simulators_.base, simulators_.base_log, session_.stop_requests);
    CompareRunner patch(simulators_.patch, simulators_.patch_log, session_.stop_requests);
    const auto fails = [&](CompareRunner& runner, const Plan& tried) {
        return compare::failed(compare::outcome_of(simulate_on(runner, tried).results), check);
    };
    compare::Confirmation confirmation{
        .check = check,
        .tier = Tier::simulation,
        .alpha_around = session_.found.decider.alpha_of_next_around()};
    confirmation.patch_runs = 1;
    confirmation.patch_again = fails(patch, plan) ? 1U : 0U;
    confirmation.base_runs = 1;
    confirmation.base_failed = fails(base, plan) ? 1U : 0U;
    const bool service = compare::kind_of(check) == compare::FindingKind::service;
    const std::uint64_t most = service ? neighbours_max : neighbours;
    while (compare::worth_going_on(confirmation, neighbours, most)) {
        const Plan around = compare::neighbour(plan, confirmation.around_runs + 1);
        compare::add_around(confirmation, fails(patch, around), fails(base, around));
    }
    session_.found.decider.add(confirmation);
}

}  // namespace squall::harness::compare::work
