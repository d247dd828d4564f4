#include "harness/jobs/scorecard/progress.hpp"

#include <cstdio>

#include <fmt/format.h>

#include "harness/jobs/experiment/live_line.hpp"
#include "harness/jobs/experiment/stopwatch.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::scorecard {
namespace {

std::string in_words(double seconds) {
    constexpr double minute = 60;
    return seconds < 2 * minute ? fmt::format("{:.0f} s", seconds)
                                : fmt::format("{:.0f} min", seconds / minute);
}

}  // namespace

ZooProgress::ZooProgress(std::size_t bugs) : bugs_(bugs), terminal_(experiment::on_terminal()) {}

void ZooProgress::step(const std::string& what) {
    const std::scoped_lock lock(mutex_);
    const Clock::time_point now = Clock::now();
    if (!terminal_ || now - shown_ < std::chrono::milliseconds(200)) {
        return;
    }
    shown_ = now;
    experiment::show_in_place("  " + what);
}

void ZooProgress::done(const std::string& slug, const std::string& outcome, bool fresh) {
    const std::scoped_lock lock(mutex_);
    ++done_;
    fresh_ += fresh ? 1U : 0U;
    const double seconds = experiment::seconds_since(begun_);
    std::string left;
    if (fresh_ > 0 && done_ < bugs_) {
        const double each = seconds / static_cast<double>(fresh_);
        left = ", about " + in_words(each * static_cast<double>(bugs_ - done_)) + " left";
    }
    clear();
    remark("squall: {:>2} of {}: {} {} ({}{})\n",
           done_,
           bugs_,
           slug,
           outcome,
           fresh ? in_words(seconds) : "measured earlier",
           left);
}

void ZooProgress::clear() const {
    if (terminal_) {
        experiment::clear_in_place();
    }
}

}  // namespace squall::harness::scorecard
