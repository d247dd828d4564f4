#include "harness/jobs/campaign/shrink.hpp"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>

#include <fmt/format.h>

#include "harness/jobs/campaign/admission.hpp"
#include "harness/jobs/campaign/attempts_log.hpp"
#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/experiment/live_line.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/search/shrink/search.hpp"
#include "harness/search/shrink/size.hpp"
#include "harness/support/remark.hpp"
#include "history/random.hpp"

namespace squall::harness::campaign {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;
using shrink::NextRun;
using shrink::RunResult;
using shrink::Search;
using shrink::Shrunk;

constexpr auto look_interval = std::chrono::milliseconds(200);
/// The number of failing runs on disk. The result is nearly always among the latest ones.
constexpr std::size_t kept_max = 12;

/// The arguments and the clock of one call of shrink_plan.
struct ShrinkTask {
    Executor& executor;
    const FailedRun& run;
    const std::string& directory;
    const ShrinkOptions& options;
    Clock::time_point begun = Clock::now();
    Clock::time_point shown = {};
    bool live = !options.quiet && experiment::on_terminal();

    [[nodiscard]] Clock::duration elapsed() const { return Clock::now() - begun; }

    [[nodiscard]] bool interrupted() const {
        return (options.stop_requests != nullptr && *options.stop_requests > 0) ||
               (options.abandons_late_runs && elapsed() >= options.budget);
    }

    [[nodiscard]] bool out_of_time() const { return interrupted() || elapsed() >= options.budget; }

    /// Many Rafts cannot run as a single node. That fails the same liveness checks as the original
    /// run, but is a different defect.
    [[nodiscard]] bool is_unsupported_size(const RunRecord& record) const {
        return record.plan.nodes == 1 && run.observed.plan.nodes > 1 &&
               (record.plan.has(Ability::lockstep) ||
                (record.plan.has(Ability::emulation) && run.command == "sim")) &&
               run.observed.served && !shrink::served_since(record.events);
    }

    [[nodiscard]] bool fails(const Trial& trial) const {
        return trial.verdict(run.check) == TrialVerdict::failed &&
               !is_unsupported_size(trial.record()) &&
               (options.group.empty() || trial.shows(options.group));
    }

    void show(const std::string& state, const Plan& best) {
        if (live && Clock::now() - shown >= look_interval) {
            shown = Clock::now();
            experiment::show_in_place(fmt::format(
                "  {:.0f} s  {}; smallest so far: {}",
                history::to_seconds(elapsed()),
                state,
                shrink::to_text(shrink::size_of(best, run.observed.operations.size()))));
        }
    }
};

Shrunk shrink_exactly(ShrinkTask& task) {
    std::uint64_t tried = 0;
    shrink::SessionOptions session;
    session.shrinker.attempts_max = task.options.attempts_max;
    const bool grouped = !task.options.group.empty();
    // A group can depend on later violations of other checks.
    const TrialOptions brief{.self_check = experiment::SelfCheck::never,
                             .records = grouped,
                             .messages = grouped,
                             .cutoff = {.check = grouped ? "" : task.run.check}};
    bool reproduced = false;
    bool cancelled = false;
    TrialOptions candidate = brief;
    candidate.cutoff.cancellation = [&] {
        cancelled = reproduced && task.out_of_time();
        return cancelled;
    };
    session.run = [&](const Plan& plan) {
        const bool failed = task.fails(task.executor.run(plan, candidate)) && !cancelled;
        reproduced = reproduced || failed;
        return failed;
    };
    session.confirm = [&](const Plan& plan) {
        if (task.directory.empty()) {
            return task.fails(task.executor.run(plan, brief));
        }
        Trial trial = task.executor.run(plan, {.traces = true});
        trial.focus(task.options.group);
        trial.keep(task.directory);
        return task.fails(trial);
    };
    session.stop = [&](const Plan& best) {
        task.show(fmt::format("shrinking, {} plans tried", tried++), best);
        return task.out_of_time() || tried > task.options.runs_max;
    };
    Shrunk shrunk = shrink::shrink(task.run.observed, session);
    shrunk.complete = shrunk.complete && !cancelled;
    return shrunk;
}

const char* doing(Search::Stage stage) {
    switch (stage) {
        case Search::Stage::again:
            return "running the same workload and faults up to the violation again";
        case Search::Stage::sketches:
            return "trying small plans that may fail in the same way";
        case Search::Stage::bites:
            return "removing faults and operations";
        case Search::Stage::measure:
            return "measuring how often the result fails";
        case Search::Stage::over:
            break;
    }
    return "ending";
}

experiment::Fingerprint fingerprint_of(const ShrinkTask& task) {
    experiment::Fingerprint fingerprint;
    fingerprint.add_command(task.executor.command(task.run.observed.plan));
    fingerprint.add_program(task.run.observed.plan);
    return fingerprint;
}

class RepeatedShrinking {
  public:
    explicit RepeatedShrinking(ShrinkTask& task)
        : task_(task),
          log_(task.directory + "/" + attempts_file,
               fmt::format(
                   "{} {}", task.run.check, history::stream_hash(to_json(task.run.observed.plan))),
               fingerprint_of(task)),
          searched_(shrink::is_searched(task.run.observed.plan)),
          cores_(!searched_              ? std::max(1U, std::thread::hardware_concurrency())
                 : task.options.jobs > 0 ? task.options.jobs
                                         : clusters_max()),
          search_(task.run.observed,
                  {.budget = task.options.budget,
                   .cores = cores_,
                   .confirm_runs = task.options.confirm_runs,
                   .runs_max = task.options.runs_max,
                   .recall = [this](const Plan& plan) { return log_.recall(plan); }}) {}

