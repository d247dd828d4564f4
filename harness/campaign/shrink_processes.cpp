#include "harness/campaign/shrink_processes.hpp"

#include <atomic>
#include <condition_variable>
#include <deque>
#include <exception>
#include <filesystem>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "harness/campaign/attempts_log.hpp"
#include "harness/campaign/shrink_work.hpp"
#include "harness/campaign/side_by_side.hpp"
#include "harness/experiment/live_line.hpp"
#include "harness/experiment/process_run.hpp"
#include "harness/experiment/read_files.hpp"
#include "harness/experiment/run_directory.hpp"
#include "harness/remark.hpp"
#include "harness/shrink/search.hpp"
#include "harness/shrink/size.hpp"
#include "history/random.hpp"

namespace squall::harness::campaign {
namespace {

namespace fs = std::filesystem;
using shrink::NextRun;
using shrink::RunResult;
using shrink::Search;
using shrink::Shrunk;

constexpr auto look_interval = std::chrono::milliseconds(200);
/// Of failing runs so many are on disk at once: the result is nearly always among the latest.
constexpr std::size_t kept_max = 12;

std::string name_of(const Plan& plan) {
    return fmt::format("{:016x}", history::stream_hash(to_json(plan)));
}

const char* doing(Search::Stage stage) {
    switch (stage) {
        case Search::Stage::again:
            return "running the same workload and faults up to the violation again";
        case Search::Stage::sketches:
            return "trying small plans that may fail in the same way";
        case Search::Stage::bites:
            return "leaving things out";
        case Search::Stage::measure:
            return "measuring how often the result fails";
        case Search::Stage::over:
            break;
    }
    return "ending";
}

class ProcessShrinking final : public ShrinkWork {
  public:
    ProcessShrinking(const FailedRun& run, const ShrinkOptions& options)
        : ShrinkWork(run, options),
          log_(directory() + "/" + attempts_file,
               fmt::format("{} {}", run.check, history::stream_hash(to_json(run.observed.plan))),
               fingerprint_of(run, options)),
          cores_(std::max(1U, std::thread::hardware_concurrency())),
          search_(run.observed,
                  {.budget = options.budget,
                   .cores = cores_,
                   .confirm_runs = options.confirm_runs,
                   .recall = [this](const Plan& plan) { return known(plan); }}) {
        if (!log_.forgotten().empty()) {
            remark("squall: results of earlier attempts to shrink this run are not used: {}\n",
                   log_.forgotten());
        }
        if (log_.size() > 0) {
            remark("squall: the results of {} plans are known from an earlier attempt\n",
                   log_.size());
        }
    }

  protected:
    [[nodiscard]] Shrunk search() override {
        if (const std::string doubt = shrink::doubt(run().observed, options().budget, cores_);
            !doubt.empty()) {
            remark("squall: {}; if it does not come again, allow more with --budget\n", doubt);
        }
        // A run of a few operations needs hardly half a core.
        side_by_side(2 * cores_, [this] { work(); });
        Shrunk shrunk{.plan = search_.best(),
                      .base = search_.original(),
                      .confirmed = search_.rate(),
                      .complete = search_.complete(),
                      .attempts = search_.plans(),
                      .runs = search_.runs()};
        const std::string kept = failed_ + name_of(shrunk.plan) + "/history.jsonl";
        if (std::error_code ignored; !shrunk.plan.operations && fs::exists(kept, ignored)) {
            shrunk.operations =
                shrink::operations_of(experiment::read_history(kept), shrunk.plan).size();
        }
        return shrunk;
    }

    [[nodiscard]] std::string advice() const override {
        const shrink::Rate& rate = search_.original();
        return rate.runs == 0
                   ? "allow more time with --budget"
                   : fmt::format(
                         "it comes in fewer than one of {} runs, which is too rare for a "
                         "budget of {:.0f} s; allow more with --budget",
                         rate.runs,
                         history::to_seconds(options().budget));
    }

    void keep(const Shrunk& shrunk) override {
        std::error_code error;
        for (const auto& entry : fs::directory_iterator(failed_ + name_of(shrunk.plan), error)) {
            const fs::path target = fs::path(directory()) / entry.path().filename();
            fs::remove_all(target, error);
            fs::rename(entry.path(), target, error);
        }
        for (const auto& entry : fs::directory_iterator(directory(), error)) {
            if (entry.path().string().starts_with(failed_)) {
                fs::remove_all(entry.path(), error);
            }
        }
        experiment::write_file(directory() + "/plan.json", to_json(shrunk.plan));
        const std::string kept = directory() + "/results.json";
        if (!fs::exists(kept, error)) {
            return;  // No run failed again: there is only the plan.
        }
        Results results = experiment::read_results(kept, shrunk.plan);
        note(shrunk, results);
        experiment::write_reports(
            directory(),
            results,
            experiment::read_history(directory() + "/history.jsonl"),
            experiment::load_node_traces(directory(), NodeNames(shrunk.plan)));
    }

