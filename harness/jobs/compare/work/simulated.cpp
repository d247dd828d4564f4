#include "harness/jobs/compare/work/simulated.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/compare/pair_plans.hpp"
#include "harness/jobs/compare/setbacks.hpp"
#include "harness/jobs/compare/work/confirm.hpp"
#include "harness/jobs/compare/work/faults.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/tier.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/assert.hpp"
#include "history/random.hpp"

namespace squall::harness::compare::work {

namespace {

/// Returns the patch's first trace record that differs from the base's, or null.
const checker::TraceRecord* first_difference(const JudgedPair& pair) {
    if (!pair.patch) {
        return nullptr;
    }
    const auto& patch = pair.patch->trial.simulation()->traces;
    const auto place = std::ranges::mismatch(patch,
                                             pair.base.trial.simulation()->traces,
                                             [](const auto& a, const auto& b) {
                                                 return a.node == b.node &&
                                                        a.raw_time_ns == b.raw_time_ns &&
                                                        a.body.index() == b.body.index();
                                             })
                           .in1;
    return place == patch.end() ? nullptr : &*place;
}

/// Branches follow the patch's run. A branch of a failed run would mostly repeat its failure.
search::Observation observe_pair(search::Method method, const JudgedPair& pair) {
    const campaign::Trial& trial = (pair.patch ? *pair.patch : pair.base).trial;
    search::Observation seen = search::observe(method,
                                               trial.record(),
                                               trial.results(),
                                               trial.simulation()->traces,
                                               trial.simulation()->messages);
    if (trial.verdict() != TrialVerdict::passed ||
        pair.base.trial.verdict() != TrialVerdict::passed) {
        seen.plan = nullptr;
    } else if (!pair.outcome.identical || !pair.coverage.lines.empty()) {
        search::mark_change(trial.record(), first_difference(pair), seen);
    }
    seen.had_effect = !pair.outcome.identical;
    if (!pair.coverage.counts.empty()) {
        seen.reached_change = pair.coverage.reached;
    }
    seen.code = pair.coverage.blocks;
    seen.failed = pair.base.trial.verdict() == TrialVerdict::failed;
    return seen;
}

bool reached_limit(const Results& results) {
    return std::ranges::any_of(results.checks, [](const checker::Check& check) {
        return check.name == "protocol" && check.verdict == checker::Verdict::unknown;
    });
}

/// A run that fails, is void or reaches a limit may end early, so its measures are not comparable.
bool ran_to_end(const campaign::Trial& trial) {
    return trial.verdict() != TrialVerdict::failed &&
           trial.results().verdict != RunVerdict::void_run && !reached_limit(trial.results());
}

std::array<int, setbacks.size()> worse_sides(const Decider& decider, const JudgedPair& pair) {
    std::array<int, setbacks.size()> sides{};
    if (pair.patch && ran_to_end(pair.patch->trial) && ran_to_end(pair.base.trial)) {
        std::ranges::transform(setbacks, sides.begin(), [&](const Setback& setback) {
            return decider.watches_loss(std::string(setback.name))
                       ? worse_side(setback, pair.plan, pair.base.measured, pair.patch_measured)
                       : 0;
        });
    }
    return sides;
}

/// A suspicion that arises at the end of the budget is still examined until then.
CompareSession::Clock::time_point end_of_overtime(const CompareSession& session) {
    constexpr auto overtime = std::chrono::seconds(15);
    return session.begun + history::from_seconds(session.found.budget_seconds) + overtime;
}

void keep_setback(CompareSession& session,
                  const Setback& setback,
                  const SideExecutors& sides,
                  const Plan& plan) {
    KeptFailure failure;
    failure.check = setback.name;
    failure.profile = "focused";
    failure.cause = fmt::format("The patch {} than the base.", setback.words);
    failure.reason =
        fmt::format("the patch {} than the base, whose run is in on-base", setback.words);
    failure.shrunk = report::counted(plan.faults.size(), "fault");
    campaign::Trial base = sides.base.run(plan, {.traces = true});
    campaign::Trial patch = sides.patch.run(plan, {.traces = true});
    keep_loss_example(session, std::move(failure), base, patch);
}

}  // namespace

SimulatedPairs::SimulatedPairs(CompareSession& session,
                               const ComparedSides& sides,
                               unsigned lanes,
                               std::function<Plan(std::uint64_t)> described)
    : session_(session), sides_(sides), lanes_(lanes), described_(std::move(described)) {}

search::Scope SimulatedPairs::scope() const {
    const auto base = start(false);
    auto* own = dynamic_cast<RunnerExecutor*>(base.get());
    search::Scope scope = sides_.planner ? sides_.planner->simulated_scope() : search::Scope();
    scope.newest = own == nullptr || own->runner().knows_search();
    return scope;
}

void SimulatedPairs::begin_search() {
    if (search_ || (described_ && !(sides_.planner &&
                                    (sides_.emulated ? sides_.planner->request().searches
                                                     : sides_.planner->request().has("swarm"))))) {
        return;
    }
    const search::Scope limits = scope();
    const auto swarm = [limits](std::uint64_t seed) {
        return swarm_plan(seed, {.newest = limits.newest});
    };
    // --faults replaces the faults of every plan, and with them the start of a branch.
    search_.emplace(search::SearchOptions{.seed = session_.seed_of(ComparePhase::general, 0),
                                          .swarm = described_ ? described_ : swarm,
                                          .scope = limits,
                                          .branches = !session_.fault_classes || sides_.emulated});
}

void SimulatedPairs::describe_search() const {
    if (search_) {
        session_.found.missing_pairs = search_->pairs().missing(search_->possible());
        session_.found.targets.push_back("guided search: " + search_->summary());
    }
}

std::shared_ptr<campaign::Executor> SimulatedPairs::start(bool patch) const {
    return sides_.simulator(patch,
                            session_.directory + (patch ? "/patch-runner.log" : "/base-runner.log"),
                            session_.stop_requests);
}

void SimulatedPairs::go(CompareSession::Clock::time_point until) {
    const auto show = [&] { session_.show_progress("simulated"); };
    const std::uint64_t first = taken_;
    begin_search();
    const auto step = [&](Tried& tried) {
        ++taken_;
        if (search_) {
            search_->tell(tried.seen);
        }
        if (!tried.pair.outcome.identical) {
            on_difference(tried.pair.plan);
        }
        take(tried.pair);
        look_for_setback(tried.pair);
        show();
        return !session_.found.decider.settled();
    };

    // A lane has its own simulators, because they die with the thread that started them.
    const auto make_lane = [&]() -> campaign::SweepJob {
        const auto base = start(false);
        const auto patch = start(true);
        return [&, base, patch](std::uint64_t number) {
            auto tried = std::make_shared<Tried>(try_pair(*base, *patch, first + number));
            return [&step, tried] { return step(*tried); };
        };
    };
    try {
        campaign::sweep({.count = session_.pairs_max - first,
                         .threads = lanes_,
                         .ahead = std::min(std::uint64_t{8} * lanes_, search::Search::lag),
                         .until = until,
                         .stop_requests = &session_.stop_requests,
                         .waiting = show},
                        make_lane);
    } catch (const os::Interrupted&) {
        session_.found.interrupted = true;
    }
}

JudgedPair SimulatedPairs::run_pair(campaign::Executor& base,
                                    campaign::Executor& patch,
                                    PairOutcome outcome,
                                    Plan plan) const {
    // A replay asks about one plan, which may fail with no other seed.
    outcome.by_groups = plan.has(Ability::program) && !replaying_;
    const bool inherits_effect = outcome.profile == search::to_string(search::Method::change);
    JudgedPair pair = simulate_pair(base,
                                    patch,
                                    std::move(outcome),
                                    std::move(plan),
                                    sides_.host_coverage.get(),
                                    !inherits_effect && identical_lead_ > 0);
    if (sides_.emulated && !sides_.planner) {
        // The counters do not work in the emulator, and many of these programs lack the change.
        pair.outcome.reached = pair.coverage.reached = !pair.outcome.identical;
    }
    if (!inherits_effect) {
        identical_lead_ += pair.outcome.identical ? 1 : -1;
    }
    pair.outcome.base.groups = session_.groups_of(pair.base.trial);
    pair.outcome.patch.groups =
        pair.patch ? session_.groups_of(pair.patch->trial) : pair.outcome.base.groups;
    return pair;
}

SimulatedPairs::Tried SimulatedPairs::try_pair(campaign::Executor& base,
                                               campaign::Executor& patch,
                                               std::uint64_t number) const {
    if (!search_) {
        const std::uint64_t seed = session_.seed_of(ComparePhase::general, number);
        // The emulated pairs of our own Raft only look for failures of the patch, once the first
        // ones have shown which programs it changes.
        constexpr std::uint64_t first_pairs = 16;
        constexpr std::uint64_t base_every = 4;
        const bool planned =
            sides_.planner || number < first_pairs || history::mix(seed) % base_every == 0;
        return {run_pair(base,
                         patch,
                         {.profile = sides_.planner ? described_profile : "emulated",
                          .seed = seed,
                          .base_run = planned ? BaseRun::planned : BaseRun::none},
                         described_(seed)),
                {}};
    }
    search::Proposal next = search_->propose(number);
    keep_to_faults(sides_.emulated ? std::nullopt : session_.fault_classes, false, next.plan);
    next.plan.ignored_checks = session_.ignored_checks;
    const bool drawn = !search::is_branch(next.method);
    compare::PairOutcome outcome{.profile = search::to_string(next.method),
                                 .seed = next.plan.seed,
                                 .base_run = drawn ? BaseRun::planned : BaseRun::after_patch};
    JudgedPair pair = run_pair(base, patch, std::move(outcome), std::move(next.plan));
    search::Observation seen = observe_pair(next.method, pair);
    return {std::move(pair), std::move(seen)};
}

void SimulatedPairs::go_once(const Plan& plan) {
    replaying_ = true;
    const auto base = start(false);
    const auto patch = start(true);
    JudgedPair pair = run_pair(*base, *patch, {.profile = "as given", .seed = plan.seed}, plan);
    take(pair);
    // If the base fails, the plan checks a fix, whose price one plan cannot weigh.
    if (!pair.outcome.identical && pair.base.trial.verdict() != TrialVerdict::failed) {
        constexpr std::uint64_t patience = 8;
        try_setbacks(plan, patience);
    }
}

void SimulatedPairs::note_obstacles(const Results& results, bool patch) {
    // These runs prove no defect, but even a rare one may hide a hang or a wrong response.
    const bool broken_model =
        results.verdict == RunVerdict::void_run && !results.plan.model_program.empty();
    if (patch && (broken_model || reached_limit(results))) {
        SQUALL_ASSERT(!results.reasons.empty());
        session_.obstacle_to_pass =
            "a run of the patch could not be checked: " + results.reasons.front();
    }
    if (experiment::is_unrepeatable(results)) {
        session_.obstacle_to_pass = fmt::format(
            "the {} of the {} is not deterministic; squall sim shows the first differing line",
            results.plan.has(Ability::emulation) ? "program" : "host",
            patch ? "patch" : "base");
    }
}

void SimulatedPairs::take(JudgedPair& pair) {
    const campaign::Trial& patched = (pair.patch ? *pair.patch : pair.base).trial;
    // A branch repeats the start of its parent.
    if (pair.outcome.base_run == BaseRun::planned && ran_to_end(patched) &&
        ran_to_end(pair.base.trial)) {
        session_.add_metrics(Tier::simulation, pair.base.measured, pair.patch_measured);
    }
    session_.add_pair(pair.outcome, pair.coverage);
    note_obstacles(pair.base.trial.results(), false);
    if (pair.patch) {
        note_obstacles(pair.patch->trial.results(), true);
    }
    if (const auto check = session_.found.decider.suspicious(pair.outcome)) {
        PairResults results{pair.base.trial.results(), patched.results()};
        for (const triage::Symptom& symptom : patched.symptoms()) {
            if (symptom.check == *check && pair.plan.has(Ability::program)) {
                results.group = symptom.group;
            }
        }
        // The simulators of the lanes are busy.
        const auto base = start(false);
        const auto patch = start(true);
        confirm(session_, {*base, *patch}, *check, pair.plan, results);
    }
    for (const auto& loss :
         losses_.add(session_, pair.outcome, pair.plan, pair.base.trial, patched)) {
        examine_loss(session_, {*start(false), *start(true)}, loss);
    }
    keep(pair, false);
    keep(pair, true);
    for (const FailedGroup& group : pair.outcome.patch.groups) {
        if (std::ranges::count(pair.outcome.base.groups, group.name, &FailedGroup::name) == 0) {
            vary(pair.plan, group.name);
        }
    }
}

void SimulatedPairs::keep(JudgedPair& pair, bool patch) {
    if (patch && !pair.patch) {
        return;
    }
    campaign::Trial& trial = (patch ? *pair.patch : pair.base).trial;
    const std::string directory = session_.keep(pair.outcome, trial.results(), patch);
    if (directory.empty()) {
        return;
    }
    KeptFailure& failure = session_.found.failures.back();
    if (pair.plan.starts_programs(Tier::simulation) && trial.verdict() == TrialVerdict::failed) {
        // Only stored failures are worth complete logs and the determinism check.
        campaign::Trial again = start(patch)->run(pair.plan, {.traces = true});
        note_obstacles(again.results(), patch);
        if (patch && again.shows(failure.group)) {
            session_.found.decider.groups().add_repeat(failure.group);
        }
        if (again.verdict(failure.check) == TrialVerdict::failed) {
            trial = std::move(again);
        }
    }
    trial.results().plan_given = trial.results().plan_given || search_.has_value();
    trial.results().directory = directory;
    trial.keep(directory);
    tell(trial, failure);
}

void SimulatedPairs::look_for_setback(const JudgedPair& pair) {
    const Decider& decider = session_.found.decider;
    const checker::TraceRecord* first = first_difference(pair);
    if (pair.outcome.identical || first == nullptr || decider.settled()) {
        return;
    }
    ++differing_;
    const bool worse = std::ranges::max(worse_sides(decider, pair)) > 0;
    // If the patch seldom has an effect, each plan that shows one is worth more pairs.
    const bool narrow = 10 * differing_ < taken_;
    if ((worse || narrow ? 2 : 8) * focused_ < taken_) {
        const Time at =
            Time(first->raw_time_ns) - search::main_phase_start(pair.base.trial.record());
        // A rare effect usually needs a history of faults.
        const std::size_t kept = narrow || differing_ % 3 == 0 ? SIZE_MAX : differing_ % 3;
        Plan plan = focused_plan(pair.plan, std::max(at, Time{}), kept);
        try_setbacks(differing_ % 2 == 0 ? stretched(std::move(plan)) : plan, narrow ? 6 : 2);
    }
}

void SimulatedPairs::try_setbacks(const Plan& plan, std::uint64_t patience) {
    Decider& decider = session_.found.decider;
    const auto base = start(false);
    const auto patch = start(true);
    SetbackTrial trial(patience, decider.alpha_of_next_setback());
    Plan example;
    const auto has_time = [&] {
        return replaying_ || !session_.budget_spent() ||
               (trial.tested() && CompareSession::Clock::now() < end_of_overtime(session_));
    };
    while (trial.wants_pair() && !decider.settled() && session_.stop_requests == 0 && has_time()) {
        ++focused_;
        Plan varied = neighbour(plan, variations_++);
        PairOutcome outcome{
            .profile = "focused", .seed = varied.seed, .base_run = BaseRun::after_patch};
        JudgedPair pair = run_pair(*base, *patch, std::move(outcome), std::move(varied));
        const auto sides = worse_sides(decider, pair);
        trial.add(sides);
        example = pair.plan;  // The pair that completes a proof shows the setback.
        if (replaying_) {
            decider.add_unpaired(pair.outcome.base, false);
            decider.add_unpaired(pair.outcome.patch, true);
        } else {
            take(pair);
        }
        session_.show_progress("focused");
    }
    decider.add(trial);
    if (const auto tested = trial.tested(); tested && trial.proof()) {
        keep_setback(session_, setbacks.at(*tested), {*base, *patch}, example);
    }
}

void SimulatedPairs::vary(const Plan& plan, const std::string& group) {
    Decider& decider = session_.found.decider;
    const auto wanted = [&] {
        return decider.groups().wants_variation(group) && !decider.settled();
    };
    if (!wanted()) {
        return;
    }
    // Branches share a seed, so the numbers continue in order to keep every variation fresh.
    const std::uint64_t first = variations_;
    const auto step = [&](JudgedPair& pair) {
        ++variations_;
        decider.groups().add_variation(group, pair.outcome);
        keep(pair, true);
        session_.show_progress("variations");
        return wanted();
    };
    const auto make_lane = [&]() -> campaign::SweepJob {
        return [&, base = start(false), patch = start(true)](std::uint64_t number) {
            const Plan varied = neighbour(plan, first + number);
            auto pair = std::make_shared<JudgedPair>(
                run_pair(*base, *patch, {.profile = "variation", .seed = varied.seed}, varied));
            return [&step, pair] { return step(*pair); };
        };
    };
    campaign::sweep({.threads = lanes_,
                     .ahead = lanes_,
                     .until = end_of_overtime(session_),
                     .stop_requests = &session_.stop_requests},
                    make_lane);
    decider.groups().end_variations(group);
}

}  // namespace squall::harness::compare::work
