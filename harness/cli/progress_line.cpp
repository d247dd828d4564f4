#include "harness/cli/progress_line.hpp"

#include <cstdio>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/experiment/live_line.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::cli {
namespace {

constexpr Duration plain_interval = std::chrono::seconds(5);

}  // namespace

std::string progress_text(Time now, const Progress& progress, double rate, const NodeNames& names) {
    std::string text = fmt::format("{:6.1f} s  {:<6} {:>6} ops {:>5.0f}/s ",
                                   history::to_seconds(now),
                                   progress.phase,
                                   progress.invoked,
                                   rate);
    for (const auto& [outcome, count] : {std::pair{"ok", progress.ok},
                                         std::pair{"fail", progress.fail},
                                         std::pair{"info", progress.info}}) {
        text += count == 0 ? "" : fmt::format(" {} {}", outcome, count);
    }
    text += "  leader " + (progress.leader == 0 ? "?" : names.name(progress.leader));
    if (progress.remaining.count() > 0) {
        text += fmt::format("  {:.0f} s left", history::to_seconds(progress.remaining));
    }
    if (!progress.active_faults.empty()) {
        text += fmt::format("  [{}]", fmt::join(progress.active_faults, "; "));
    }
    return text;
}

ProgressLine::ProgressLine(NodeNames names) : names_(names), terminal_(experiment::on_terminal()) {}

ProgressLine::~ProgressLine() {
    if (open_) {
        std::fputc('\n', stderr);
    }
}

void ProgressLine::show(Time now, const Progress& progress) {
    if (now > counted_at_) {
        const double passed = history::to_seconds(now - counted_at_);
        if (passed >= 0.4) {
            rate_ = static_cast<double>(progress.invoked - counted_) / passed;
            counted_ = progress.invoked;
            counted_at_ = now;
        }
    }
    const std::string text = progress_text(now, progress, rate_, names_);
    if (terminal_) {
        experiment::show_in_place(text);
        open_ = true;
        return;
    }
    if (progress.phase != phase_ || now - printed_at_ >= plain_interval) {
        remark("{}\n", text);
        phase_ = progress.phase;
        printed_at_ = now;
    }
}

void ProgressLine::say(const std::string& text) {
    if (open_) {
        experiment::clear_in_place();
    }
    remark("{}\n", text);
    open_ = false;
}

}  // namespace squall::harness::cli
