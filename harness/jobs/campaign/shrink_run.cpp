#include "harness/jobs/campaign/shrink_run.hpp"

#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "harness/jobs/campaign/shrink_record.hpp"
#include "harness/jobs/campaign/shrink_summary.hpp"
#include "harness/jobs/experiment/called_as.hpp"
#include "harness/jobs/experiment/cause.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/stopwatch.hpp"
#include "harness/search/shrink/size.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::campaign {
namespace {

namespace fs = std::filesystem;
using shrink::Shrunk;

class ShrinkWork {
  public:
    ShrinkWork(const FailedRun& run, const ShrinkOptions& options) : run_(run), options_(options) {}

    [[nodiscard]] Shrunk go(Executor& executor);

  private:
    void prepare() const;
    void publish() const;
    [[nodiscard]] bool keep_earlier() const;
    void nothing_found(const Shrunk& shrunk, bool deterministic) const;
    void note(const Shrunk& shrunk) const;
    [[nodiscard]] Reproduction measured(const Shrunk& shrunk) const;
    [[nodiscard]] Shrinkage shrinkage(const Shrunk& shrunk) const;
    [[nodiscard]] Results told_of(const Shrunk& shrunk) const;

    const FailedRun& run_;
    const ShrinkOptions& options_;
    std::string directory_ = run_.directory + "/shrunk";
    std::string work_ = directory_ + ".new";
    RunSize after_;
    std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
};

Shrunk ShrinkWork::go(Executor& executor) {
    prepare();
    Shrunk shrunk = shrink_plan(executor, run_, work_, options_);
    if (!shrunk.reproduced()) {
        nothing_found(shrunk, executor.deterministic());
        return shrunk;
    }
    // Without a run that failed again, there is only the plan.
    std::error_code ignored;
    after_ = shrink::size_of(shrunk.plan, shrunk.operations.value_or(run_.size.operations));
    if (fs::exists(work_ + "/results.json", ignored)) {
        if (!executor.deterministic()) {
            after_ =
                shrink::size_of(experiment::read_plan(work_ + "/realised.json"), after_.operations);
        }
        note(shrunk);
        publish();
        record_shrinkage(run_.directory, measured(shrunk), shrinkage(shrunk));
    } else {
        publish();
        forget_shrinkage(run_.directory);
    }
    if (!options_.quiet) {
        print_shrunk(told_of(shrunk), shrunk, experiment::seconds_since(begun_));
    }
    return shrunk;
}

void ShrinkWork::nothing_found(const Shrunk& shrunk, bool deterministic) const {
    const bool earlier = keep_earlier();
    if (shrunk.runs > 0 && !earlier) {
        record_shrinkage(run_.directory, measured(shrunk), std::nullopt);
    }
    if (options_.quiet) {
        return;
    }
    const std::uint64_t runs = measured(shrunk).runs;
    print_out("\nnot shrunk: {} did not fail again {}\n",
              run_.check,
              runs == 0 ? std::string("before the time ran out")
                        : fmt::format("in {} runs of the same plan", runs));
    if (!deterministic && shrunk.base.runs == 0) {
        print_out("  allow more time with squall shrink --budget\n");
    } else if (!deterministic) {
        print_out(
            "  it occurs in fewer than one in {} runs, which is too rare for a budget of {:.0f} s; "
            "allow more with squall shrink --budget\n",
            shrunk.base.runs,
            history::to_seconds(options_.budget));
    }
    if (earlier) {
        print_out("  the earlier result stays in {}\n", directory_);
    } else if (!deterministic) {
        print_out("  replay      {}\n", report::reproduce_command(told_of(shrunk)));
    }
}

/// Adds the origin and the failure rate to the reports of the reduced run.
void ShrinkWork::note(const Shrunk& shrunk) const {
    Results results = experiment::read_results(work_ + "/results.json", shrunk.plan);
    results.plan_given = true;
    results.node_binary = run_.node_binary;
    results.directory = directory_;
    results.shrunk_from = shrinkage(shrunk);
    results.reproduction = Reproduction{.check = run_.check,
                                        .failed = shrunk.confirmed.failed,
                                        .runs = shrunk.confirmed.runs,
                                        .failed_before = shrunk.same_runs ? 0 : shrunk.base.failed,
                                        .runs_before = shrunk.same_runs ? 0 : shrunk.base.runs};
    if (shrunk.complete) {
        experiment::name_necessary_faults(results);
    }
    experiment::write_reports(work_,
                              results,
                              experiment::read_history(work_ + "/history.jsonl"),
                              experiment::load_node_traces(work_, NodeNames(shrunk.plan)));
}

Shrinkage ShrinkWork::shrinkage(const Shrunk& shrunk) const {
    return {.before = run_.size,
            .after = after_,
            .complete = shrunk.complete,
            .failed = shrunk.confirmed.failed,
            .runs = shrunk.confirmed.runs};
}

/// Of a shrinking that was killed, or ended, only what it has learnt is used.
void ShrinkWork::prepare() const {
    std::error_code error;
    fs::create_directories(work_, error);
    for (const auto& entry : fs::directory_iterator(work_, error)) {
        if (entry.path().filename() != attempts_file) {
            fs::remove_all(entry.path(), error);
        }
    }
    if (error) {
        throw Failure("cannot make the directory " + work_ + ": " + error.message());
    }
    fs::copy_file(fs::path(directory_) / attempts_file,
                  fs::path(work_) / attempts_file,
                  fs::copy_options::skip_existing,
                  error);  // Mostly there is none.
}

/// The new result takes the place of the earlier one.
void ShrinkWork::publish() const {
    const std::string old = run_.directory + "/shrunk.old";
    std::error_code error;
    fs::remove_all(old, error);
    fs::rename(directory_, old, error);
    fs::rename(work_, directory_, error);
    if (error) {
        const std::string why = error.message();
        fs::rename(old, directory_, error);
        throw Failure(fmt::format("the result could not be moved and stays in {}: {}", work_, why));
    }
    fs::remove_all(old, error);
}

/// There is no new result. What was learnt stays, beside the earlier one if there is one: true.
bool ShrinkWork::keep_earlier() const {
    std::error_code error;
    if (!fs::exists(directory_ + "/plan.json", error)) {
        publish();
        return false;
    }
    if (fs::exists(fs::path(work_) / attempts_file, error)) {
        fs::rename(fs::path(work_) / attempts_file, fs::path(directory_) / attempts_file, error);
    }
    fs::remove_all(work_, error);
    return true;
}

/// How often the run itself failed when what happened in it was run again.
Reproduction ShrinkWork::measured(const Shrunk& shrunk) const {
    if (shrunk.same_runs && shrunk.reproduced()) {
        return {.check = run_.check};  // Those runs were of the shrunk plan.
    }
    const bool tried = shrunk.base.runs > 0;
    return {.check = run_.check,
            .failed = shrunk.base.failed,
            .runs = tried ? shrunk.base.runs : shrunk.runs};
}

Results ShrinkWork::told_of(const Shrunk& shrunk) const {
    Results told;
    told.command = run_.command;
    told.node_binary = run_.node_binary;
    told.squall = experiment::called_as();
    told.plan = run_.observed.plan;
    told.directory = run_.directory;
    told.verdict = RunVerdict::invalid;
    told.reproduction = measured(shrunk);
    told.shrunk_to = shrinkage(shrunk);
    return told;
}

}  // namespace

Shrunk shrink_run(Executor& executor, const FailedRun& run, const ShrinkOptions& options) {
    return ShrinkWork(run, options).go(executor);
}

}  // namespace squall::harness::campaign
