// Carries each operation to the nodes as Attempts says and its answer back, over one connection per
// logical client and node. A client whose operation ended in doubt loses its connections, so
// that nothing which still comes can be taken for another answer. An answer that was not asked for
// on its connection is written down and not heard. Judges no outcome itself.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <unordered_map>
#include <utility>

#include "harness/drivers/process/link/client_connection.hpp"
#include "harness/drivers/process/socket/node_observer.hpp"
#include "harness/run/answer_log.hpp"
#include "harness/run/attempts.hpp"

namespace squall::harness::process {

class Courier {
  public:
    using OnAnswer = std::function<void(OpId, const Answer&)>;
    using OnRead = std::function<void(NodeObserver::Happened)>;

    /// All references must outlive it. `on_read`, if any, learns of every read's begin and end.
    Courier(NodeAccess access,
            const systems::SocketSystem& system,
            AnswerLog& strays,
            OnAnswer on_answer,
            OnRead on_read = nullptr);
    ~Courier();
    Courier(const Courier&) = delete;
    Courier& operator=(const Courier&) = delete;

    void invoke(const Invocation& invocation);
    void abandon(OpId op);

  private:
    struct Open {
        Attempts attempts;
        std::uint64_t request = 0;  ///< Of the latest attempt; an older reply is not heard.
        NodeId node = 0;
        Time since{};
    };

    using Key = std::pair<ClientId, NodeId>;

    struct Line {
        std::shared_ptr<ClientConnection> connection;
        std::uint64_t answered = 0;  ///< The latest request that had its answer here.
    };

    void take(OpId op, const Attempts::Step& step);
    void send(OpId op, NodeId node);
    void on_received(Key key, const systems::FromNode& message);
    [[nodiscard]] static Key key_of(const Open& open);
    [[nodiscard]] bool is_observed(const Open& open) const;
    void end_read(const Open& open, const NodeReply* reply = nullptr);
    void note_stray(Key key, std::uint64_t request);
    void on_closed(Key key, bool refused);
    void disconnect(ClientId client);
    [[nodiscard]] ClientConnection& connection(Key key);

    NodeAccess access_;
    const systems::SocketSystem& system_;
    AnswerLog& strays_;
    OnAnswer on_answer_;
    OnRead on_read_;
    std::uint64_t next_request_ = 1;
    std::unordered_map<OpId, Open> open_;
    std::unordered_map<std::uint64_t, OpId> by_request_;
    std::map<ClientId, OpId> by_client_;
    std::map<Key, Line> connections_;
};

}  // namespace squall::harness::process
