// Real time around Run: a timer and a queue. Hands inputs to Run one at a time with the time since
// the one origin of the run, and carries out the actions in their order, so that an event is in the
// history before anything that follows from it leaves the process. Decides nothing.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <optional>

#include <boost/asio/io_context.hpp>

#include "harness/run/cluster.hpp"
#include "harness/run/deadlines.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"
#include "harness/support/os/timer.hpp"
#include "history/recorder.hpp"

namespace squall::harness::process {

class RealTimeDriver {
  public:
    struct Options {
        /// A run that takes longer is void: something hangs.
        Duration duration_max{};
        std::function<void(Time, const Progress&)> on_progress;
        const std::atomic<int>* stop_requests = nullptr;
        Deadlines deadlines = {};
        /// How late other threads of the harness were, or for how long nodes were kept from the
        /// CPU, since it was last asked: counts as ours.
        std::function<Duration()> other_lag = {};
        /// Asked every 10 ms or so; what it returns reaches Run.
        std::function<std::optional<Input>(Time)> on_tick = {};
        /// Gets `origin()` before the first action.
        std::function<void(Time)> on_begin = [](Time) {};
        history::Recorder* audit = nullptr;  ///< Required for a plan with an audit.
        Duration stall_min{};                ///< A longer lag is a stall.
    };

    /// All references must outlive it.
    RealTimeDriver(boost::asio::io_context& io,
                   Run& run,
                   history::Recorder& recorder,
                   Options options);
    RealTimeDriver(const RealTimeDriver&) = delete;
    RealTimeDriver& operator=(const RealTimeDriver&) = delete;

    /// Takes an input from anywhere on the controller's thread; it reaches Run from `drive`, later.
    void enqueue(const Input& input) { queue_.push_back(input); }

    /// Runs the io_context until Run has finished. Throws Failure when it takes too long or was
    /// interrupted twice, and lets through what handlers throw.
    void drive(Cluster& cluster);

    /// Returns the inputs that Run never got, because it had finished or `drive` threw.
    [[nodiscard]] const std::deque<Input>& undelivered() const { return queue_; }

    /// Since `drive` began.
    [[nodiscard]] Time now() const;

    /// CLOCK_MONOTONIC when `drive` began.
    [[nodiscard]] Time origin() const { return origin_.time_since_epoch(); }

    /// How late the timers of the harness were, and how much CPU was stolen, so far.
    [[nodiscard]] LagFacts lag() const;

  private:
    /// CPU time of the whole machine, in clock ticks (proc(5), /proc/stat).
    struct CpuTime {
        std::uint64_t total = 0;
        std::uint64_t stolen = 0;
    };

    [[nodiscard]] static CpuTime read_cpu_time();
    void drain();
    void carry_out(const RunAction& action);
    void arm();
    void expect_tick(std::chrono::steady_clock::time_point at);
    void on_tick(std::chrono::steady_clock::time_point expected);
    void obey_stop_requests();
    void report_progress(Time time);

    boost::asio::io_context& io_;
    Run& run_;
    history::Recorder& recorder_;
    const Options options_;
    boost::asio::steady_timer wake_timer_;
    boost::asio::steady_timer tick_timer_;
    Cluster* cluster_ = nullptr;
    std::chrono::steady_clock::time_point origin_{};
    std::deque<Input> queue_;
    std::optional<Time> armed_for_;
    bool finished_ = false;
    bool stopping_ = false;
    bool healed_early_ = false;
    std::string phase_;
    Time next_progress_{};
    LagFacts lag_;
    CpuTime cpu_at_start_;
};

}  // namespace squall::harness::process
