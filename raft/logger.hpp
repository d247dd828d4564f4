// The callback through which the library reports events to the application's log.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace squall::raft {

enum class LogLevel : std::uint8_t {
    info,     ///< A normal event: an election, a membership change, a snapshot, a connection.
    warning,  ///< The node continues, but an operator may have to act.
    error     ///< The node has stopped.
};

/// Receives one line of text without a line break. It is called on the library's threads, possibly
/// on several at once, and must not block or call the library. An empty Logger discards the lines.
using Logger = std::function<void(LogLevel, std::string_view)>;

/// Calls `logger` unless it is empty. A failure to log must not affect the node, so exceptions from
/// the logger are ignored.
inline void report(const Logger& logger, LogLevel level, std::string_view line) noexcept {
    try {
        if (logger) {
            logger(level, line);
        }
    } catch (...) {  // NOLINT(bugprone-empty-catch)
    }
}

}  // namespace squall::raft
