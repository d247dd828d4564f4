#include "harness/drivers/process/live_judging.hpp"

#include <algorithm>
#include <ctime>
#include <exception>
#include <iterator>
#include <utility>

#include <pthread.h>

namespace squall::harness::process {

namespace {

using Clock = std::chrono::steady_clock;
using history::Event;

constexpr Duration check_interval = std::chrono::milliseconds(100);
/// Of the time that passes, the judge may use so much of a CPU.
constexpr int one_part_in = 25;
/// What it has not used it may use later, up to this much at once.
constexpr Duration saved_max = std::chrono::milliseconds(40);

/// CPU time that this thread has used.
Duration used() {
    timespec time{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

LiveJudging::LiveJudging(const Plan& plan, const std::string& run_directory)
    : judge_(plan), traces_(run_directory, NodeNames(plan), plan.ignored_checks), left_(saved_max) {
    thread_ = std::thread([this] { run(); });
    ::pthread_setname_np(thread_.native_handle(), "judge");
}

LiveJudging::~LiveJudging() {
    {
        const std::scoped_lock lock(mutex_);
        stopped_ = true;
    }
    wake_.notify_one();
    thread_.join();
}

void LiveJudging::add(const Event& event) {
    const std::scoped_lock lock(mutex_);
    if (problem_.empty()) {
        events_.push_back(event);
    }
}

std::vector<LiveFinding> LiveJudging::take_findings() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(findings_, {});
}

std::string LiveJudging::problem() {
    const std::scoped_lock lock(mutex_);
    return problem_;
}

void LiveJudging::run() {
    try {
        while (wait()) {
            follow();
        }
    } catch (const std::exception& error) {
        // The run goes on, and its whole history is judged when it has ended.
        const std::scoped_lock lock(mutex_);
        problem_ = error.what();
    }
}

/// Returns false when the run is over.
bool LiveJudging::wait() {
    std::unique_lock lock(mutex_);
    wake_.wait_for(lock, check_interval, [this] { return stopped_; });
    taken_.clear();
    std::swap(taken_, events_);
    return !stopped_;
}

void LiveJudging::follow() {
    const Clock::time_point now = Clock::now();
    left_ = std::min<Duration>(saved_max, left_ + (now - last_) / one_part_in);
    last_ = now;
    const Duration before = used();
    for (const Event& event : taken_) {
        judge_.add(event);
        time_ = event.time;
    }
    bool more = true;
    while (more && used() - before < left_) {
        const bool judged = judge_.judge_next();
        more = traces_.read_next() || judged;
    }
    left_ -= used() - before;
    std::vector<LiveFinding> found = judge_.take_findings();
    if (std::optional<checker::Check> violation = traces_.take_violation()) {
        found.push_back({time_, std::move(*violation)});
    }
    if (!found.empty()) {
        const std::scoped_lock lock(mutex_);
        std::ranges::move(found, std::back_inserter(findings_));
    }
}

}  // namespace squall::harness::process
