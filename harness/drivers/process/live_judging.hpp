// Judges the history of a run, and what nodes tell of their elections, while the run goes on, on a
// thread of its own beside the controller. The controller hands each event over and never waits for
// a judgement. The thread keeps to a small share of one CPU core, whatever the clients do: where
// judging is dear, findings come later.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "harness/drivers/process/trace_follower.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/record.hpp"
#include "harness/verdict/judge/live_judge.hpp"
#include "history/recorder.hpp"

namespace squall::harness::process {

class LiveJudging {
  public:
    /// `judging` is given all events in order, and is used from now on by the thread alone.
    /// The traces of the nodes appear under `run_directory`.
    LiveJudging(const Plan& plan, const std::string& run_directory);
    ~LiveJudging();
    LiveJudging(const LiveJudging&) = delete;
    LiveJudging& operator=(const LiveJudging&) = delete;

    void add(const history::Event& event);

    /// What was found since the last call.
    [[nodiscard]] std::vector<LiveFinding> take_findings();

    /// Why the thread gave up, for example for want of memory; empty if it did not.
    [[nodiscard]] std::string problem();

  private:
    void run();
    bool wait();
    void follow();

    std::mutex mutex_;  ///< The controller holds it for as long as it takes to copy an event.
    std::condition_variable wake_;
    std::vector<history::Event> events_;
    std::vector<LiveFinding> findings_;
    std::string problem_;
    bool stopped_ = false;

    // Used by the thread alone.
    LiveJudge judge_;
    TraceFollower traces_;
    Time time_{};  ///< Of the latest event.
    std::vector<history::Event> taken_;
    std::chrono::steady_clock::time_point last_ = std::chrono::steady_clock::now();
    Duration left_;  ///< CPU time that the judge may use now; less than 0: it owes some.

    std::thread thread_;
};

}  // namespace squall::harness::process
