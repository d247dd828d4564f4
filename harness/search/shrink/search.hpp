// Shrinks a failure on real processes, where a run takes seconds and the same plan fails only now
// and then. It names the runs that should go on side by side, is told what came of them, and spends
// a budget of time:
//
//   again      the same workload and faults up to the violation tell how often the failure comes
//   sketches   a small plan that fails as well saves all cutting
//   bites      the largest parts first are left out of what failed so far
//   measure    how often the result fails is counted in fresh runs, within the budget
//
// A plan of `run --search` is short already, so its rate matters more than its size. Its first
// stage compares variants, and a smaller plan must fail at least half as often as the best of them.
//
// Pure: time is passed in, and equal answers lead to equal questions.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/search/shrink/observed_run.hpp"
#include "harness/search/shrink/race.hpp"

namespace squall::harness::shrink {

struct SearchOptions {
    Duration budget = std::chrono::minutes(5);
    unsigned cores = 1;
    std::uint64_t confirm_runs = 10;
    std::uint64_t runs_max = UINT64_MAX;  ///< Confirming runs may exceed it.
    /// What earlier runs of a plan came to.
    std::function<Rate(const Plan&)> recall = [](const Plan&) { return Rate{}; };
};

/// One run that should begin now. It may end at the first violation.
struct NextRun {
    std::uint64_t number = 0;
    Plan plan;
};

struct RunResult {
    bool failed = false;
    bool is_void = false;  ///< The machine could not carry it out, so it says nothing of the plan.
    Duration took{};       ///< With its start and its end.
    std::optional<ObservedRun> seen = {};  ///< If it failed.
};

/// Whether it is a short plan of the search, of which many can run at once.
[[nodiscard]] inline bool is_searched(const Plan& plan) {
    return plan.swarm && !plan.operations;
}

class Search {
  public:
    enum class Stage : std::uint8_t { again, sketches, bites, measure, over };

    Search(ObservedRun run, SearchOptions options);

    /// `now`: since the search began. Nothing: a run that goes on has to end first, or the search
    /// is over.
    [[nodiscard]] std::optional<NextRun> next(Duration now);

    void ended(std::uint64_t number, const RunResult& result);

    /// The result of this run, which goes on, still matters.
    [[nodiscard]] bool waits_for(std::uint64_t number) const;

    /// Nothing more is begun, and the best plan so far is the result.
    void stop() { stage_ = Stage::over; }

    /// Nobody waits for the runs that still go on.
    [[nodiscard]] bool over() const { return stage_ == Stage::over; }

    [[nodiscard]] Stage stage() const { return stage_; }

    /// The smallest plan that failed; at first that of the run.
    [[nodiscard]] const Plan& best() const { return accepted_[chosen_].plan; }

    /// How often the best plan failed: in fresh runs, or where there was no time for any, before.
    [[nodiscard]] Rate rate() const;

    /// How often the same workload and faults failed again.
    [[nodiscard]] const Rate& original() const { return original_; }

    /// Whether `rate` and `original` count the same runs.
    [[nodiscard]] bool rate_is_original() const {
        return chosen_ == 0 && accepted_.front().measured.runs == 0;
    }

    /// There was nothing more to try.
    [[nodiscard]] bool complete() const { return complete_; }

    [[nodiscard]] std::uint64_t plans() const { return plans_; }

    [[nodiscard]] std::uint64_t runs() const { return runs_; }

  private:
    /// A plan that failed often enough.
    struct Accepted {
        Plan plan;
        Rate found;     ///< While it was looked for.
        Rate measured;  ///< Afterwards. Only this is no choice of the luckiest.
    };

    struct UnderWay {
        std::uint64_t race = 0;
        std::size_t entry = 0;
        unsigned load = 0;
    };

    void begin(Stage stage, std::vector<Plan> plans, const Bar& bar);
    void measure(std::size_t accepted);
    void advance();
    void after_again();
    void survey(std::uint64_t runs);
    void after_survey();
    void after_sketches();
    void after_bites();
    void after_measuring();
    void bite();
    void accept(std::size_t entry);
    [[nodiscard]] bool strengthen(const Plan& plan, Stage stage);

    [[nodiscard]] std::optional<std::size_t> wanted() const;
    [[nodiscard]] const Plan& plan_of(std::size_t entry) const;
    [[nodiscard]] bool fits(const Plan& plan) const;
    [[nodiscard]] Duration expected(const Plan& plan) const;
    [[nodiscard]] Duration measuring_takes(const Plan& plan) const;
    [[nodiscard]] unsigned load() const;
    [[nodiscard]] std::uint64_t race_under_way() const;

    ObservedRun run_;
    bool searched_;
    SearchOptions options_;
    Duration now_{};
    Stage stage_ = Stage::again;

    std::vector<Plan> plans_in_race_;
    std::vector<std::optional<ObservedRun>> seen_;  ///< The latest failing run of each of them.
    Race race_{{}, {}};
    std::uint64_t race_number_ = 0;
    std::map<std::uint64_t, UnderWay> under_way_;

    Rate original_;
    std::vector<Accepted> accepted_;
    std::size_t chosen_ = 0;
    std::size_t measured_ = 0;  ///< The accepted plan that is being measured.
    std::size_t surveyed_ = 0;  ///< The accepted plan that was the best variant.
    bool strengthened_ = false;
    bool asked_again_ = false;

    unsigned capacity_;
    Duration overhead_ = std::chrono::seconds(3);  ///< Of a run beyond its plan's length.
    std::uint64_t voids_ = 0;
    std::uint64_t plans_ = 0;
    std::uint64_t runs_ = 0;
    bool complete_ = false;
};

/// Why the budget may be too short for this failure, judging by the run itself; empty: it is not.
[[nodiscard]] std::string doubt(const ObservedRun& run, Duration budget, unsigned cores);

}  // namespace squall::harness::shrink