    [[nodiscard]] Shrunk go() {
        if (!task_.options.quiet) {
            announce();
        }
        task_.executor.prepare(task_.run.observed.plan);
        // A run of a few operations needs less than half a core.
        const unsigned workers = searched_ ? cores_ : 2 * cores_;
        sweep({.count = workers, .threads = workers, .ahead = workers}, [this](std::uint64_t) {
            work();
            return [] { return true; };
        });
        Shrunk shrunk{.plan = search_.best(),
                      .base = search_.original(),
                      .confirmed = search_.rate(),
                      .complete = search_.complete(),
                      .attempts = search_.plans(),
                      .runs = search_.runs(),
                      .same_runs = search_.rate_is_original()};
        if (shrunk.reproduced()) {
            keep_result(shrunk);
        }
        return shrunk;
    }

  private:
    void announce() const {
        if (!log_.forgotten().empty()) {
            remark("squall: results of earlier attempts to shrink this run are not used: {}\n",
                   log_.forgotten());
        }
        if (log_.size() > 0) {
            remark("squall: the results of {} plans are known from an earlier attempt\n",
                   log_.size());
        }
        const std::string doubt = shrink::doubt(task_.run.observed, task_.options.budget, cores_);
        if (!doubt.empty()) {
            remark("squall: {}; if it does not recur, allow more with --budget\n", doubt);
        }
    }

    [[nodiscard]] std::string failing_run_of(const Plan& plan) const {
        return fmt::format(
            "{}/failed-{:016x}", task_.directory, history::stream_hash(to_json(plan)));
    }

    void keep_result(Shrunk& shrunk) const {
        std::error_code error;
        for (const auto& entry : fs::directory_iterator(failing_run_of(shrunk.plan), error)) {
            fs::rename(entry.path(), fs::path(task_.directory) / entry.path().filename(), error);
        }
        for (const std::string& kept : kept_) {
            fs::remove_all(kept, error);
        }
        experiment::write_file(task_.directory + "/plan.json", to_json(shrunk.plan));
        const std::string events = task_.directory + "/history.jsonl";
        if (!shrunk.plan.operations && fs::exists(events, error)) {
            shrunk.operations =
                shrink::operations_of(experiment::read_history(events), shrunk.plan).size();
        }
    }

    void work() {
        std::unique_lock lock(mutex_);
        try {
            while (!search_.over()) {
                if (task_.interrupted()) {
                    search_.stop();
                } else if (const auto next = next_run()) {
                    lock.unlock();
                    const RunResult result = carry_out(*next);
                    lock.lock();
                    --running_;
                    learn(*next, result);
                } else {
                    report();
                    changed_.wait_for(lock, look_interval);
                }
            }
        } catch (...) {
            if (!lock.owns_lock()) {
                lock.lock();
            }
            search_.stop();
            changed_.notify_all();
            throw;
        }
        changed_.notify_all();
    }

