// What nodes print: their last words, and a bound, so that a chatty node cannot fill the disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "harness/drivers/process/node/log_tail.hpp"
#include "history/event.hpp"

namespace squall::harness::process {

/// The last lines of a log file, at most `lines_max` and 4 KiB of them.
[[nodiscard]] std::string last_words(const std::string& log_file, std::size_t lines_max);

/// Leaves but the end of a log that has grown beyond `bytes_max`. True when it did.
bool trim_log(const std::string& log_file, std::uintmax_t bytes_max);

class NodeLogs {
  public:
    /// `io` must outlive it.
    explicit NodeLogs(boost::asio::io_context& io,
                      std::uintmax_t bytes_max = std::uintmax_t{64} << 20U);

    /// `reader` scans the log for a check, and must outlive this object. Bytes that it has not read
    /// are kept up to eight times the limit.
    void add(history::NodeId node, std::string file, LogTail* reader = nullptr);

    /// From now on.
    void watch();

    /// At once, and writes `log-times` beside each log. The readers must have finished.
    void trim();

    [[nodiscard]] std::string last_words_of(history::NodeId node) const;

    /// Which logs are not whole, for the report.
    [[nodiscard]] std::vector<std::string> remarks() const;

  private:
    struct Log {
        std::string file;
        int trimmed = 0;  ///< So many times.
        LogTail* reader = nullptr;
        std::uintmax_t freed = 0;  ///< The length of the hole at the beginning of the file.
        /// The sizes that the file was seen to have, with CLOCK_MONOTONIC in nanoseconds.
        std::vector<std::pair<std::uintmax_t, std::int64_t>> marks = {};
    };

    static void mark_size(Log& log);

    void free_scanned(Log& log) const;

    std::uintmax_t bytes_max_;
    boost::asio::steady_timer timer_;
    std::map<history::NodeId, Log> logs_;
};

}  // namespace squall::harness::process
