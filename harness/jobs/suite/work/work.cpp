#include "harness/jobs/suite/work/work.hpp"

#include <algorithm>
#include <sys/wait.h>
#include <thread>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "checker/progress.hpp"
#include "harness/jobs/suite/work/attempt.hpp"
#include "harness/jobs/suite/work/outputs.hpp"
#include "harness/jobs/suite/work/owner.hpp"
#include "harness/run/exits.hpp"
#include "harness/support/os/child.hpp"

namespace squall::harness::suite::work {
namespace {

/// A kill loses at most this much of a simulated cell.
constexpr double attempt_max_s = 600;

constexpr std::size_t failures_looked_at = 100'000;

}  // namespace

SuiteWork::SuiteWork(boost::asio::io_context& io, const Input& input, OnEnd on_end)
    : store_(input.store),
      file_(input.file),
      cells_(input.cells),
      options_(input.options),
      on_end_(std::move(on_end)),
      ledger_(input.store,
              input.suite,
              input.cells,
              {input.file.void_retries, input.file.failures_per_cell, input.file.coverage_retries}),
      clock_(input.suite, input.file.budget),
      children_(io,
                input.options.program,
                [this](std::uint32_t cell, const SuiteTaskEnd& end) {
                    try {
                        on_exit(cell, end);
                    } catch (...) {
                        on_end_(std::current_exception());
                    }
                }),
      shrinker_({input.file.shrink_s, input.file.process_shrink_s},
                input.file.quarantine,
                input.store.failures(failures_looked_at)),
      first_(input.cells, input.suite.seed) {}

/// Returns the first cells with real processes that have not had their turn.
std::vector<std::uint32_t> SuiteWork::waiting_first_cells() const {
    std::vector<std::uint32_t> waiting = first_.real();
    std::erase_if(waiting, [this](std::uint32_t ordinal) {
        return !ledger_.pending(ordinal) || children_.left_s(ordinal);
    });
    return waiting;
}

suite::RealTime SuiteWork::real_time() const {
    suite::RealTime time{.left_s = clock_.left_s(), .jobs = options_.process_jobs};
    for (const std::uint32_t ordinal : children_.cells()) {
        if (cells_[ordinal].tier == Tier::processes) {
            time.taken_s += std::max(0.0, children_.left_s(ordinal).value_or(0));
        }
    }
    return time;
}

suite::ScheduleState SuiteWork::state() const {
    suite::ScheduleState state{.left_s = clock_.left_s(),
                               .jobs = options_.jobs,
                               .process_jobs = options_.process_jobs,
                               .pending = {},
                               .running = {}};
    for (std::uint32_t i = 0; i < cells_.size(); ++i) {
        if (const auto left_s = children_.left_s(i)) {
            state.running.push_back({i, cells_[i].tier, *left_s});
        } else if (ledger_.pending(i)) {
            state.pending.push_back(
                {i, cells_[i].tier, cells_[i].weight, first_.cell(i).run_s, first_.rank(i)});
        }
    }
    return state;
}

void SuiteWork::go_on() {
    if (stopping_) {
        return;
    }
    for (;;) {
        // Attempts seldom take their estimated time, so each decision needs a new fit.
        if (file_.shorten_runs) {
            first_.fit(waiting_first_cells(), real_time());
        }
        const suite::ScheduleState now = state();
        if (now.pending.empty() && now.running.empty()) {
            return on_end_(nullptr);
        }
        for (const std::uint32_t ordinal : suite::out_of_time(now)) {
            ledger_.give_up(ordinal, "the budget ran out");
        }
        const std::optional<suite::Start> start = suite::next_cell(state());
        if (!start) {
            if (children_.empty() && state().pending.empty()) {
                on_end_(nullptr);
            }
            return;
        }
        step(start->ordinal, start->share_s);
    }
}

/// The cell's next attempt, or its end. `left_s`: of its share.
void SuiteWork::step(std::uint32_t ordinal, double left_s) {
    const suite::NextStep next = ledger_.next(ordinal, {left_s, clock_.left_s()});
    if (const auto* done = std::get_if<store::CellEnd>(&next)) {
        ledger_.finish(ordinal, *done);
    } else {
        start(ordinal, std::get<suite::Again>(next), left_s);
    }
}

void SuiteWork::start(std::uint32_t ordinal, suite::Again what, double left_s) {
    const double longest = file_.cell_timeout_s > 0
                               ? std::min(attempt_max_s, file_.cell_timeout_s / 2)
                               : attempt_max_s;
    what.for_s = std::clamp(what.for_s, 0.1, longest);
    const SuiteTask task{
        .what = what,
        .attempt = ledger_.begin(ordinal, what.first_seed),
        .until = SuiteClock::Steady::now() + history::from_seconds(left_s),
    };
    const AttemptOrder order{
        first_.cell(ordinal), what, task.attempt.directory, options_.whole_runs};
    prepare_attempt(order);
    children_.start(ordinal,
                    task,
                    arguments_of(order, file_.cell_timeout_s),
                    order.directory + "/output.log",
                    timeout_of(order, file_.cell_timeout_s));
}

void SuiteWork::shrink(std::uint32_t ordinal,
                       const SuiteTask& task,
                       const store::AttemptEnd& failed) {
    const ShrinkOrder order = shrinker_.order(cells_[ordinal], task.attempt.directory, failed);
    SuiteTask shrinking = task;
    shrinking.until = SuiteClock::Steady::now() + history::from_seconds(order.expected_s);
    shrinking.left_before_shrinking_s = history::to_seconds(task.until - SuiteClock::Steady::now());
    shrinking.whole_signature = failed.failures.front().whole_signature;
    if (cells_[ordinal].tier == Tier::processes) {
        line_.say(fmt::format("shrinking the failure on real processes, for at most about {}",
                              clock_text(order.expected_s)));
    }
    children_.start(ordinal, shrinking, order.arguments, order.log, order.timeout);
}

bool SuiteWork::stopped_with(int wait_status) const {
    if (options_.stop_requests == nullptr) {
        return false;
    }
    // The child may have heard of it before we do.
    const auto deadline = SuiteClock::Steady::now() + stop_takes_at_most;
    const bool asked =
        WIFSIGNALED(wait_status) && checker::ended_on_request(os::describe_exit(wait_status));
    while (asked && *options_.stop_requests == 0 && SuiteClock::Steady::now() < deadline) {
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return *options_.stop_requests > 0;
}

void SuiteWork::on_exit(std::uint32_t ordinal, const SuiteTaskEnd& end) {
    has_news_ = true;
    if (stopped_with(end.wait_status)) {
        return;  // The session is about to end, and gives up what is open: it is run again.
    }
    if (end.task.left_before_shrinking_s) {
        return on_shrunk(ordinal, end);
    }
    const suite::Cell& cell = cells_[ordinal];
    const SuiteTask& task = end.task;
    store::AttemptEnd ended =
        read_attempt({cell, task.what, task.attempt.directory},
                     {end.wait_status, end.timed_out, end.duration_ms, unix_ms()});
    ended.program = options_.programs.at(ordinal).tested;
    const bool stops = stops_after(cell, ended);
    if (first_.is_shortened(ordinal)) {
        ledger_.qualify(ordinal, "runs were shortened to fit the budget");
    }
    // Shrinking must not displace a kind of cell that has not run yet.
    std::vector<std::uint32_t> waiting = waiting_first_cells();
    std::erase(waiting, ordinal);
    const bool shrinks = shrinker_.takes(cell, ended, stops, first_.spare_s(waiting, real_time()));
    const double left_s =
        std::min(history::to_seconds(task.until - SuiteClock::Steady::now()), clock_.left_s());
    const suite::NextStep next =
        ledger_.end(ordinal, task.attempt, task.what.first_seed, ended, {left_s, clock_.left_s()});
    note(cell, ended);
    if (shrinks) {
        shrink(ordinal, task, ended);
        stopping_ = stopping_ || stops;
    } else if (stops) {
        return stop_after_failure();
    } else if (stopping_) {
        return;
    } else if (const auto* again = std::get_if<suite::Again>(&next)) {
        suite::Again what = *again;
        if (ended.verdict == "void") {
            what.faults = task.what.faults;
            // A shorter sweep would pass without reaching the seed that made this one void.
            what.for_s = std::max(
                what.for_s,
                std::min(task.what.for_s, 2 * static_cast<double>(end.duration_ms) / 1000));
        }
        start(ordinal, what, left_s);
    }
    if (ended.verdict != "valid") {
        // What is kept of a long night must not fill the disk before its end.
        make_room(store_, file_, children_.attempts());
    }
    go_on();
}

void SuiteWork::on_shrunk(std::uint32_t ordinal, const SuiteTaskEnd& end) {
    const std::string& name = cells_[ordinal].name;
    const auto shrunk = shrinker_.result({name, options_.programs.at(ordinal).tested.identity},
                                         end.task.attempt.directory,
                                         end.task.whole_signature,
                                         end.wait_status,
                                         end.timed_out);
    if (shrunk) {
        ledger_.replace_failure(ordinal, end.task.attempt, *shrunk);
        line_.say(fmt::format("{}  {}  {}: {}",
                              shrunk->shrunk ? "SHRUNK " : "NOT SHRUNK",
                              name,
                              shrunk->signature,
                              shrunk->faults));
    } else {
        line_.say(fmt::format("NOT SHRUNK  {}: the files of the failure cannot be read", name));
    }
    if (stopping_) {
        return stop_after_failure();
    }
    if (ledger_.pending(ordinal)) {
        // Shrinking is not held against the cell's share.
        step(ordinal, std::min(*end.task.left_before_shrinking_s, clock_.left_s()));
    }
    go_on();
}

void SuiteWork::note(const suite::Cell& cell, const store::AttemptEnd& ended) {
    for (const store::NewFailure& failure : ended.failures) {
        line_.say(
            fmt::format("INVALID  {}  seed {}: {}", cell.name, failure.seed, failure.signature));
    }
    if (ended.verdict == "unknown" || ended.verdict == "void") {
        line_.say(fmt::format("{}  {}: {}",
                              ended.verdict == "void" ? "VOID    " : "UNKNOWN ",
                              cell.name,
                              ended.reason));
    }
}

bool SuiteWork::stops_after(const suite::Cell& cell, const store::AttemptEnd& ended) const {
    return options_.stop_on_failure &&
           std::ranges::any_of(ended.failures, [&](const store::NewFailure& failure) {
               return !options_.counts || options_.counts(cell, failure);
           });
}

void SuiteWork::stop_after_failure() {
    give_up();
    for (std::uint32_t i = 0; i < cells_.size(); ++i) {
        if (ledger_.pending(i)) {
            ledger_.give_up(i, "stopped after the first failure");
        }
    }
    on_end_(nullptr);
}

void SuiteWork::give_up() {
    children_.clear();
    ledger_.lose_open_attempts();
}

void SuiteWork::show() {
    SuiteProgress progress;
    progress.elapsed_s = static_cast<double>(clock_.elapsed_ms()) / 1000;
    progress.left_s = suite::seconds_to_end(state());
    progress.cells = cells_.size();
    progress.ended = ledger_.ended_cells();
    progress.seeds = ledger_.seeds();
    progress.failures = ledger_.failures();
    for (const std::uint32_t ordinal : children_.cells()) {
        progress.running.push_back(cells_[ordinal].name);
    }
    line_.show(progress);
}

}  // namespace squall::harness::suite::work
