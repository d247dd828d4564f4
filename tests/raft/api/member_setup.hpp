// What the tests of Member share: a state machine, short timeouts, directories and addresses.
#pragma once

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <unistd.h>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "raft/api/member.hpp"

namespace squall::raft::api::member_test {

/// Only a failing test waits this long.
inline constexpr auto long_enough = std::chrono::seconds(30);

/// Answers a command with all commands so far, itself included.
class Text final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view command) override {
        text_ += command;
        return replica::Outcome{true, text_};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return text_;
    }

    [[nodiscard]] std::string snapshot() const override { return text_; }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        text_ = bytes;
        return true;
    }

  private:
    std::string text_;
};

inline MemberParts parts() {
    MemberParts parts{"127.0.0.1:0", [] { return std::make_unique<Text>(); }};
    parts.config.core.heartbeat_interval = std::chrono::milliseconds(20);
    parts.config.core.election_timeout_min = std::chrono::milliseconds(150);
    parts.config.core.election_timeout_max = std::chrono::milliseconds(300);
    parts.patience = long_enough;
    return parts;
}

class Scratch {
  public:
    Scratch() {
        if (::mkdtemp(path_.data()) == nullptr) {
            throw std::runtime_error("cannot create " + path_);
        }
    }

    ~Scratch() { std::filesystem::remove_all(path_); }

    Scratch(const Scratch&) = delete;
    Scratch& operator=(const Scratch&) = delete;

    [[nodiscard]] std::string of(NodeId id) const { return fmt::format("{}/{}", path_, id); }

  private:
    std::string path_ = testing::TempDir() + "squall-member-XXXXXX";
};

/// Returns a port that stays free for restarts, on a loopback address of this process and node.
inline std::string free_address(NodeId id) {
    const auto pid = static_cast<unsigned>(::getpid());
    const std::string any = fmt::format("127.{}.{}.{}:0", 64 + id, (pid >> 8U) % 256, pid % 256);
    return TcpTransport(id, any).address();
}

inline MemberParts durable_parts(const Scratch& scratch, NodeId id) {
    MemberParts durable = parts();
    durable.listen = free_address(id);
    durable.directory = scratch.of(id);
    return durable;
}

inline bool eventually(const std::function<bool()>& condition) {
    const auto deadline = std::chrono::steady_clock::now() + long_enough;
    while (!condition()) {
        if (std::chrono::steady_clock::now() >= deadline) {
            return false;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
    return true;
}

template <typename Result>
Result awaited(std::future<Result> future) {
    if (future.wait_for(long_enough) != std::future_status::ready) {
        throw std::runtime_error("a request did not complete");
    }
    return future.get();
}

}  // namespace squall::raft::api::member_test
