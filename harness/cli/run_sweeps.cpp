#include "harness/cli/run_sweeps.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "harness/cli/search_tally.hpp"
#include "harness/cli/seed_tally.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/cli/sweep_progress.hpp"
#include "harness/jobs/campaign/admission.hpp"
#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/experiment/budget.hpp"
#include "harness/jobs/experiment/stopwatch.hpp"
#include "harness/jobs/experiment/tested_system.hpp"
#include "harness/jobs/suite/fault_states.hpp"
#include "harness/search/avoidance.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

constexpr auto search_overtime = std::chrono::seconds(15);

void delete_run(const std::string& directory) {
    std::error_code ignored;
    fs::remove_all(directory, ignored);
}

/// The loop over real clusters.
struct ClusterSweep {
    const RunOptions& options;
    const request::Planner& planner;
    std::uint64_t base = 0;
    std::string root =
        options.out;  ///< The parent of the runs. Empty: each is a usual run in runs/.
    SweepMeter meter{.seeds = options.seeds};
    std::function<void()> tick = [] {};  ///< Called several times per second.
    std::atomic<int> stop = 0;           ///< The runs obey this counter instead of the user's.
    std::atomic<unsigned> running = 0;
    std::atomic<unsigned> awaited = 0;  ///< Running plans whose faults end within the overtime.
    std::atomic<std::uint64_t> started = 0;
    std::mutex mutex = {};  ///< Guards `avoidance`.
    search::Avoidance avoidance = {};

    [[nodiscard]] Plan searched_plan(std::uint64_t number) {
        const std::scoped_lock lock(mutex);
        return search::plan_avoiding(avoidance.rates(), base + number, [this](std::uint64_t seed) {
            return planner.searched(seed);
        });
    }

    /// With --keep-going, counts the run. Returns whether it failed; its directory is then gone.
    bool groups_take(campaign::Trial& trial) {
        if (options.groups == nullptr) {
            return false;
        }
        const bool failed = trial.verdict() == TrialVerdict::failed;
        if (failed) {
            const std::string directory = trial.results().directory;
            options.groups->add_failure(trial);
            delete_run(directory);
        } else {
            options.groups->add_other(trial.results().plan);
        }
        const std::scoped_lock lock(mutex);
        avoidance.add(search::ingredients_of(trial.results().plan), failed);
        return failed;
    }

    [[nodiscard]] bool groups_failed() const {
        return options.groups != nullptr && options.groups->failed();
    }

    [[nodiscard]] bool mostly_failed() const {
        return options.groups != nullptr && options.groups->mostly_failed();
    }

    /// Ends all runs at once, without recovery.
    void abandon() { stop = 2; }

    [[nodiscard]] std::string directory_for(const Plan& plan, const std::string& name) const {
        return experiment::make_run_directory(plan, root.empty() ? "" : root + "/" + name);
    }

    campaign::Trial run_one(std::uint64_t number, const std::atomic<int>& requests) {
        const Plan plan = options.search ? searched_plan(number) : planner.plan(base + number);
        const std::string name = std::to_string(options.repeat > 0 ? number + 1 : plan.seed);
        const bool fits =
            SweepMeter::Clock::now() + plan.time_limit - search_overtime <= meter.until;
        ++started;
        ++running;
        awaited += fits ? 1U : 0U;
        campaign::Trial trial =
            conduct(options, planner, plan, directory_for(plan, name), requests);
        if (options.search && requests == 0 && is_set_aside(trial.results())) {
            campaign::Trial other =
                conduct(options, planner, plan, directory_for(plan, name + "-again"), requests);
            if (repeat_counts(trial.results().verdict, other.results().verdict)) {
                std::swap(trial, other);
            }
            delete_run(other.results().directory);
        }
        awaited -= fits ? 1U : 0U;
        --running;
        return trial;
    }

    /// `take` gets every run, including the abandoned ones, and must keep or delete its directory.
    void run(const std::function<void(campaign::Trial&)>& take) {
        const std::atomic<int>& requests = watch_stop_signals();
        const auto look = [&] {
            stop = std::max(stop.load(), requests.load());
            tick();
        };
        const auto job = [&](std::uint64_t number) {
            const bool alone = options.jobs == 1 && !options.hunts();
            auto trial =
                std::make_shared<campaign::Trial>(run_one(number, alone ? requests : stop));
            return [&take, &look, trial] {
                look();
                take(*trial);
                return true;
            };
        };
        const unsigned threads = options.jobs > 0 ? options.jobs : campaign::clusters_max();
        stop = requests.load();
        campaign::sweep({.count = options.seeds,
                         .threads = threads,
                         .ahead = threads,
                         .until = meter.until,
                         .stop_requests = &stop,
                         .waiting = look,
                         .in_order = !options.hunts(),
                         .paced = options.jobs == 0},
                        job);
    }
};

