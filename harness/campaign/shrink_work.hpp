// What shrinking a run comes to, wherever plans are run: the directory shrunk/ that takes the place
// of an earlier one in one step, the reports of both runs, and what is said. How smaller plans are
// found is left to those who derive from it.
#pragma once

#include <chrono>
#include <string>

#include "harness/campaign/failed_run.hpp"
#include "harness/campaign/shrink_run.hpp"
#include "harness/shrink/session.hpp"
#include "harness/shrink/size.hpp"

namespace squall::harness::campaign {

/// In shrunk/: what is known of plans that were tried.
inline constexpr const char* attempts_file = "attempts.log";

class ShrinkWork {
  public:
    using Clock = std::chrono::steady_clock;

    /// The references must outlive it. Throws Failure if the directory cannot be made.
    ShrinkWork(const FailedRun& run, const ShrinkOptions& options);
    virtual ~ShrinkWork() = default;
    ShrinkWork(const ShrinkWork&) = delete;
    ShrinkWork& operator=(const ShrinkWork&) = delete;

    /// Returns the exit code.
    [[nodiscard]] int go();

  protected:
    /// Calls `show` now and then.
    [[nodiscard]] virtual shrink::Shrunk search() = 0;

    /// Puts a failing run of the plan into the directory, with how often it failed.
    virtual void keep(const shrink::Shrunk& shrunk) = 0;

    /// What may be done about a failure that did not come again; empty: nothing.
    [[nodiscard]] virtual std::string advice() const { return ""; }

    void note(const shrink::Shrunk& shrunk, Results& results) const;

    [[nodiscard]] bool fails(const Results& results) const {
        return shrink::fails(results, run_.check);
    }

    [[nodiscard]] const FailedRun& run() const { return run_; }

    [[nodiscard]] const ShrinkOptions& options() const { return options_; }

    [[nodiscard]] bool interrupted() const {
        return options_.stop_requests != nullptr && *options_.stop_requests > 0;
    }

    [[nodiscard]] Clock::duration elapsed() const { return Clock::now() - begun_; }

    /// Where the result is made, beside an earlier one.
    [[nodiscard]] const std::string& directory() const { return work_; }

    /// "3 faults, 7 operations, ...".
    [[nodiscard]] shrink::Size size(const Plan& plan) const;

    /// On the terminal's live line, several times a second at most.
    void show(const std::string& text);

  private:
    void prepare() const;
    void publish() const;
    [[nodiscard]] bool keep_earlier() const;
    [[nodiscard]] int nothing_found(const shrink::Shrunk& shrunk) const;
    [[nodiscard]] Reproduction measured(const shrink::Shrunk& shrunk) const;
    [[nodiscard]] Shrinkage shrinkage(const shrink::Shrunk& shrunk) const;
    void print(const shrink::Shrunk& shrunk) const;

    const FailedRun& run_;
    const ShrinkOptions& options_;
    std::string directory_;
    std::string work_;
    Clock::time_point begun_ = Clock::now();
    Clock::time_point shown_{};
    bool terminal_;
};

}  // namespace squall::harness::campaign
