// Serves lines of text over TCP, so that people can use a service with nc: each line gets one line
// as its answer, in order. What clients can take up is bounded: the length of a line and the number
// of connections. Every connection has a thread, so an answer may take its time.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "raft/limits.hpp"

namespace squall::raft::api {

class LineServer {
  public:
    /// Longer ones are skipped and answered with an error.
    static constexpr std::size_t longest_line_bytes = limits::kib(64);
    /// Another one is told so and closed.
    static constexpr std::size_t most_connections = 64;

    /// Gets a line and returns the response, both without their line break; on several threads at
    /// once. If it throws, the response is "Error: " and the message.
    using Answer = std::function<std::string(const std::string& line)>;

    /// Listens at once on HOST:PORT; with port 0 the system chooses one. There is no authentication
    /// or encryption. Throws std::invalid_argument if `answer` is empty, and std::runtime_error if
    /// the address is invalid or taken.
    LineServer(const std::string& listen, Answer answer);
    /// Stops the server. Must not be called from `answer`.
    ~LineServer();
    LineServer(const LineServer&) = delete;
    LineServer& operator=(const LineServer&) = delete;

    /// Where clients reach it. Thread-safe.
    [[nodiscard]] std::string address() const;

    /// Closes all connections and waits for running calls of `answer`, unless it is called from
    /// one. Thread-safe and idempotent.
    void stop();

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft::api