  private:
    static experiment::Fingerprint fingerprint_of(const FailedRun& run,
                                                  const ShrinkOptions& options) {
        experiment::Fingerprint fingerprint;
        fingerprint.add_command(experiment::node_command(run.observed.plan, options.node_binary));
        return fingerprint;
    }

    [[nodiscard]] shrink::Rate known(const Plan& plan) const {
        const std::optional<shrink::Tried> tried = log_.recall(plan);
        return tried ? tried->rate : shrink::Rate{};
    }

    /// Of each worker.
    void work() {
        std::unique_lock lock(mutex_);
        try {
            while (!search_.over()) {
                if (interrupted()) {
                    search_.stop();
                } else if (const auto trial = search_.next(elapsed())) {
                    lock.unlock();
                    const RunResult result = carry_out(*trial);
                    lock.lock();
                    learn(*trial, result);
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

    /// Without the lock.
    RunResult carry_out(const NextRun& trial) {
        const Clock::duration begun = elapsed();
        std::atomic<int> stop{0};
        const std::string directory = experiment::make_run_directory(
            trial.plan, fmt::format("{}/trial-{}", this->directory(), trial.number));
        const experiment::ProcessRun tried = experiment::run_on_processes(
            trial.plan,
            directory,
            {.node_binary = options().node_binary,
             .on_progress =
                 [&](Time, const Progress&) {
                     const std::lock_guard lock(mutex_);
                     report();
                     // Twice: at once, without recovery.
                     stop = !interrupted() && search_.waits_for(trial.number) ? 0 : 2;
                 },
             .stop_requests = &stop,
             .until_violation = true,
             .until_check = run().check});
        RunResult result{.failed = fails(tried.results), .took = elapsed() - begun};
        result.is_void = !result.failed && tried.results.verdict == RunVerdict::void_run;
        std::error_code ignored;
        if (result.failed) {
            if (const auto seen = failed_run(directory,
                                             tried.results,
                                             tried.record.realised,
                                             tried.record.events,
                                             run().check)) {
                result.seen = seen->observed;
            }
            experiment::write_process_run(directory, tried);
            const std::lock_guard lock(mutex_);
            keep_failed(directory, failed_ + name_of(trial.plan));
        }
        fs::remove_all(directory, ignored);
        return result;
    }

    /// Of each plan its latest failing run stays.
    void keep_failed(const std::string& directory, const std::string& target) {
        std::error_code ignored;
        fs::remove_all(target, ignored);
        fs::rename(directory, target, ignored);
        std::erase(kept_, target);
        kept_.push_back(target);
        if (kept_.size() > kept_max) {
            const std::size_t oldest = kept_.front() == failed_ + name_of(search_.best()) ? 1 : 0;
            fs::remove_all(kept_[oldest], ignored);
            kept_.erase(kept_.begin() + static_cast<std::ptrdiff_t>(oldest));
        }
    }

    void learn(const NextRun& trial, const RunResult& result) {
        if (!result.is_void) {
            shrink::Rate rate = known(trial.plan);
            ++rate.runs;
            rate.failed += result.failed ? 1U : 0U;
            log_.learn(trial.plan, {.fails = rate.failed > 0, .rate = rate});
        }
        search_.ended(trial.number, result);
        report();
        changed_.notify_all();
    }

    /// A line of progress: in place on a terminal, and else one for each stage.
    void report() {
        if (!experiment::on_terminal()) {
            if (told_ != search_.stage() && !search_.over()) {
                told_ = search_.stage();
                remark("squall: {} ({:.0f} s)\n", doing(*told_), history::to_seconds(elapsed()));
            }
            return;
        }
        const shrink::Rate rate = search_.rate();
        show(fmt::format("  {:.0f} s  {}; {} runs; {}, failed {} of {}",
                         history::to_seconds(elapsed()),
                         doing(search_.stage()),
                         search_.runs(),
                         shrink::to_text(size(search_.best())),
                         rate.failed,
                         rate.runs));
    }

    AttemptsLog log_;
    std::string failed_ = directory() + "/failed-";
    const unsigned cores_;
    std::mutex mutex_;  ///< Of all below, and of the log.
    std::condition_variable changed_;
    Search search_;
    std::deque<std::string> kept_;  ///< Directories of failing runs, the latest last.
    std::optional<Search::Stage> told_;
};

}  // namespace

int shrink_on_processes(const FailedRun& run, const ShrinkOptions& options) {
    return ProcessShrinking(run, options).go();
}

}  // namespace squall::harness::campaign
