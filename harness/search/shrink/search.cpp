#include "harness/search/shrink/search.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "harness/search/shrink/bites.hpp"
#include "harness/search/shrink/last_burst.hpp"
#include "harness/search/shrink/plan_edits.hpp"
#include "harness/search/shrink/sketches.hpp"

namespace squall::harness::shrink {
namespace {

using std::chrono::seconds;

/// To find out how often the original fails.
constexpr Bar again_bar{.runs = 6, .failures = 2};
/// A small plan is worth having if it fails in most runs.
constexpr Bar sketch_bar{.runs = 4, .failures = 3};
/// Making it smaller still is worth little if it fails less often then.
constexpr Bar smaller_sketch_bar{.runs = 7, .failures = 6};
/// Of a long run, what fails now and then is worth having, too.
constexpr Bar workload_bar{.runs = 4, .failures = 2};
/// When nothing has failed again so far, one failure is a beginning.
constexpr Bar any_bar{.runs = 1000, .failures = 1};
constexpr std::uint32_t repeats_max = 4;
/// A machine that cannot carry out so many runs will not carry out the next one.
constexpr std::uint64_t voids_max = 8;

/// A run of a whole workload needs a core, and one of a few operations hardly half of it.
unsigned load_of(const Plan& plan) {
    return plan.operations ? 1 : 2;
}

double failing_share(const Rate& rate) {
    return rate.runs == 0 ? 0 : static_cast<double>(rate.failed) / static_cast<double>(rate.runs);
}

/// Clearly in most runs: who runs it again three times will see it.
bool is_reliable(const Rate& rate) {
    return rate.runs > 0 && 10 * rate.failed >= 7 * rate.runs;
}

}  // namespace

Search::Search(ObservedRun run, SearchOptions options)
    : run_(std::move(run)),
      searched_(is_searched(run_.plan)),
      options_(std::move(options)),
      accepted_{{.plan = up_to(run_.plan, run_.violation), .found = {}, .measured = {}}},
      capacity_(2 * std::max(1U, options_.cores)) {
    if (searched_) {
        accepted_.front().plan = run_.plan;
        survey(again_bar.runs);
    } else {
        begin(Stage::again, {accepted_.front().plan}, again_bar);
    }
}

std::optional<NextRun> Search::next(Duration now) {
    now_ = now;
    while (!over()) {
        const std::optional<std::size_t> entry = wanted();
        const bool possible = entry && fits(plan_of(*entry));
        if (!possible) {
            if (race_under_way() > 0 && (stage_ == Stage::measure || !race_.over())) {
                return std::nullopt;
            }
            advance();
            continue;
        }
        const Plan& plan = plan_of(*entry);
        if (load() + load_of(plan) > capacity_) {
            return std::nullopt;
        }
        if (stage_ != Stage::measure) {
            plans_ += race_.rate(*entry).runs == 0 && !race_.runs(*entry) ? 1U : 0U;
            race_.begun(*entry);
        }
        const std::uint64_t number = ++runs_;
        under_way_[number] = {.race = race_number_, .entry = *entry, .load = load_of(plan)};
        return NextRun{.number = number, .plan = plan};
    }
    return std::nullopt;
}

void Search::ended(std::uint64_t number, const RunResult& result) {
    const auto found = under_way_.find(number);
    const UnderWay run = found->second;
    under_way_.erase(found);
    if (over() || run.race != race_number_) {
        return;  // It may have been cut short.
    }
    if (result.is_void) {
        capacity_ = std::max(2U, capacity_ - 1);
        if (++voids_ >= voids_max) {
            return stop();
        }
    }
    const Plan& plan = plan_of(run.entry);
    if (!result.is_void && !result.failed) {
        overhead_ = std::max<Duration>(seconds(1), result.took - plan.time_limit);
    }
    if (stage_ == Stage::measure) {
        Rate& measured = accepted_[measured_].measured;
        measured.runs += result.is_void ? 0U : 1U;
        measured.failed += result.failed ? 1U : 0U;
    } else if (result.is_void) {
        race_.void_run(run.entry);
    } else {
        race_.ended(run.entry, result.failed);
        if (result.seen) {
            seen_[run.entry] = result.seen;
        }
    }
}

bool Search::waits_for(std::uint64_t number) const {
    const auto found = under_way_.find(number);
    return !over() && found != under_way_.end() && found->second.race == race_number_;
}

Rate Search::rate() const {
    const Accepted& best = accepted_[chosen_];
    if (searched_ && chosen_ == surveyed_) {
        // A rare failure may miss all fresh runs, and no bar has selected the earlier ones.
        return {best.found.failed + best.measured.failed, best.found.runs + best.measured.runs};
    }
    return best.measured.runs > 0 ? best.measured : best.found;
}

// ---- what comes next

void Search::begin(Stage stage, std::vector<Plan> plans, const Bar& bar) {
    std::vector<Rate> known;
    std::ranges::transform(plans, std::back_inserter(known), options_.recall);
    stage_ = stage;
    ++race_number_;
    seen_.assign(plans.size(), std::nullopt);
    plans_in_race_ = std::move(plans);
    race_ = Race(known, bar);
}

void Search::measure(std::size_t accepted) {
    begin(Stage::measure, {}, {});
    measured_ = accepted;
}

void Search::advance() {
    switch (stage_) {
        case Stage::again:
            return searched_ ? after_survey() : after_again();
        case Stage::sketches:
            return after_sketches();
        case Stage::bites:
            return after_bites();
        case Stage::measure:
            return after_measuring();
        case Stage::over:
            return;
    }
}

void Search::survey(std::uint64_t runs) {
    std::vector<Plan> plans{run_.plan};
    if (auto bursts = last_burst_repeated(run_)) {
        plans.push_back(std::move(*bursts));
    }
    if (!run_.faults.empty()) {
        Plan realised = run_.plan;
        realised.faults = run_.faults;
        plans.push_back(cut_at(realised, realised.time_limit));
    }
    begin(Stage::again, std::move(plans), {.runs = runs, .failures = 0});
}

void Search::after_survey() {
    original_ = race_.rate(0);
    accepted_.front().found = original_;
    std::vector<Plan> plans = sketches(run_);
    if (auto burst = last_burst(run_); burst && burst->faults.size() < run_.plan.faults.size()) {
        plans.push_back(std::move(*burst));
    }
    if (Plan cut = up_to(run_.plan, run_.violation); cut.time_limit < run_.plan.time_limit) {
        plans.push_back(std::move(cut));
    }
    if (const std::size_t leading = race_.leading().value_or(0); leading > 0) {
        accept(leading);
        surveyed_ = chosen_;
    }
    return asked_again_ ? stop() : begin(Stage::sketches, std::move(plans), sketch_bar);
}

void Search::after_again() {
    original_ = race_.rate(0);
    accepted_.front().found = original_;
    if (asked_again_) {
        // Nothing else has failed either.
        return original_.failed > 0 ? bite() : stop();
    }
    std::vector<Plan> plans = sketches(run_);
    std::ranges::move(last_moments(run_), std::back_inserter(plans));
    begin(Stage::sketches, std::move(plans), sketch_bar);
}

void Search::after_sketches() {
    if (const auto winner = race_.winner()) {
        accept(*winner);
        return bite();
    }
    const double needed = searched_ ? failing_share(rate()) : 0;
    if (const auto leading = race_.leading();
        leading && failing_share(race_.rate(*leading)) >= needed) {
        const Plan plan = plans_in_race_[*leading];
        accept(*leading);
        if (!strengthened_ && strengthen(plan, Stage::sketches)) {
            return;
        }
        return bite();
    }
    if (accepted_.size() > 1 || original_.failed > 0) {
        return bite();
    }
    asked_again_ = true;
    if (searched_) {
        return survey(any_bar.runs);
    }
    begin(Stage::again, {accepted_.front().plan}, any_bar);
    race_ = Race({original_}, any_bar);
}

void Search::after_bites() {
    if (const auto winner = race_.winner()) {
        accept(*winner);
        return bite();
    }
    complete_ = race_.over();
    measure(accepted_.size() - 1);
}

void Search::after_measuring() {
    const Accepted& result = accepted_[measured_];
    if (searched_ && measured_ > surveyed_ && result.measured.runs > 0 &&
        2 * failing_share(result.measured) < failing_share(accepted_[surveyed_].found)) {
        chosen_ = measured_ - 1;
        return measure(chosen_);
    }
    if (result.measured.failed == 0 && result.measured.runs > 0 && measured_ > surveyed_) {
        return measure(measured_ - 1);  // It was accepted for failures that were luck.
    }
    const Rate before = accepted_[chosen_].measured;
    if (before.failed == 0 ||
        result.measured.failed * before.runs > before.failed * result.measured.runs) {
        chosen_ = measured_;
    }
    if (is_reliable(result.measured) || strengthened_ || !strengthen(result.plan, Stage::bites)) {
        stop();
    }
}

/// Lets the plan do several times what it does once. False: it cannot.
bool Search::strengthen(const Plan& plan, Stage stage) {
    strengthened_ = true;
    std::vector<Plan> plans;
    for (std::uint32_t times = 2; times <= repeats_max; ++times) {
        if (auto more = repeated(plan, times)) {
            plans.push_back(std::move(*more));
        }
    }
    const bool possible = !plans.empty();
    if (possible) {
        begin(stage, std::move(plans), sketch_bar);
    }
    return possible;
}

void Search::bite() {
    const Plan& plan = accepted_.back().plan;
    std::vector<Plan> plans = bites(plan);
    if (plan.operations) {
        return begin(Stage::bites, std::move(plans), smaller_sketch_bar);
    }
    // A shorter run leads to other last moments.
    std::vector<Plan> last = accepted_.size() > 1 ? last_moments(run_) : std::vector<Plan>();
    std::ranges::move(plans, std::back_inserter(last));
    begin(Stage::bites, std::move(last), workload_bar);
}

void Search::accept(std::size_t entry) {
    Accepted accepted{.plan = plans_in_race_[entry], .found = race_.rate(entry), .measured = {}};
    if (const std::optional<ObservedRun>& seen = seen_[entry]) {
        run_ = *seen;
        // Later bursts of a searched plan are further chances to fail.
        if (!accepted.plan.operations && !searched_) {
            accepted.plan = up_to(accepted.plan, run_.violation);
        }
    }
    accepted_.push_back(std::move(accepted));
    chosen_ = accepted_.size() - 1;
}

// ---- how the budget is shared

std::optional<std::size_t> Search::wanted() const {
    if (stage_ != Stage::measure) {
        return race_.next();
    }
    const std::uint64_t runs = accepted_[measured_].measured.runs + race_under_way();
    return runs < options_.confirm_runs ? std::optional<std::size_t>(0) : std::nullopt;
}

const Plan& Search::plan_of(std::size_t entry) const {
    return stage_ == Stage::measure ? accepted_[measured_].plan : plans_in_race_[entry];
}

bool Search::fits(const Plan& plan) const {
    if (runs_ >= options_.runs_max && stage_ != Stage::measure) {
        return false;
    }
    const Duration end = now_ + expected(plan);
    if (runs_ == 0) {
        return now_ < options_.budget;  // The first run comes in any case.
    }
    if (stage_ == Stage::again && !asked_again_) {
        return end <=
               options_.budget / (searched_ ? 2 : 3);  // Sketches may tell more than another run.
    }
    const bool last = stage_ == Stage::again || stage_ == Stage::measure;
    return end + (last ? Duration{} : measuring_takes(plan)) <= options_.budget;
}

Duration Search::expected(const Plan& plan) const {
    return plan.time_limit + overhead_;
}

/// At most a third of the budget: of long runs there are fewer.
Duration Search::measuring_takes(const Plan& plan) const {
    const std::uint64_t side_by_side = std::max(1U, capacity_ / load_of(plan));
    const std::uint64_t rounds = (options_.confirm_runs + side_by_side - 1) / side_by_side;
    // Searched plans start one after another, as the machine admits them.
    return std::min<Duration>((searched_ ? rounds + 1 : rounds) * expected(plan),
                              options_.budget / 3);
}

unsigned Search::load() const {
    unsigned sum = 0;
    for (const auto& [number, run] : under_way_) {
        sum += run.load;
    }
    return sum;
}

std::uint64_t Search::race_under_way() const {
    return static_cast<std::uint64_t>(std::ranges::count_if(
        under_way_, [this](const auto& run) { return run.second.race == race_number_; }));
}

std::string doubt(const ObservedRun& run, Duration budget, unsigned cores) {
    constexpr std::uint64_t enough = 4;
    const Duration once = run.violation.value_or(run.plan.time_limit) + seconds(3);
    const auto tries = static_cast<std::uint64_t>(budget / once) * std::max(1U, cores);
    return tries >= enough
               ? ""
               : fmt::format(
                     "the failure came after {:.0f} s, so the budget allows only {} more "
                     "run{} like it",
                     history::to_seconds(once - seconds(3)),
                     std::max<std::uint64_t>(tries, 1),
                     tries > 1 ? "s" : "");
}

}  // namespace squall::harness::shrink
