// One PeerNetwork on a thread of its own, which records its messages and its log.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/post.hpp>

#include "raft/net/peer_network.hpp"

namespace squall::raft::net::test {

[[nodiscard]] inline bool soon(const std::function<bool()>& holds) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (!holds()) {
        if (std::chrono::steady_clock::now() > deadline) {
            return false;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
    return true;
}

class TestPeer {
  public:
    [[nodiscard]] static PeerNetwork::Config config(NodeId id,
                                                    const Address& listen = {"127.0.0.1", 0}) {
        return {{listen,
                 "test",
                 DiallerRole::peer,
                 true,
                 1,
                 id,
                 16,
                 limits::peer_frame_bytes,
                 std::chrono::seconds(60)},
                {}};
    }

    explicit TestPeer(const PeerNetwork::Config& config)
        : id_(config.listener.self),
          network_(io_,
                   logging(config),
                   {[this](const Envelope&, std::size_t bytes) {
                        received_bytes += bytes;
                        return true;
                    },
                    [this](NodeId, bool connected) { linked = connected; },
                    [](const std::string& question, const PeerNetwork::Reply& reply) {
                        reply("re: " + question);
                    }},
                   traffic) {
        network_.start();
        thread_ = std::thread([this] { io_.run(); });
    }

    ~TestPeer() {
        io_.stop();
        thread_.join();
    }

    TestPeer(const TestPeer&) = delete;
    TestPeer& operator=(const TestPeer&) = delete;

    [[nodiscard]] Address address() const { return network_.address(); }

    void send(const Envelope& message) {
        boost::asio::post(io_, [this, message] {
            network_.send(message.to, encode(message));
            network_.flush();
        });
    }

    /// Sends heartbeats until `other` has received one.
    [[nodiscard]] bool reaches(const TestPeer& other) {
        const std::size_t before = other.received_bytes;
        return soon([&] {
            send({id_, other.id_, Heartbeat{1, 0, 0}});
            return other.received_bytes > before;
        });
    }

    /// Waits for a line that contains `text`.
    [[nodiscard]] bool logs(const std::string& text) {
        return soon([&] {
            const std::scoped_lock lock(mutex_);
            return log_.find(text) != std::string::npos;
        });
    }

    Traffic traffic;
    std::atomic<std::size_t> received_bytes = 0;
    std::atomic<bool> linked = false;

  private:
    [[nodiscard]] PeerNetwork::Config logging(PeerNetwork::Config config) {
        config.listener.logger = [this](LogLevel, std::string_view line) {
            const std::scoped_lock lock(mutex_);
            log_.append(line).append("\n");
        };
        return config;
    }

    NodeId id_;
    std::mutex mutex_;
    std::string log_;
    boost::asio::io_context io_{1};
    PeerNetwork network_;
    std::thread thread_;
};

}  // namespace squall::raft::net::test
