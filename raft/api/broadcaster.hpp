// Total-order broadcast: bytes go in on any node, and the same bytes come out on every node, in the
// same order and each once.
//
//     Broadcaster broadcaster({config, log, transport});
//     broadcaster.broadcast("any bytes");
//     while (const auto message = broadcaster.next(patience)) {
//         use(message->position, message->bytes);
//     }
//
// Everything may be called on any thread, but messages go to one consumer: `next` and `deliver`
// take them from the same place. `done` and `receive` may call, stop or destroy the broadcaster.
//
// Every broadcast completes exactly once. An exception from `done`, the log store or the transport
// on the node's threads stops the node: pending broadcasts are `unknown`, later ones `refused`, and
// `next` throws the message after the last delivery.
#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "raft/api/deliveries.hpp"
#include "raft/api/node.hpp"

namespace squall::raft::api {

struct BroadcasterParts {
    /// As of a Node.
    replica::ReplicaConfig config;
    /// Both must outlive the broadcaster. Another one may use them once this one has stopped.
    LogStore& log;
    Transport& transport;
    /// Where the consumer resumes: behind the last message that it has dealt with for good.
    Position first = 1;
    KeepLimits keep{};
    Logger logger{};
    /// A broadcast that is not ordered by then is `unknown`. Duration::max(): without limit.
    Duration request_timeout = std::chrono::seconds(60);
};

/// What became of a message.
struct Broadcast {
    enum class Outcome : std::uint8_t {
        ordered,  ///< Every node delivers it at `position`.
        refused,  ///< No node ever delivers it.
        unknown   ///< It may be delivered, once, or never: the node stopped, for example.
    };

    Outcome outcome = Outcome::unknown;
    Position position = 0;
    std::string reason;  ///< Unless it is ordered.
};

class Broadcaster {
  public:
    /// Recovers and begins to take part. Throws as the constructor of `Node` does.
    explicit Broadcaster(BroadcasterParts parts);
    /// Stops. In `done`, pending broadcasts complete after the destructor has returned. Not allowed
    /// inside the log store or the transport.
    ~Broadcaster();
    Broadcaster(const Broadcaster&) = delete;
    Broadcaster& operator=(const Broadcaster&) = delete;

    /// Has every node deliver `bytes`, after all that was broadcast here before. It is retried
    /// wherever the leader is. `refused`: it has more than 1 MiB, too many wait, or the node has
    /// stopped or was removed. The future may be dropped.
    std::future<Broadcast> broadcast(std::string bytes);
    /// The same. `done` runs on the node's thread: it must return soon, and wait for nothing. For a
    /// message that is refused at once, it runs on this thread. It may be empty.
    void broadcast(std::string bytes, std::function<void(const Broadcast&)> done);

    /// The next message; waits for it as long as `patience`, but an hour at most. Nothing: none
    /// came, or the broadcaster was stopped. Throws Forgotten when the message is not kept any
    /// more, and std::runtime_error when the node has failed.
    [[nodiscard]] std::optional<Delivery> next(std::chrono::nanoseconds patience);

    /// Calls `receive` with every message, on this thread, until the broadcaster is stopped. Throws
    /// as `next` does, and std::invalid_argument if `receive` is empty. An exception from `receive`
    /// ends this call only; its message counts as delivered.
    void deliver(const std::function<void(const Delivery&)>& receive);

    /// Leaves out what comes before `position`: the consumer has got its effects by other means.
    void skip_to(Position position);

    /// For its status, and to change members or settings. Valid as long as the broadcaster.
    [[nodiscard]] Node& node();

    /// As `Node::stop`: idempotent, and on the node's thread it does not wait. What was committed
    /// here is still delivered.
    void stop();

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft::api
