#include "raft/node/event_log.hpp"

#include <chrono>
#include <string>
#include <unistd.h>

#include <fmt/format.h>

#include "raft/runtime/clock.hpp"

namespace squall::raft::node {

void log_event(NodeId node, std::string_view event) {
    const auto seconds = std::chrono::duration<double>(runtime::true_now()).count();
    log_raw(fmt::format("t={:.6f} n{} {}\n", seconds, node, event));
}

Logger event_logger(NodeId node) {
    return [node](LogLevel level, std::string_view line) {
        log_event(node, fmt::format("{}{}", level == LogLevel::info ? "" : "warning: ", line));
    };
}

void log_raw(std::string_view line) {
    // Nobody to tell when stderr itself fails.
    [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, line.data(), line.size());
}

void fatal(int exit_code, std::string_view what) {
    log_raw(fmt::format("fatal: {}\n", what));
    ::_exit(exit_code);
}

}  // namespace squall::raft::node
