#include "harness/jobs/experiment/node_log.hpp"

#include <algorithm>
#include <charconv>
#include <istream>
#include <map>
#include <optional>
#include <string_view>

#include "harness/support/pattern.hpp"
#include "history/utf8.hpp"

namespace squall::harness::experiment {
namespace {

// A node that floods its log must not fill the memory.
constexpr std::size_t log_line_bytes_max = std::size_t{64} << 10U;
constexpr std::size_t kept_line_bytes_max = 1000;
constexpr std::size_t log_lines_max = 100'000;
constexpr std::uint64_t log_bytes_max = std::uint64_t{128} << 20U;

/// Returns the times at which the log had reached each size.
std::map<std::uint64_t, std::int64_t> read_log_times(std::istream& times) {
    constexpr std::size_t marks_max = 1'000'000;
    constexpr std::int64_t time_max = std::int64_t{1} << 60U;
    std::map<std::uint64_t, std::int64_t> marks;
    std::uint64_t size = 0;
    std::int64_t time = 0;
    while (marks.size() < marks_max && times >> size >> time && time >= 0 && time < time_max) {
        marks.emplace(size, time);
    }
    return marks;
}

/// Removes a leading "t=8790.492247 ", and returns it in nanoseconds.
std::optional<std::int64_t> take_own_time(std::string_view& line) {
    double seconds = 0;
    if (!line.starts_with("t=") ||
        std::from_chars(line.data() + 2, line.data() + line.size(), seconds).ec != std::errc{} ||
        !(seconds >= 0 && seconds < 1e9)) {
        return std::nullopt;
    }
    line.remove_prefix(std::min(line.find(' '), line.size() - 1) + 1);
    return static_cast<std::int64_t>(seconds * 1e9);
}

/// Reads the beginning of the next line. Returns the bytes of the whole line, or 0 at the end.
std::uint64_t next_log_line(std::streambuf& log, std::string& line) {
    line.clear();
    std::uint64_t bytes = 0;
    while (bytes < log_bytes_max) {
        const int byte = log.sbumpc();
        if (byte == std::streambuf::traits_type::eof()) {
            break;
        }
        ++bytes;
        if (byte == '\n') {
            break;
        }
        if (line.size() < log_line_bytes_max) {
            line += static_cast<char>(byte);
        }
    }
    return bytes;
}

}  // namespace

void read_node_log(std::istream& log,
                   std::istream& times,
                   NodeId node,
                   std::vector<report::LogLine>& lines) {
    const std::map<std::uint64_t, std::int64_t> marks = read_log_times(times);
    std::size_t routine = 0;
    std::size_t notable = 0;
    std::string raw;
    for (std::uint64_t offset = 0; offset < log_bytes_max && notable < log_lines_max;) {
        const std::uint64_t bytes = next_log_line(*log.rdbuf(), raw);
        if (bytes == 0) {
            return;
        }
        offset += bytes;
        // Rust prints the message of a panic on the line after its place.
        if (std::string message; raw.contains(" panicked at ") && raw.ends_with(':')) {
            offset += next_log_line(*log.rdbuf(), message);
            raw += " " + message;
        }
        std::string_view rest = raw;
        const std::optional<std::int64_t> own_time = take_own_time(rest);
        const auto mark = marks.lower_bound(offset);
        if (!own_time && mark == marks.end()) {
            continue;
        }
        const std::string plain = plain_line(rest);
        const LogLevel level = level_of(plain);
        if (level == LogLevel::other && (!own_time || ++routine > log_lines_max)) {
            continue;
        }
        notable += level == LogLevel::other ? 0U : 1U;
        lines.push_back({node,
                         own_time ? *own_time : mark->second,
                         history::utf8::shortened(message_of(plain), kept_line_bytes_max, "..."),
                         level});
    }
}

}  // namespace squall::harness::experiment