    std::optional<NextRun> next_run() {
        if (searched_ && task_.options.jobs == 0 &&
            !admission_.has_room(task_.elapsed(), running_, machine_load())) {
            return std::nullopt;
        }
        std::optional<NextRun> next = search_.next(task_.elapsed());
        if (next) {
            admission_.start();
            ++running_;
        }
        return next;
    }

    /// Called without the lock.
    RunResult carry_out(const NextRun& next) {
        const Clock::duration begun = task_.elapsed();
        const std::string& check = task_.run.check;
        std::atomic<int> stop{0};
        TrialOptions options = until_violation(check, task_.directory, &stop);
        options.process.on_progress = [&](Time, const Progress&) {
            const std::scoped_lock lock(mutex_);
            report();
            // Two requests end a run at once, without recovery.
            stop = !task_.interrupted() && search_.waits_for(next.number) ? 0 : 2;
        };
        Trial trial = task_.executor.run(next.plan, options);
        RunResult result{.failed = task_.fails(trial), .took = task_.elapsed() - begun};
        result.is_void = !result.failed && trial.results().verdict == RunVerdict::void_run;
        if (result.failed) {
            const RunRecord& record = trial.record();
            result.seen =
                failed_run("", trial.results(), record.realised, record.events, check)->observed;
            const std::string written = fmt::format("{}/trial-{}", task_.directory, next.number);
            trial.focus(task_.options.group);
            trial.keep(written);
            const std::scoped_lock lock(mutex_);
            keep_failed(written, failing_run_of(next.plan));
        }
        return result;
    }

    /// Keeps the latest failing run of each plan.
    void keep_failed(const std::string& directory, const std::string& target) {
        std::error_code ignored;
        fs::remove_all(target, ignored);
        fs::rename(directory, target, ignored);
        std::erase(kept_, target);
        kept_.push_back(target);
        if (kept_.size() > kept_max) {
            const std::size_t oldest = kept_.front() == failing_run_of(search_.best()) ? 1 : 0;
            fs::remove_all(kept_[oldest], ignored);
            kept_.erase(kept_.begin() + static_cast<std::ptrdiff_t>(oldest));
        }
    }

    void learn(const NextRun& next, const RunResult& result) {
        if (!result.is_void) {
            shrink::Rate rate = log_.recall(next.plan);
            ++rate.runs;
            rate.failed += result.failed ? 1U : 0U;
            log_.learn(next.plan, rate);
        }
        search_.ended(next.number, result);
        report();
        changed_.notify_all();
    }

    /// Shows progress in place on a terminal, and otherwise with one line for each stage.
    void report() {
        const char* stage = doing(search_.stage());
        if (!task_.live && !task_.options.quiet && told_ != search_.stage() && !search_.over()) {
            told_ = search_.stage();
            remark("squall: {} ({:.0f} s)\n", stage, history::to_seconds(task_.elapsed()));
        }
        const shrink::Rate rate = search_.rate();
        task_.show(
            fmt::format(
                "{}; {} runs; failed {} of {}", stage, search_.runs(), rate.failed, rate.runs),
            search_.best());
    }

    ShrinkTask& task_;
    AttemptsLog log_;
    const bool searched_;
    const unsigned cores_;
    std::mutex mutex_;  ///< Guards the log and the members below.
    std::condition_variable changed_;
    Search search_;
    Admission admission_;
    unsigned running_ = 0;
    std::deque<std::string> kept_;  ///< Directories of failing runs, the latest last.
    std::optional<Search::Stage> told_;
};

}  // namespace

Shrunk shrink_plan(Executor& executor,
                   const FailedRun& run,
                   const std::string& directory,
                   const ShrinkOptions& options) {
    ShrinkTask task{.executor = executor, .run = run, .directory = directory, .options = options};
    Shrunk shrunk = executor.deterministic() ? shrink_exactly(task) : RepeatedShrinking(task).go();
    if (task.live) {
        experiment::clear_in_place();
    }
    return shrunk;
}

}  // namespace squall::harness::campaign
