#include "harness/jobs/compare/work/course.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include <fmt/format.h>

#include "harness/drivers/process/run_processes.hpp"
#include "harness/jobs/campaign/admission.hpp"
#include "harness/jobs/compare/pair_plans.hpp"
#include "harness/jobs/compare/real_programs.hpp"
#include "harness/jobs/compare/work/faults.hpp"
#include "harness/jobs/compare/work/processes.hpp"
#include "harness/jobs/compare/work/real_plans.hpp"
#include "harness/jobs/compare/work/sampled_sides.hpp"
#include "harness/jobs/compare/work/simulated.hpp"
#include "harness/jobs/experiment/election_time.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::compare::work {
namespace {

using Clock = CompareSession::Clock;

// Of the budget, for real processes: usually, and if the simulator runs none of the changed code.
constexpr double real_share_usual = 0.2;
constexpr double real_share_not_simulated = 0.96;
// The same for the whole programs of Squall's own Raft in the emulator, if the patch changes code
// outside the core. It comes out of the larger share.
constexpr double emulated_share_usual = 0.2;
constexpr double emulated_share_not_simulated = 0.5;
constexpr double emulated_share_alone = 0.9;
/// Of the time for simulations, before real processes get theirs.
constexpr double first_share = 0.5;

/// Starting the nodes, healing, the audit and judging.
constexpr auto around_a_run = std::chrono::seconds(4);
constexpr std::uint64_t base_every = 4;
constexpr std::uint64_t overtime_pairs = 8;

/// Both sides get the same faults at the same times.
Plan with_fixed_times(Plan plan) {
    plan.retry_faults = false;
    plan.faults_wait = false;
    return plan;
}

/// Real processes often need several runs to repeat a failure.
constexpr int replays_max = 5;
constexpr std::uint64_t searched_replays_max = 100;

class Comparing {
  public:
    Comparing(const CompareOptions& options, CompareSession& session, const ComparedSides& sides)
        : options_(options), session_(session), sides_(sides) {}

    void go() {
        session_.begun = Clock::now();
        session_.pairs_max = options_.max_pairs.value_or(UINT64_MAX);
        const bool simulated = options_.simulates() && sides_.simulated();
        std::optional<SimulatedPairs> simulations;
        if (simulated) {
            std::function<Plan(std::uint64_t)> described;
            if (const auto& planner = sides_.planner) {
                described = [&plans = *planner](std::uint64_t seed) {
                    const bool searched =
                        plans.request().searches && plans.common().has(Ability::emulation);
                    return with_fixed_times(searched ? plans.searched(seed) : plans.plan(seed));
                };
            }
            simulations.emplace(session_, sides_, options_.jobs, described);
        }
        if (!options_.plan_file.empty()) {
            replay(simulations ? &*simulations : nullptr);
            return;
        }
        if (!options_.pair.empty()) {
            if (!simulations) {
                throw Failure(
                    "--pair: the simulator could not be built for both sides; see the notes");
            }
            repeat(*simulations);
            return;
        }
        const bool only_real = compare::needs_only_processes(session_.found.changes);
        const double emulation = !emulates_own_raft()                      ? 0
                                 : !options_.runs_processes() && only_real ? emulated_share_alone
                                 : only_real ? emulated_share_not_simulated
                                             : emulated_share_usual;
        const double real = !options_.runs_processes() ? 0
                            : !simulated               ? 1 - emulation
                            : only_real                ? real_share_not_simulated - emulation
                                                       : real_share_usual;
        const double simulation = 1 - real - emulation;
        decisive_share_ = !simulated || only_real ? real : 0;
        if (simulated) {
            simulations->go(until(simulation * first_share));
        }
        if (emulation > 0 && !session_.over(until(1))) {
            emulate_own_raft(until(simulation * first_share + emulation));
        }
        if (real > 0 && !session_.over(until(1))) {
            processes(until(simulation * first_share + emulation + real));
        }
        if (simulated && !session_.over(until(1))) {
            simulations->go(until(1));
        }
        if (simulated) {
            simulations->describe_search();
        }
        CompareSession::hide_progress();
    }

  private:
    [[nodiscard]] Clock::time_point until(double share) const {
        return session_.begun +
               std::chrono::duration_cast<Clock::duration>(
                   std::chrono::duration<double>(share * session_.found.budget_seconds));
    }

    [[nodiscard]] bool own_raft() const { return options_.has(Ability::own_raft); }

    [[nodiscard]] bool emulates_own_raft() const {
        return own_raft() && options_.simulates() && !options_.described() &&
               compare::changes_outside_core(session_.found.changes) &&
               experiment::this_machine().obstacle_to_emulation(sides_.base.node).empty();
    }

