#include "harness/jobs/suite/work/progress.hpp"

#include <cstdint>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/experiment/live_line.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::suite::work {
namespace {

constexpr double plain_interval_s = 30;

}  // namespace

std::string clock_text(double seconds) {
    const auto whole = static_cast<std::int64_t>(seconds < 0 ? 0 : seconds);
    const std::int64_t hours = whole / 3600;
    return hours > 0 ? fmt::format("{}:{:02}:{:02}", hours, whole / 60 % 60, whole % 60)
                     : fmt::format("{}:{:02}", whole / 60, whole % 60);
}

std::string to_text(const SuiteProgress& progress) {
    return fmt::format("{} of about {}  {} of {} cells, {} seeds, {}  {}",
                       clock_text(progress.elapsed_s),
                       clock_text(progress.elapsed_s + progress.left_s),
                       progress.ended,
                       progress.cells,
                       progress.seeds,
                       progress.failures == 0   ? "no failure"
                       : progress.failures == 1 ? "1 failure"
                                                : fmt::format("{} failures", progress.failures),
                       fmt::join(progress.running, "  "));
}

SuiteProgressLine::SuiteProgressLine() : terminal_(experiment::on_terminal()) {}

SuiteProgressLine::~SuiteProgressLine() {
    clear();
}

void SuiteProgressLine::clear() {
    if (open_) {
        experiment::clear_in_place();
        open_ = false;
    }
}

void SuiteProgressLine::show(const SuiteProgress& progress) {
    if (!terminal_ && progress.elapsed_s - printed_at_ < plain_interval_s) {
        return;
    }
    printed_at_ = progress.elapsed_s;
    const std::string text = to_text(progress);
    if (!terminal_) {
        remark("squall: {}\n", text);
        return;
    }
    experiment::show_in_place(text);
    open_ = true;
}

void SuiteProgressLine::say(const std::string& text) {
    clear();
    remark("squall: {}\n", text);
}

}  // namespace squall::harness::suite::work
