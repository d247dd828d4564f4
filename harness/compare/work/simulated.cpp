#include "harness/compare/work/simulated.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "harness/campaign/sweep.hpp"
#include "harness/compare/profiles.hpp"
#include "harness/compare/work/confirm.hpp"
#include "harness/compare/work/faults.hpp"
#include "harness/os/tool.hpp"
#include "harness/tier.hpp"

namespace squall::harness::compare::work {

SimulatedPairs::SimulatedPairs(CompareSession& session,
                               const ComparedSides& sides,
                               unsigned lanes,
                               std::function<Plan(std::uint64_t)> described)
    : session_(session),
      sides_(sides),
      lanes_(lanes),
      described_(std::move(described)),
      turns_(session.target) {}

std::shared_ptr<campaign::Executor> SimulatedPairs::start(bool patch) const {
    return sides_.simulator(patch,
                            session_.directory + (patch ? "/patch-runner.log" : "/base-runner.log"),
                            session_.stop_requests);
}

void SimulatedPairs::go(CompareSession::Clock::time_point until) {
    const auto show = [&] { session_.show_progress("simulated"); };
    const std::uint64_t first = taken_;
    const auto step = [&](JudgedPair& pair) {
        {
            const std::scoped_lock lock(mutex_);
            turns_.told(pair.outcome.profile, pair.outcome.identical);
            ++taken_;
        }
        take(pair);
        show();
        return !session_.found.decider.settled();
    };

    // A lane has its own simulators, because they die with the thread that started them.
    struct Lane {
        explicit Lane(const SimulatedPairs& pairs)
            : base(pairs.start(false)), patch(pairs.start(true)) {}

        std::shared_ptr<campaign::Executor> base;
        std::shared_ptr<campaign::Executor> patch;
    };

    const auto make_lane = [&]() -> campaign::SweepJob {
        return [&, lane = std::make_shared<Lane>(*this)](std::uint64_t number) {
            auto [outcome, plan] = pair_of(first + number);
            auto pair = std::make_shared<JudgedPair>(
                simulate_pair(*lane->base, *lane->patch, std::move(outcome), std::move(plan)));
            return [&step, pair] { return step(*pair); };
        };
    };
    try {
        campaign::sweep({.threads = lanes_,
                         .ahead = std::min(std::uint64_t{4} * lanes_, compare::Turns::pairs_ahead),
                         .until = until,
                         .stop_requests = &session_.stop_requests,
                         .waiting = show},
                        make_lane);
    } catch (const os::Interrupted&) {
        session_.found.interrupted = true;
    }
}

std::pair<compare::PairOutcome, Plan> SimulatedPairs::pair_of(std::uint64_t number) {
    if (described_) {
        const std::uint64_t seed = session_.seed_of(ComparePhase::general, number);
        return {{.profile = described_profile, .seed = seed}, described_(seed)};
    }
    std::unique_lock lock(mutex_);
    const compare::Turns::Turn turn = turns_.of_pair(number);
    lock.unlock();
    const std::uint64_t seed = session_.seed_of(
        turn.targeted ? ComparePhase::targeted : ComparePhase::general, turn.number);
    Plan plan = compare::plan_of(*turn.mix.profile, seed, false, turn.mix.narrowing);
    keep_to_faults(session_.fault_classes, false, plan);
    return {{.profile = turn.mix.name, .seed = seed}, std::move(plan)};
}

void SimulatedPairs::go_once(const Plan& plan) {
    const auto base = start(false);
    const auto patch = start(true);
    JudgedPair pair =
        simulate_pair(*base, *patch, {.profile = "as given", .seed = plan.seed}, plan);
    take(pair);
}

void SimulatedPairs::note_unrepeatable(const Results& results, bool patch) {
    if (experiment::is_unrepeatable(results)) {
        session_.obstacle_to_pass = fmt::format(
            "the host of the {} is not deterministic; squall sim shows the first differing line",
            patch ? "patch" : "base");
    }
}

void SimulatedPairs::take(JudgedPair& pair) {
    session_.add_metrics(Tier::simulation, pair.base.measured, pair.patch_measured);
    session_.add_pair(pair.outcome, pair.coverage);
    note_unrepeatable(pair.base.trial.results(), false);
    if (pair.patch) {
        note_unrepeatable(pair.patch->trial.results(), true);
    }
    if (const auto check = session_.found.decider.suspicious(pair.outcome)) {
        const JudgedRun& failing = pair.patch ? *pair.patch : pair.base;
        // The simulators of the lanes are busy.
        const auto base = start(false);
        const auto patch = start(true);
        confirm(session_,
                {*base, *patch},
                *check,
                pair.plan,
                {pair.base.trial.results(), failing.trial.results()});
    }
    const auto keep = [&](campaign::Trial& trial, bool patch) {
        const std::string directory = session_.keep(pair.outcome, trial.results(), patch);
        if (!directory.empty()) {
            trial.keep(directory);
            tell(trial, session_.found.failures.back());
        }
    };
    keep(pair.base.trial, false);
    if (pair.patch) {
        keep(pair.patch->trial, true);
    }
}

}  // namespace squall::harness::compare::work