    [[nodiscard]] RealPlans own_plans(Tier tier) const {
        return {options_,
                session_,
                sides_,
                std::min(node_version(sides_.real_base.node_binary),
                         node_version(sides_.real_patch.node_binary)),
                tier};
    }

    /// These pairs have no counters, so they can convict a patch, but a pass needs real processes.
    void emulate_own_raft(Clock::time_point end) {
        const ComparedSides whole = sides_.in_emulator();
        const RealPlans of_programs = own_plans(Tier::simulation);
        EmulatedPlans plans(of_programs, session_, sides_);
        SimulatedPairs pairs(session_, whole, options_.jobs, [&plans](std::uint64_t seed) {
            return with_fixed_times(plans.next(seed));
        });
        pairs.on_difference = [&plans](const Plan& plan) { plans.prefer(plan); };
        pairs.go(end);
    }

    /// The pair that was drawn so.
    void repeat(SimulatedPairs& simulations) {
        const PairName name = read_pair(options_.pair);
        Plan plan = compare::plan_of_mix(name.mix, name.seed, simulations.scope()).value();
        keep_to_faults(session_.fault_classes, false, plan);
        plan.ignored_checks = session_.ignored_checks;
        simulations.go_once(plan);
    }

    void keep_to_tier(Tier tier, Plan& plan) {
        std::ranges::move(request::leave_out_foreign_faults(plan, tier, experiment::this_machine()),
                          std::back_inserter(session_.found.remarks));
    }

    /// In the simulators, if there are any and nothing else is asked for.
    void replay(SimulatedPairs* simulations) {
        Plan plan = experiment::read_plan(options_.plan_file);
        plan.heavy_traffic_bytes = 0;  // Otherwise the sides could end at different times.
        const bool of_api =
            plan.system == "maelstrom" && !plan.program.empty() &&
            std::ranges::count(sides_.api_programs,
                               plan.program.front().substr(plan.program.front().rfind('/') + 1)) >
                0;
        const bool whole =
            own_raft() && plan.has(Ability::emulation) && (of_api || !plan.emulated_node.empty());
        if (whole && (options_.tier == "sim" || (!of_api && options_.simulates()))) {
            const ComparedSides programs = sides_.in_emulator();
            keep_to_tier(Tier::simulation, plan);
            SimulatedPairs(session_, programs, options_.jobs, nullptr).go_once(plan);
            return;
        }
        if (!of_api && plan.system != options_.kind->name()) {
            throw UsageError(
                fmt::format("--plan: {} is for the system {}, but both sides run another one",
                            options_.plan_file,
                            plan.system));
        }
        request::Request asked = options_.plan;
        asked.tier = simulations != nullptr && !of_api ? Tier::simulation : Tier::processes;
        keep_to_tier(asked.tier, plan);
        request::amend(asked, experiment::this_machine(), plan);
        if (asked.tier == Tier::simulation) {
            simulations->go_once(plan);
            return;
        }
        if (options_.tier == "sim") {
            throw Failure(
                "the plan cannot be replayed in the simulator, because it could not be built for "
                "both sides; see the notes");
        }
        replay_on_processes(plan);
    }

    void replay_on_processes(const Plan& plan) {
        if (plan.swarm && !plan.faults.empty()) {
            // The faults of a search meet a narrow window only in some runs.
            const auto same = [&plan](const std::string&, std::uint64_t) { return plan; };
            base_.prepare(plan);
            session_.pairs_max = options_.max_pairs.value_or(searched_replays_max);
            session_.obstacle_to_pass = "a replay cannot pass a patch; compare without --plan";
            RealPairs(session_, {base_, patch_}, same, pace(until(1), same))
                .go(until(1), [](std::uint64_t) { return "as given"; });
            return;
        }
        RealPairs pairs(session_, {base_, patch_}, nullptr);
        int runs = 0;
        do {
            pairs.go_once(plan);
        } while (++runs < replays_max && session_.found.failures.empty() &&
                 !session_.over(until(1)));
        if (session_.found.failures.empty()) {
            session_.found.remarks.push_back(fmt::format(
                "the plan did not fail in {}; a replay cannot pass a patch, so compare without "
                "--plan for that",
                report::counted(static_cast<std::uint64_t>(runs), "pair")));
        }
    }

