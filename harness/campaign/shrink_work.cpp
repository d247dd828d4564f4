#include "harness/campaign/shrink_work.hpp"

#include <filesystem>
#include <optional>
#include <system_error>

#include <fmt/format.h>

#include "harness/campaign/shrink_record.hpp"
#include "harness/campaign/shrink_summary.hpp"
#include "harness/experiment/called_as.hpp"
#include "harness/experiment/live_line.hpp"
#include "harness/failure.hpp"
#include "harness/remark.hpp"
#include "harness/shrink/size.hpp"

namespace squall::harness::campaign {

namespace fs = std::filesystem;
using shrink::Shrunk;

ShrinkWork::ShrinkWork(const FailedRun& run, const ShrinkOptions& options)
    : run_(run),
      options_(options),
      directory_(run.directory + "/shrunk"),
      work_(run.directory + "/shrunk.new"),
      terminal_(experiment::on_terminal()) {
    prepare();
}

int ShrinkWork::go() {
    const Shrunk shrunk = search();
    if (terminal_) {
        experiment::clear_in_place();
    }
    if (shrunk.base.failed == 0 && shrunk.confirmed.failed == 0) {
        return nothing_found(shrunk);
    }
    keep(shrunk);
    publish();
    if (std::error_code ignored; fs::exists(directory_ + "/report.html", ignored)) {
        record_shrinkage(run_.directory, measured(shrunk), shrinkage(shrunk));
    } else {
        forget_shrinkage(run_.directory);
    }
    print(shrunk);
    return exit_code(shrunk.confirmed.failed > 0 ? RunVerdict::invalid : RunVerdict::unknown);
}

int ShrinkWork::nothing_found(const Shrunk& shrunk) const {
    const bool earlier = keep_earlier();
    if (shrunk.runs > 0 && !earlier) {
        record_shrinkage(run_.directory, measured(shrunk), std::nullopt);
    }
    const std::uint64_t runs = measured(shrunk).runs;
    print_out("\nnot shrunk: {} did not fail again {}\n",
              run_.check,
              runs == 0 ? std::string("before the time ran out")
                        : fmt::format("in {} runs of the same plan", runs));
    if (const std::string hint = advice(); !hint.empty()) {
        print_out("  {}\n", hint);
    }
    if (earlier) {
        print_out("  the earlier result stays in {}\n", directory_);
    }
    return exit_code(RunVerdict::unknown);
}

void ShrinkWork::note(const Shrunk& shrunk, Results& results) const {
    results.plan_given = true;
    results.directory = directory_;
    results.shrunk_from = shrinkage(shrunk);
    results.reproduction = Reproduction{.check = run_.check,
                                        .failed = shrunk.confirmed.failed,
                                        .runs = shrunk.confirmed.runs,
                                        .failed_before = shrunk.base.failed,
                                        .runs_before = shrunk.base.runs};
}

shrink::Size ShrinkWork::size(const Plan& plan) const {
    return shrink::size_of(plan, run_.observed.operations.size());
}

void ShrinkWork::show(const std::string& text) {
    const Clock::time_point now = Clock::now();
    if (terminal_ && now - shown_ >= std::chrono::milliseconds(200)) {
        shown_ = now;
        experiment::show_in_place(text);
    }
}

Shrinkage ShrinkWork::shrinkage(const Shrunk& shrunk) const {
    return {.before = size(run_.observed.plan),
            .after = shrink::size_of(shrunk.plan,
                                     shrunk.operations.value_or(run_.observed.operations.size())),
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
    const bool tried = shrunk.base.runs > 0;
    return {.check = run_.check,
            .failed = shrunk.base.failed,
            .runs = tried ? shrunk.base.runs : shrunk.runs};
}

void ShrinkWork::print(const Shrunk& shrunk) const {
    Results told;
    told.command = run_.command;
    told.squall = experiment::called_as();
    told.plan = run_.observed.plan;
    told.directory = run_.directory;
    told.verdict = RunVerdict::invalid;
    told.reproduction = measured(shrunk);
    told.shrunk_to = shrinkage(shrunk);
    print_shrunk(told, shrunk, history::to_seconds(elapsed()));
}

}  // namespace squall::harness::campaign
