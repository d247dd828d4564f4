#include "raft/api/broadcaster.hpp"

#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "raft/bytes.hpp"

namespace squall::raft::api {

namespace {

/// The replicated state: the messages, counted from 1.
class MessageOrder final : public replica::StateMachine {
  public:
    explicit MessageOrder(KeepLimits limits) : kept_(limits) {}

    [[nodiscard]] const KeptMessages& kept() const { return kept_; }

    std::optional<replica::Outcome> apply(std::string_view message) override {
        kept_.add(kept_.last() + 1, message);
        std::string position;
        put(position, kept_.last());
        return replica::Outcome{true, std::move(position)};
    }

    /// Consumers are told (`Deliveries`), and ask nothing.
    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return std::nullopt;
    }

    [[nodiscard]] std::string snapshot() const override { return kept_.encode(); }

    [[nodiscard]] bool restore(std::string_view bytes) override { return kept_.decode(bytes); }

    /// Cheap, because the copies share the bytes of the messages.
    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        return std::make_unique<MessageOrder>(*this);
    }

  private:
    KeptMessages kept_;
};

[[nodiscard]] Broadcast broadcast_of(const replica::Reply& reply) {
    using Outcome = Broadcast::Outcome;
    if (reply.status == replica::ReplyStatus::ok && reply.value) {
        return {Outcome::ordered, ByteReader(*reply.value).get<Position>(), {}};
    }
    if (reply.status == replica::ReplyStatus::unknown) {
        return {Outcome::unknown,
                0,
                reply.message.empty() ? "the cluster does not remember the answer" : reply.message};
    }
    return {Outcome::refused, 0, reply.message};
}

[[nodiscard]] NodeParts node_parts_of(BroadcasterParts parts,
                                      const std::shared_ptr<Deliveries>& deliveries) {
    return {
        .config = std::move(parts.config),
        .log = parts.log,
        .transport = parts.transport,
        .make_state_machine = [keep = parts.keep] { return std::make_unique<MessageOrder>(keep); },
        .on_applied =
            [deliveries](const replica::StateMachine& state, Index) {
                deliveries->offer(dynamic_cast<const MessageOrder&>(state).kept());
            },
        .logger = std::move(parts.logger),
        .request_timeout = parts.request_timeout,
        .on_stopped = [deliveries](const NodeStatus& status) { deliveries->end(status.failure); }};
}

}  // namespace

class Broadcaster::Impl {
  public:
    explicit Impl(BroadcasterParts parts)
        : deliveries_(std::make_shared<Deliveries>(parts.first)),
          node_(node_parts_of(std::move(parts), deliveries_)) {}

    [[nodiscard]] std::shared_ptr<Deliveries> deliveries() const { return deliveries_; }

    [[nodiscard]] Node& node() { return node_; }

  private:
    /// Shared with the consumer and the node's thread: either may destroy the broadcaster.
    std::shared_ptr<Deliveries> deliveries_;
    Node node_;
};

Broadcaster::Broadcaster(BroadcasterParts parts)
    : impl_(std::make_unique<Impl>(std::move(parts))) {}

Broadcaster::~Broadcaster() {
    stop();
    impl_->deliveries()->end({});  // A node that is destroyed by its callback reports nothing more.
}

std::future<Broadcast> Broadcaster::broadcast(std::string bytes) {
    const auto promise = std::make_shared<std::promise<Broadcast>>();
    std::future<Broadcast> future = promise->get_future();
    broadcast(std::move(bytes), [promise](const Broadcast& told) { promise->set_value(told); });
    return future;
}

void Broadcaster::broadcast(std::string bytes, std::function<void(const Broadcast&)> done) {
    if (!done) {
        done = [](const Broadcast&) {};
    }
    if (bytes.size() > longest_message_bytes) {
        done({Broadcast::Outcome::refused,
              0,
              fmt::format("the message has {} bytes, {} are possible: broadcast it in parts",
                          bytes.size(),
                          longest_message_bytes)});
        return;
    }
    impl_->node().submit(std::move(bytes), [done = std::move(done)](const replica::Reply& reply) {
        done(broadcast_of(reply));
    });
}

std::optional<Delivery> Broadcaster::next(std::chrono::nanoseconds patience) {
    return impl_->deliveries()->next(patience);
}

void Broadcaster::deliver(const std::function<void(const Delivery&)>& receive) {
    if (!receive) {
        throw std::invalid_argument("`receive` is empty: pass a function that takes each message");
    }
    const std::shared_ptr<Deliveries> deliveries = impl_->deliveries();
    while (true) {
        if (const std::optional<Delivery> message = deliveries->next(std::chrono::hours(1))) {
            receive(*message);
        } else if (deliveries->ended()) {
            return;
        }
    }
}

void Broadcaster::skip_to(Position position) {
    impl_->deliveries()->skip_to(position);
}

Node& Broadcaster::node() {
    return impl_->node();
}

void Broadcaster::stop() {
    impl_->node().stop();
}

}  // namespace squall::raft::api