    [[nodiscard]] RealPacing pace(Clock::time_point end, const RealPairs::PlanOf& plan_of) {
        constexpr std::uint64_t samples = 8;
        Duration total{};
        for (std::uint64_t seed = 0; seed < samples; ++seed) {
            total += plan_of(node_profile, seed).time_limit;
        }
        session_.clusters_max = options_.jobs_given ? options_.jobs : campaign::clusters_max();
        RealPacing pacing{.clusters_max = session_.clusters_max,
                          .base_every = base_every,
                          .run_time = total / static_cast<int>(samples) + around_a_run};
        if (decisive_share_ > 0) {
            warn_of_small_budget(decisive_share_, pacing);
        }
        if (own_raft()) {
            // The share of real processes may be shorter than one pair.
            pacing.run_time = std::clamp<Duration>((end - Clock::now()) / 4, {}, pacing.run_time);
            pacing.overtime_pairs = overtime_pairs;
        } else {
            session_.run_time = pacing.run_time;
        }
        return pacing;
    }

    /// `share`: of the budget, for real processes.
    void warn_of_small_budget(double share, const RealPacing& pacing) const {
        const double plans = static_cast<double>(compare::real_runs_min);
        const double runs = plans + std::floor(plans / static_cast<double>(pacing.base_every));
        const double rounds = std::max(2.0, std::ceil(runs / pacing.clusters_max));
        // No run starts in the last run time of the budget, and runs vary in length.
        const double needed = 1.5 * rounds * history::to_seconds(pacing.run_time);
        if (share * session_.found.budget_seconds < needed) {
            remark(
                "squall: note: this budget can show a regression, but is too small for a pass, "
                "which takes {} plans on real processes; use at least --budget {:.0f}s\n",
                compare::real_runs_min,
                needed / share);
        }
    }

    void described_processes(Clock::time_point end, request::Request asked) {
        // The search times its faults itself.
        const bool searches = asked.has("swarm") && !asked.has("interval");
        if (searches && !asked.has("time-limit")) {
            // The preset length would prevent the calibration.
            asked.erase("time-limit");
        }
        systems::Machine machine = experiment::this_machine();
        if (!sides_.sampled) {
            // Only the user's own settings reach the definition.
            machine.apply_definition = [given = asked.list("set")](Plan& plan, const auto&) {
                experiment::this_machine().apply_definition(plan, given);
            };
        }
        request::Planner planner(asked, machine);
        base_.prepare(planner.common());
        std::optional<experiment::FailedCalibration> failed;
        session_.measured =
            experiment::calibrate(planner, {.stop_requests = &session_.stop_requests}, failed);
        if (failed) {
            session_.found.remarks.push_back("the base failed while its elections were measured: " +
                                             failed->run.results.reasons.front());
        }
        if (planner.common().loopback) {
            session_.found.remarks.emplace_back(process::loopback_remark);
        }
        const auto plan_of = [&](const std::string&, std::uint64_t seed) {
            return with_fixed_times(searches ? planner.searched(seed) : planner.plan(seed));
        };
        const char* name = asked.has("swarm") ? "varied" : described_profile;
        RealPairs pairs(session_, {base_, patch_}, plan_of, pace(end, plan_of));
        pairs.go(end, [name](std::uint64_t) { return std::string(name); });
        if (searches) {
            session_.obstacle_to_pass = pairs.coverage_gap(
                planner.common().fault_classes, request::fault_words(asked.text("faults")));
        }
    }

    void processes(Clock::time_point end) {
        if (const auto& planner = sides_.planner) {
            described_processes(end, planner->request());
            return;
        }
        const RealPlans plans = own_plans(Tier::processes);
        RealPairs pairs(session_, {base_, patch_}, plans, pace(end, plans));
        pairs.go(end, [this](std::uint64_t number) {
            const compare::Comparison& found = session_.found;
            const std::string program = compare::next_api_program(sides_.api_programs,
                                                                  found.changes,
                                                                  found.decider,
                                                                  !found.coverage.gaps().empty(),
                                                                  number);
            return program.empty() ? std::string(node_profile) : program;
        });
    }

    const CompareOptions& options_;
    CompareSession& session_;
    const ComparedSides& sides_;
    SideProcesses base_{sides_, false};
    SideProcesses patch_{sides_, true};
    /// The share of the budget for real processes if a pass depends on them, and otherwise 0.
    double decisive_share_ = 0;
};

}  // namespace

void run_course(const CompareOptions& options,
                CompareSession& session,
                const ComparedSides& sides) {
    Comparing(options, session, sides).go();
    session.found.decider.set_simulated(!session.found.coverage.needs_processes());
    session.found.decider.set_gaps(session.found.coverage.gaps());
}

}  // namespace squall::harness::compare::work
