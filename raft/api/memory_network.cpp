#include "raft/api/memory_network.hpp"

#include <utility>

namespace squall::raft::api {

class MemoryNetwork::End final : public Transport {
  public:
    explicit End(MemoryNetwork& network) : network_(network) {}

    void start(Receive receive) override {
        const std::scoped_lock lock(network_.mutex_);
        receive_ = std::move(receive);
    }

    void send(const Envelope& message) override { network_.deliver(message); }

    void send_owned(Envelope&& message) override { network_.deliver(std::move(message)); }

    [[nodiscard]] Guarantees guarantees() const override { return {true, true}; }

    void stop() override {
        const std::scoped_lock lock(network_.mutex_);
        receive_ = nullptr;
    }

    void receive(Envelope&& message) const {
        if (receive_) {
            receive_(std::move(message));
        }
    }

  private:
    MemoryNetwork& network_;
    Receive receive_;
};

MemoryNetwork::MemoryNetwork() = default;

MemoryNetwork::~MemoryNetwork() = default;

Transport& MemoryNetwork::at(NodeId id) {
    const std::scoped_lock lock(mutex_);
    std::unique_ptr<End>& end = ends_[id];
    if (end == nullptr) {
        end = std::make_unique<End>(*this);
    }
    return *end;
}

void MemoryNetwork::isolate(NodeId id) {
    const std::scoped_lock lock(mutex_);
    isolated_.insert(id);
}

void MemoryNetwork::heal() {
    const std::scoped_lock lock(mutex_);
    isolated_.clear();
}

void MemoryNetwork::deliver(Envelope message) {
    const std::scoped_lock lock(mutex_);
    const auto to = ends_.find(message.to);
    if (to != ends_.end() && !isolated_.contains(message.from) && !isolated_.contains(message.to)) {
        to->second->receive(std::move(message));
    }
}

}  // namespace squall::raft::api
