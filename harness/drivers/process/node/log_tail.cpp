#include "harness/drivers/process/node/log_tail.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <fstream>
#include <utility>

#include <fmt/format.h>

#include "harness/support/pattern.hpp"

namespace squall::harness::process {

namespace {

constexpr std::size_t log_line_bytes_max = std::size_t{16} << 20U;

std::chrono::nanoseconds own_processor_time() {
    timespec time{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

LogTail::LogTail(std::string file) : file_(std::move(file)), splitter_(log_line_bytes_max) {}

void LogTail::poll(const OnLine& on_line) {
    read(on_line, std::chrono::milliseconds(5), false);
}

void LogTail::end_life(const OnLine& on_line) {
    read(on_line, std::chrono::milliseconds(50), true);
}

void LogTail::drain(const OnLine& on_line, std::chrono::nanoseconds limit) {
    if (const std::uintmax_t left = read(on_line, limit, true); left > 0) {
        note_gap(fmt::format(
            "time ran out before its last {} bytes; log less, or simplify the patterns", left));
    }
    drained_ = true;
}

void LogTail::skip_to(std::uintmax_t offset) {
    note_gap("it reached its size limit before it was read; log less");
    read_ = offset;
    life_ends_.clear();
    splitter_ = maelstrom::LineSplitter(log_line_bytes_max);
    within_lost_line_ = offset > 0;
}

void LogTail::note_gap(const std::string& reason) {
    if (gap_.empty()) {
        gap_ = reason;
    }
}

void LogTail::report_gap(history::NodeId node, checker::Check& check) const {
    if (!gap_.empty() && check.verdict == checker::Verdict::valid) {
        check.verdict = checker::Verdict::unknown;
        check.reason = fmt::format("the log of n{} was not scanned completely: {}", node, gap_);
    }
}

std::uintmax_t LogTail::read(const OnLine& on_line,
                             std::chrono::nanoseconds limit,
                             bool writer_ended) {
    if (file_.empty() && writer_ended) {
        split("\n", on_line, false);
    }
    if (drained_ || file_.empty()) {
        return 0;
    }
    std::ifstream file(file_, std::ios::binary | std::ios::ate);
    if (!file) {
        // A node that never started has no log.
        if (writer_ended && read_ > 0) {
            note_gap("it could not be opened");
        }
        return 0;
    }
    const auto size = static_cast<std::uintmax_t>(file.tellg());
    if (size < read_) {
        note_gap("it was truncated while the node ran; write >&2 instead of >/dev/stderr");
        skip_to(0);
    }
    if (writer_ended) {
        life_ends_.insert(size);
    }
    file.seekg(static_cast<std::streamoff>(read_));
    const auto deadline = own_processor_time() + limit;
    std::array<char, 2048> block{};
    do {
        const std::uintmax_t end = life_ends_.empty() ? size : *life_ends_.begin();
        file.read(
            block.data(),
            static_cast<std::streamsize>(std::min<std::uintmax_t>(end - read_, block.size())));
        const auto count = static_cast<std::size_t>(file.gcount());
        read_ += count;
        split({block.data(), count}, on_line, true);
        if (life_ends_.erase(read_) > 0) {
            split("\n", on_line, false);
        }
    } while (file && read_ < size && own_processor_time() < deadline);
    return size - std::min(size, read_);
}

void LogTail::split(std::string_view bytes, const OnLine& on_line, bool whole) {
    if (within_lost_line_) {
        bytes.remove_prefix(std::min(bytes.find('\n'), bytes.size()));
        within_lost_line_ = bytes.empty();
    }
    const auto hand_over = [&](std::string_view line, bool complete) {
        try {
            on_line(line, complete);
        } catch (const PatternExhausted& exhausted) {
            note_gap(exhausted.what());
        }
    };
    splitter_.feed(
        bytes,
        [&](std::string_view line) { hand_over(line, whole); },
        [&](std::string_view beginning) {
            note_gap("a line exceeds 16 MiB; log shorter lines");
            hand_over(beginning, false);
        });
}

}  // namespace squall::harness::process
