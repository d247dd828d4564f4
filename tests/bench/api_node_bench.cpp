// Throughput of three api::Nodes in one process, with MemoryNetwork and MemoryLogStore. A command
// is done when the leader has applied it; its callback then sends the client's next one. Prints
// commands per second of wall time.
//
//   api_node_bench [clients=64] [seconds=2] [0: propose, one entry per command; 1: submit]
//                  [command bytes=8]
#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "raft/api/memory_network.hpp"
#include "raft/api/node.hpp"

namespace {

using namespace squall::raft;
using Clock = std::chrono::steady_clock;

/// Adds up the first byte of each command.
class Sum final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view command) override {
        sum_ += static_cast<unsigned char>(command.front());
        return replica::Outcome{};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view /*question*/) const override {
        return snapshot();
    }

    [[nodiscard]] std::string snapshot() const override { return std::to_string(sum_); }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        sum_ = std::stoull(std::string(bytes));
        return true;
    }

  private:
    std::uint64_t sum_ = 0;
};

class Cluster {
  public:
    Cluster(bool submits, std::size_t command_bytes)
        : submits_(submits), command_(command_bytes, '1') {
        for (NodeId id = 1; id <= nodes_.size(); ++id) {
            replica::ReplicaConfig config;
            config.core.id = id;
            config.core.voters = {1, 2, 3};
            config.core.traces = false;
            nodes_[id - 1] = std::make_unique<api::Node>(api::NodeParts{
                config, logs_[id - 1], network_.at(id), [] { return std::make_unique<Sum>(); }});
        }
    }

    /// Returns commands per second, or nothing if there is no leader or a command failed.
    [[nodiscard]] std::optional<double> measure(std::uint64_t clients, Clock::duration duration) {
        if (!nodes_[0]->submit("0").get().applied) {
            return std::nullopt;
        }
        leader_ = nodes_.at(nodes_[0]->status().core.leader - 1).get();
        const auto begin = Clock::now();
        for (std::uint64_t client = 0; client < clients; ++client) {
            send();
        }
        std::this_thread::sleep_for(duration);
        const std::chrono::duration<double> took = Clock::now() - begin;
        const double rate = static_cast<double>(done_.load()) / took.count();
        const bool failed = failed_;
        leader_->stop();
        return failed ? std::nullopt : std::optional(rate);
    }

  private:
    void send() {
        const auto next = [this](const replica::Reply& reply) {
            if (reply.status == replica::ReplyStatus::ok) {
                ++done_;
                send();
            } else {
                failed_ = true;
            }
        };
        if (submits_) {
            leader_->submit(command_, next);
        } else {
            leader_->propose(command_, next);
        }
    }

    bool submits_;
    std::string command_;
    std::atomic<std::uint64_t> done_ = 0;
    std::atomic<bool> failed_ = false;
    api::MemoryNetwork network_;
    std::array<api::MemoryLogStore, 3> logs_;
    std::array<std::unique_ptr<api::Node>, 3> nodes_;
    api::Node* leader_ = nullptr;
};

}  // namespace

int main(int argc, char** argv) {
    const auto argument = [&](int position, std::uint64_t fallback) {
        return argc > position ? std::strtoull(argv[position], nullptr, 10) : fallback;
    };
    Cluster cluster(argument(3, 0) != 0, std::max<std::size_t>(argument(4, 8), 1));
    const auto rate = cluster.measure(argument(1, 64), std::chrono::seconds(argument(2, 2)));
    if (!rate) {
        std::fputs("a command failed; repeat the measurement on an idle machine\n", stderr);
        return 1;
    }
    std::printf("%.0f\n", *rate);
}