class FailureHunt {
  public:
    FailureHunt(const RunOptions& options, const request::Planner& planner, std::uint64_t base)
        : options_(options),
          sweep_{.options = options,
                 .planner = planner,
                 .base = base,
                 .root = experiment::make_output_directory(fmt::format(".search-{}", base),
                                                           options.out)} {
        tally_.required = classes_to_hit(options, planner.common());
        tally_.runs_wanted = options.repeat;
        if (!options.time.empty()) {
            // The calibration may use at most half of the time.
            const Duration time = experiment::read_budget("--for", options.time);
            sweep_.meter.until = std::max(options.begun + time, sweep_.meter.begun + time / 2);
        }
    }

    FailureHunt(const FailureHunt&) = delete;
    FailureHunt& operator=(const FailureHunt&) = delete;

    ~FailureHunt() {
        if (std::error_code ignored; kept_) {
            fs::remove(sweep_.root, ignored);  // It is not empty if the run is still there.
        } else {
            delete_run(sweep_.root);
        }
    }

    int run(std::optional<experiment::FailedCalibration> calibration) {
        if (calibration) {
            const std::string directory = calibration->directory;
            kept_ = trial_of(std::move(*calibration), directory);
            failed_ = true;
        } else {
            run_clusters();
        }
        const RunVerdict verdict = failed_ || sweep_.groups_failed() ? RunVerdict::invalid
                                   : sweep_.mostly_failed()          ? RunVerdict::unknown
                                                                     : tally_.verdict();
        suite::SweepSummary summary =
            summary_of(tally_.total, sweep_.base, tally_.elapsed, verdict);
        summary.seeds = std::max<std::uint64_t>(sweep_.started, failed_ ? 1 : 0);
        summary.covered = covered_;
        // Runs that were set aside or cut short used their seeds, but prove nothing.
        summary.unknown += sweep_.started - tally_.total.runs;
        summary.hollow += sweep_.started - tally_.total.runs;
        const bool written = write_sweep_summary(options_.summary, summary);
        print(verdict);
        if (verdict == RunVerdict::valid) {
            kept_.reset();
            return exit_code(written ? verdict : RunVerdict::void_run);
        }
        if (sweep_.groups_failed()) {
            kept_.reset();
        } else if (kept_) {
            report(*kept_);
        }
        return exit_code(verdict);
    }

  private:
    void run_clusters() {
        sweep_.tick = [this] { tick(); };
        try {
            sweep_.run([this](campaign::Trial& trial) { take(trial); });
        } catch (const Failure&) {
            // A run that could not start must not hide the violation of another.
            if (!failed_ && !sweep_.groups_failed()) {
                kept_.reset();
                throw;
            }
        }
        SweepMeter::clear();
    }

    /// A run that violates liveness is the last to end, so only plans that are too long are cut.
    void tick() {
        const bool late = SweepMeter::Clock::now() - search_overtime > sweep_.meter.until;
        if (sweep_.stop > 0 || (late && sweep_.awaited == 0 && tally_.runs() > sweep_.running)) {
            sweep_.abandon();
        }
        sweep_.meter.show(tally_.total, sweep_.running);
    }

    void take(campaign::Trial& trial) {
        const Results& results = trial.results();
        const bool failed = results.verdict == RunVerdict::invalid;
        if (failed_ || (sweep_.stop > 0 && !failed)) {
            return delete_run(results.directory);
        }
        const SearchTally::Kind kind = tally_.count(results);
        for (const auto& [pair, times] : suite::fault_states(trial.record().events)) {
            covered_[pair] += times;
        }
        if (sweep_.groups_take(trial)) {
            return;
        }
        failed_ = failed;
        if (failed || tally_.hopeless()) {
            sweep_.abandon();
        } else if (kind <= kept_kind_) {
            return delete_run(results.directory);
        }
        if (kept_) {
            delete_run(kept_->results().directory);
        }
        kept_kind_ = kind;
        kept_ = std::move(trial);
    }

    void print(RunVerdict verdict) const {
        const std::string origin =
            options_.search ? fmt::format("the search with seed {}", sweep_.base) : "the plan";
        const std::string runs = report::counted(tally_.runs(), "run");
        const double seconds = experiment::seconds_since(options_.begun);
        if (failed_) {
            return print_out("found a failure after {:.1f} s and {} of {}{}:\n",
                             seconds,
                             runs,
                             origin,
                             tally_.runs() == 0 ? ", while measuring elections" : "");
        }
        const std::uint64_t unfinished = sweep_.started - tally_.runs();
        print_out(
            "{}: {} of {} in {:.0f} s, {} ok operations{}{}{}{}\n",
            verdict == RunVerdict::valid     ? "VALID"
            : verdict == RunVerdict::invalid ? "INVALID"
            : verdict == RunVerdict::unknown ? "UNKNOWN"
                                             : "VOID",
            runs,
            origin,
            seconds,
            tally_.total.ok_operations,
            unfinished > 0 ? fmt::format("; {} more cut short", unfinished) : "",
            watch_stop_signals() > 0 ? "; interrupted" : "",
            ignored_words(sweep_.planner.common().ignored_checks, tally_.total.ignored_violations),
            tally_.explanation());
    }

