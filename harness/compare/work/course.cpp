#include "harness/compare/work/course.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include <fmt/format.h>

#include "harness/compare/profiles.hpp"
#include "harness/compare/targeting.hpp"
#include "harness/compare/work/faults.hpp"
#include "harness/compare/work/processes.hpp"
#include "harness/compare/work/simulated.hpp"
#include "harness/experiment/election_time.hpp"
#include "harness/experiment/make_plan.hpp"
#include "harness/experiment/read_files.hpp"
#include "harness/failure.hpp"

namespace squall::harness::compare::work {
namespace {

using Clock = CompareSession::Clock;

/// Of the time for simulations, before real processes get theirs.
constexpr double first_share = 0.5;
/// Length of a run on real processes, at least and at most; and how many of them a budget is to
/// have room for, if it is that large.
constexpr auto real_length_min = std::chrono::seconds(4);
constexpr auto real_length_max = std::chrono::seconds(10);
constexpr double real_runs = 12;

Plan described_plan(const experiment::PlanOptions& options, std::uint64_t seed) {
    Plan plan = experiment::make_plan(options, seed);
    // Both sides get the same faults at the same times.
    plan.retry_faults = false;
    plan.faults_wait = false;
    return plan;
}

class Comparing {
  public:
    Comparing(const CompareOptions& options, CompareSession& session, const ComparedSides& sides)
        : options_(options), session_(session), sides_(sides) {
        session_.target = compare::target_of(session_.found.changes, session_.bug_sites);
        session_.found.decider.set_simulated(!session_.target.partly_real);
        session_.found.decider.set_never_run(session_.target.never_run);
        session_.found.neighbours = session_.target.neighbours;
        for (const auto& [profile, weight] : session_.target.weights) {
            session_.found.targets.push_back(fmt::format("{}: weight {}", profile, weight));
        }
        auto& reasons = session_.target.reasons;
        session_.found.targets.insert(session_.found.targets.end(), reasons.begin(), reasons.end());
    }

    void go() {
        session_.begun = Clock::now();
        const bool simulated = options_.simulates() && sides_.simulated();
        std::optional<SimulatedPairs> simulations;
        if (simulated) {
            std::function<Plan(std::uint64_t)> described;
            if (options_.described()) {
                described = [asked = plan_options(options_)](std::uint64_t seed) {
                    return described_plan(asked, seed);
                };
            }
            simulations.emplace(session_,
                                Simulators{sides_.base.simulator, sides_.patch.simulator},
                                options_.jobs,
                                described);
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
        const double real = !options_.runs_processes() ? 0
                            : simulated                ? session_.target.real_share
                                                       : 1;
        const double simulation = 1 - real;
        if (simulated) {
            simulations->go(until(simulation * first_share));
        }
        if (real > 0 && !session_.over(until(1))) {
            processes(until(simulation * first_share + real));
        }
        if (simulated && !session_.over(until(1))) {
            simulations->go(until(1));
        }
        CompareSession::hide_progress();
    }

  private:
    [[nodiscard]] Clock::time_point until(double share) const {
        return session_.begun +
               std::chrono::duration_cast<Clock::duration>(
                   std::chrono::duration<double>(share * session_.found.budget_seconds));
    }

    [[nodiscard]] std::function<compare::Mix(std::uint64_t)> targeted() const {
        return
            [this](std::uint64_t number) { return compare::mix_of_pair(session_.target, number); };
    }

    /// The pair that was drawn so.
    void repeat(SimulatedPairs& simulations) {
        const PairName name = read_pair(options_.pair);
        Plan plan = compare::plan_of(*name.mix.profile, name.seed, false, name.mix.narrowing);
        keep_to_faults(session_.fault_classes, false, plan);
        simulations.go_once(plan);
    }

    /// In the simulators, if there are any and nothing else is asked for.
    void replay(SimulatedPairs* simulations) {
        Plan plan = experiment::read_plan(options_.plan_file);
        const bool service = options_.system != "raft-node" && options_.system != "maelstrom";
        if (plan.system != (service ? "service" : options_.system)) {
            throw UsageError(
                fmt::format("--plan: {} is for the system {}, but both sides run another one",
                            options_.plan_file,
                            plan.system));
        }
        if (simulations != nullptr) {
            simulations->go_once(plan);
            return;
        }
        if (options_.tier == "sim") {
            throw Failure(
                "the plan cannot be replayed in the simulator, because it could not be built for "
                "both sides; see the notes");
        }
        experiment::apply_system_options(options_.plan, plan);
        RealPairs(session_, {base_, patch_}, nullptr).go_once(plan);
    }

    void processes(Clock::time_point end) {
        if (options_.described()) {
            experiment::PlanOptions asked = plan_options(options_);
            Plan first = described_plan(asked, session_.found.seed);
            experiment::time_faults_by_elections(
                asked, first, {.stop_requests = &session_.stop_requests});
            const char* name = options_.plan.given.empty() ? "all faults" : described_profile;
            RealPairs(session_, {base_, patch_}, [&](auto&, auto seed) {
                return described_plan(asked, seed);
            }).go(end, [name](std::uint64_t) { return compare::Mix{.name = name}; });
            return;
        }
        RealPairs pairs(session_, {base_, patch_}, [this](auto& mix, auto seed) {
            Plan plan = compare::plan_of(*mix.profile, seed, true, mix.narrowing);
            plan.time_limit = std::clamp<Duration>(
                std::chrono::duration_cast<Duration>(
                    std::chrono::duration<double>(session_.found.budget_seconds / real_runs)),
                real_length_min,
                real_length_max);
            keep_to_faults(session_.fault_classes, true, plan);
            std::erase_if(plan.faults, [&](const nemesis::PlannedFault& fault) {
                return fault.at + fault.duration > plan.time_limit;
            });
            plan.power_during_sync = has_disk_faults(plan);
            return plan;
        });
        pairs.go(end, targeted());
    }

    const CompareOptions& options_;
    CompareSession& session_;
    const ComparedSides& sides_;
    campaign::Processes base_{sides_.real_base};
    campaign::Processes patch_{sides_.real_patch};
};

}  // namespace

void run_course(const CompareOptions& options,
                CompareSession& session,
                const ComparedSides& sides) {
    Comparing(options, session, sides).go();
}

}  // namespace squall::harness::compare::work
