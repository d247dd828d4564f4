#include "harness/drivers/process/real_time_driver.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "harness/support/overloaded.hpp"

namespace squall::harness::process {

namespace {

namespace asio = boost::asio;
using Clock = std::chrono::steady_clock;

constexpr auto tick = std::chrono::milliseconds(10);
constexpr auto progress_interval = std::chrono::milliseconds(500);

}  // namespace

RealTimeDriver::CpuTime RealTimeDriver::read_cpu_time() {
    constexpr int fields = 8;  // user nice system idle iowait irq softirq steal
    constexpr int steal_field = 7;
    std::ifstream stat("/proc/stat");
    std::string label;
    stat >> label;
    CpuTime time;
    for (int field = 0; field < fields; ++field) {
        std::uint64_t ticks = 0;
        stat >> ticks;
        time.total += ticks;
        time.stolen += field == steal_field ? ticks : 0;
    }
    return time;
}

RealTimeDriver::RealTimeDriver(asio::io_context& io,
                               Run& run,
                               history::Recorder& recorder,
                               Options options)
    : io_(io),
      run_(run),
      recorder_(recorder),
      options_(std::move(options)),
      wake_timer_(io),
      tick_timer_(io) {}

void RealTimeDriver::drive(Cluster& cluster) {
    cluster_ = &cluster;
    origin_ = Clock::now();
    options_.on_begin(origin());
    cpu_at_start_ = read_cpu_time();
    queue_.emplace_front(Wake{});
    expect_tick(origin_ + tick);
    drain();
    // Run is entered from here only, never from within a handler.
    while (!finished_) {
        io_.run_one();
        drain();
    }
    wake_timer_.cancel();
    tick_timer_.cancel();
    report_progress(now());
}

Time RealTimeDriver::now() const {
    return Clock::now() - origin_;
}

LagFacts RealTimeDriver::lag() const {
    LagFacts facts = lag_;
    const CpuTime cpu = read_cpu_time();
    const std::uint64_t total = cpu.total - cpu_at_start_.total;
    if (total > 0) {
        facts.cpu_steal =
            static_cast<double>(cpu.stolen - cpu_at_start_.stolen) / static_cast<double>(total);
    }
    return facts;
}

void RealTimeDriver::drain() {
    if (queue_.empty()) {
        return;
    }
    while (!queue_.empty() && !finished_) {
        const Input input = std::move(queue_.front());
        queue_.pop_front();
        for (const RunAction& action : run_.on(now(), input)) {
            carry_out(action);
        }
    }
    arm();
}

void RealTimeDriver::carry_out(const RunAction& action) {
    std::visit(
        Overloaded{[this](const Record& record) {
                       (record.audit ? *options_.audit : recorder_).append(record.event);
                   },
                   [this](const Invoke& invoke) { cluster_->invoke(invoke.invocation); },
                   [this](const Abandon& abandon) { cluster_->abandon(abandon.op); },
                   [this](const Inject& inject) { cluster_->inject(inject.id, inject.fault); },
                   [this](const Heal& heal) { cluster_->heal(heal.id); },
                   [this](const Arm& arm) { cluster_->arm(arm.id, arm.trigger); },
                   [this](const Disarm& disarm) { cluster_->disarm(disarm.id); },
                   [this](const Finish&) { finished_ = true; }},
        action);
}

/// A timer that is set already and fires no later than needed is left alone: at full rate, Run
/// changes its mind thousands of times a second.
void RealTimeDriver::arm() {
    const std::optional<Time> next = run_.next_wake();
    if (finished_ || !next || (armed_for_ && *armed_for_ <= *next)) {
        return;
    }
    armed_for_ = next;
    os::call_at(wake_timer_, origin_ + *next, [this] {
        armed_for_.reset();
        const std::optional<Time> due = run_.next_wake();
        if (due && *due <= now()) {
            enqueue(Wake{});
        } else {
            arm();
        }
    });
}

void RealTimeDriver::expect_tick(Clock::time_point at) {
    os::call_at(tick_timer_, at, [this, at] { on_tick(at); });
}

void RealTimeDriver::on_tick(Clock::time_point expected) {
    const Clock::time_point actual = Clock::now();
    const Duration late = std::max<Duration>(
        actual - expected, options_.other_lag ? options_.other_lag() : Duration::zero());
    const Time time = actual - origin_;
    lag_.loop_lag_max = std::max(lag_.loop_lag_max, late);
    if (constexpr auto negligible = std::chrono::milliseconds(10); late > negligible) {
        lag_.samples.push_back({time, late});
    }
    if (!phase_.empty() && phase_ != "main") {
        lag_.loop_lag_recovery_max = std::max(lag_.loop_lag_recovery_max, late);
        lag_.recovery_stalls += late > options_.stall_min ? late : Duration{};
    }
    if (time > options_.duration_max) {
        throw Failure(fmt::format(
            "the run did not end within {} s (phase {})",
            std::chrono::duration_cast<std::chrono::seconds>(options_.duration_max).count(),
            phase_));
    }
    obey_stop_requests();
    if (options_.on_tick) {
        if (const std::optional<Input> input = options_.on_tick(time)) {
            enqueue(*input);
        }
    }
    report_progress(time);
    expect_tick(Clock::now() + tick);
}

void RealTimeDriver::obey_stop_requests() {
    const int requests = options_.stop_requests == nullptr ? 0 : options_.stop_requests->load();
    if (Clock::now() >= options_.deadlines.end) {
        throw Failure("the time of --for ran out in the phase " + phase_);
    }
    if (Clock::now() >= options_.deadlines.heal && !std::exchange(healed_early_, true)) {
        enqueue(StopRequested{.reason = "the time of --for is over", .hurry = false});
    }
    if (requests >= 2) {
        throw Failure("interrupted twice");
    }
    if (requests == 1 && !stopping_) {
        stopping_ = true;
        enqueue(StopRequested{"interrupted"});
    }
}

void RealTimeDriver::report_progress(Time time) {
    const Progress progress = run_.progress(time);
    const bool due = progress.phase != phase_ || time >= next_progress_ || finished_;
    phase_ = progress.phase;
    if (due) {
        next_progress_ = time + progress_interval;
        if (options_.on_progress) {
            options_.on_progress(time, progress);
        }
    }
}

}  // namespace squall::harness::process