    void report(campaign::Trial& trial) const {
        Results& results = trial.results();
        if (!failed_) {
            print_out("\none of these runs:\n");
        }
        const std::string before = results.directory;
        results.tested = experiment::find_tested_system(results.plan, before).tested;
        if (options_.out.empty()) {
            Plan named = results.plan;
            named.fault_classes = {options_.search ? "search" : "replay"};
            static_cast<void>(experiment::exit_after_writing(
                0, [&] { results.directory = experiment::make_run_directory(named, ""); }));
        } else {
            results.directory = options_.out;
        }
        if (results.verdict == RunVerdict::void_run) {
            // Its reason may name a node's log.
            results.remarks.push_back(fmt::format("{} was moved to {}", before, results.directory));
        }
        report_run(options_, trial);
    }

    const RunOptions& options_;
    ClusterSweep sweep_;
    SearchTally tally_;
    suite::Coverage covered_;
    std::optional<campaign::Trial> kept_;
    SearchTally::Kind kept_kind_ = SearchTally::Kind::valid;
    bool failed_ = false;
};

}  // namespace

int hunt_failure(const RunOptions& options,
                 const request::Planner& planner,
                 std::uint64_t base,
                 std::optional<experiment::FailedCalibration> calibration) {
    if (options.search && !calibration) {
        remark("squall: searching with short plans from seed {}{}\n",
               base,
               options.time.empty() ? "" : " for " + options.time);
    } else if (!options.search) {
        remark("squall: running the plan until it fails, at most {}\n",
               report::counted(options.repeat, "time"));
    }
    return FailureHunt(options, planner, base).run(std::move(calibration));
}

int run_seeds(const RunOptions& options,
              const request::Planner& planner,
              std::uint64_t base,
              std::optional<experiment::FailedCalibration> calibration) {
    ClusterSweep sweep{.options = options, .planner = planner, .base = base};
    SeedTally tally{.first = base, .wanted = options.seeds};
    const int invalid = exit_code(RunVerdict::invalid);
    std::optional<int> bad;
    std::string passed;
    std::string last;
    const auto take = [&](campaign::Trial& trial) {
        const Results& results = trial.results();
        const bool failed = results.verdict == RunVerdict::invalid;
        if (sweep.groups_take(trial)) {
            ++tally.begun;
            tally.elapsed += results.elapsed;
            return tally.total.add(results);
        }
        if (bad && (bad == invalid || !failed)) {
            return delete_run(results.directory);
        }
        ++tally.begun;
        if (failed) {
            sweep.abandon();
        }
        delete_run(passed);
        const int code = report_run(options, trial);
        if (tally.count(results, code, watch_stop_signals() > 0) == SeedTally::Next::end) {
            bad = code;
            sweep.abandon();
        } else if (code == 0) {
            remark("squall: seed {} ({} of {}): {}\n",
                   results.plan.seed,
                   tally.begun,
                   options.seeds,
                   report::headline(results));
        }
        last = results.directory;
        passed = code == 0 ? last : "";
    };
    sweep.run(take);
    if (bad != invalid && calibration) {
        last = sweep.directory_for(calibration->run.record.plan, "calibration");
        campaign::Trial failure = trial_of(std::move(*calibration), last);
        bad = report_run(options, failure);
    }
    if (options.out.empty() && !last.empty()) {
        experiment::point_latest_at(last);
    }
    if (!bad && !sweep.groups_failed() && !sweep.mostly_failed()) {
        print_out("\n{}\n", tally.summary());
    }
    return bad.value_or(tally.exit_code());
}

int repeat_plan(const RunOptions& options, const request::Planner& planner) {
    std::map<RunVerdict, std::uint64_t> counts;
    std::map<RunVerdict, std::string> kept;
    std::uint64_t done = 0;
    std::set<std::string> violated;
    const auto take = [&](campaign::Trial& trial) {
        const Results& results = trial.results();
        violated.merge(ignored_violations(results.checks));
        // An interrupted run counts only if it has found something.
        if (watch_stop_signals() == 0 || results.verdict == RunVerdict::invalid) {
            remark("squall: run {} of {}: {}\n", ++done, options.repeat, report::headline(results));
            if (counts[results.verdict]++ == 0) {
                kept[results.verdict] = results.directory;
                report_run(options, trial);
                return;
            }
        }
        delete_run(results.directory);
    };
    ClusterSweep{.options = options, .planner = planner}.run(take);
    using enum RunVerdict;
    const RunVerdict verdict = counts[invalid] > 0              ? invalid
                               : counts[void_run] > 0           ? void_run
                               : counts[valid] < options.repeat ? unknown
                                                                : valid;
    if (options.out.empty() && !kept.empty()) {
        experiment::point_latest_at(kept.contains(verdict) ? kept[verdict] : kept.begin()->second);
    }
    print_out("\nthe plan failed in {} of {}; {} valid, {} unknown, {} void{}{}\n",
              counts[invalid],
              report::counted(done, "run"),
              counts[valid],
              counts[unknown],
              counts[void_run],
              done < options.repeat ? "; interrupted" : "",
              ignored_words(planner.common().ignored_checks, violated));
    return exit_code(verdict);
}

}  // namespace squall::harness::cli
