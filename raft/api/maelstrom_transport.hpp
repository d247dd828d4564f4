// Messages between nodes under test: the program that tests carries them, and can cut, delay and
// lose them. The thread that reads the program's input hands over what has arrived.
#pragma once

#include <mutex>
#include <utility>

#include "raft/api/maelstrom.hpp"
#include "raft/api/transport.hpp"

namespace squall::raft::api {

class MaelstromTransport final : public Transport {
  public:
    /// `node` outlives this.
    explicit MaelstromTransport(MaelstromNode& node) : node_(node) {}

    void start(Receive receive) override {
        const std::scoped_lock lock(mutex_);
        receive_ = std::move(receive);
    }

    void send(const Envelope& message) override { node_.send(message.to, encode(message)); }

    [[nodiscard]] Guarantees guarantees() const override { return {true, true}; }

    void stop() override {
        const std::scoped_lock lock(mutex_);
        receive_ = nullptr;
    }

    /// Of `MaelstromNode::next`.
    void arrived(const MaelstromNode::Message& message) {
        const std::scoped_lock lock(mutex_);
        std::optional<Envelope> envelope = decode(message.bytes, message.from, node_.names().id);
        if (receive_ && envelope) {
            receive_(std::move(*envelope));
        }
    }

  private:
    MaelstromNode& node_;
    std::mutex mutex_;  ///< Held while a message is handed over, so that none arrives after `stop`.
    Receive receive_;
};

}  // namespace squall::raft::api
