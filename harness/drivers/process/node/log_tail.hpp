// Reads the lines that a node appends to its log. Each line is either handed over completely, or
// `report_gap` says that something was missed. Reading is bounded by processor time, so that a
// flood cannot stall the event loop, and a busy machine causes no gap.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "checker/check.hpp"
#include "harness/systems/maelstrom/line_splitter.hpp"

namespace squall::harness::process {

class LogTail {
  public:
    /// `whole` is false if the line lacks its end, so that a number in it may be cut. A
    /// PatternExhausted that the function throws becomes a gap.
    using OnLine = std::function<void(std::string_view line, bool whole)>;

    explicit LogTail(std::string file);

    /// Hands over new lines for a few milliseconds; the rest comes the next time.
    void poll(const OnLine& on_line);

    /// The writer has ended, and so has its last line. Reads for longer than `poll`.
    void end_life(const OnLine& on_line);

    /// Hands over the rest, after the last writer has ended. Later calls read nothing.
    void drain(const OnLine& on_line, std::chrono::nanoseconds limit = std::chrono::seconds(5));

    /// Hands over the lines that these bytes complete. A log without a file, named "", needs it.
    void split(std::string_view bytes, const OnLine& on_line, bool whole);

    /// Returns the offset of the first unread byte.
    [[nodiscard]] std::uintmax_t position() const { return read_; }

    /// Unread bytes were deleted. Reading resumes with the first line that begins after `offset`.
    void skip_to(std::uintmax_t offset);

    /// Keeps the reason, unless there is an earlier one.
    void note_gap(const std::string& reason);

    /// Makes a valid check unknown if a part of the log of `node` was not scanned.
    void report_gap(history::NodeId node, checker::Check& check) const;

  private:
    /// Returns the number of bytes that are still unread.
    std::uintmax_t read(const OnLine& on_line, std::chrono::nanoseconds limit, bool writer_ended);

    std::string file_;
    std::uintmax_t read_ = 0;
    std::set<std::uintmax_t> life_ends_;  ///< Offsets, none of them below `read_`.
    maelstrom::LineSplitter splitter_;
    bool within_lost_line_ = false;
    bool drained_ = false;
    std::string gap_;
};

}  // namespace squall::harness::process
