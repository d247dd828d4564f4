// Carries a node's messages by the calls of a RaftNetwork. It makes the calls on threads of its
// own, one for each kind of call to each node, and has the calls of other nodes wait for this
// node's answers. How messages and calls belong together is decided in raft/api/calls.hpp.
#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/api/call_lane.hpp"
#include "raft/api/calls.hpp"
#include "raft/api/raft_network.hpp"
#include "raft/api/transport.hpp"
#include "raft/logger.hpp"

namespace squall::raft::api {

class CallTransport final : public Transport {
  public:
    /// A call of another node waits for answers as long as `patience` at most. Later ones travel in
    /// calls of their own, so a short patience costs calls, but loses nothing. `network` outlives
    /// this. `logger` gets a line when calls to a node begin to fail, and when they work again.
    CallTransport(NodeId self, RaftNetwork& network, Duration patience, Logger logger = {});
    ~CallTransport() override;

    void start(Receive receive) override;
    void send(const Envelope& message) override;
    /// Also waits for the calls under way, in both directions, so it must not run inside one.
    void stop() override;

    [[nodiscard]] Guarantees guarantees() const override { return {true, true}; }

    /// Whether the caller is inside a call that this transport makes.
    [[nodiscard]] bool in_call() const;

    void know(const Membership& members) override { network_.know(members); }

    /// Node `from` has called with these bytes; returns the reply. Nothing: the bytes are no
    /// request, or this node has stopped.
    [[nodiscard]] std::optional<std::string> handle(NodeId from, std::string_view request);

    /// Hands over a message as if it had arrived.
    void receive(Envelope message);

    /// The last call that failed, and why. Empty: none did.
    [[nodiscard]] std::string problem() const;

  private:
    using Destination = std::pair<NodeId, CallKind>;

    [[nodiscard]] CallLane* lane_to(Destination destination);
    /// `failing`: whether the lane's previous call failed. It is updated.
    void call(Destination destination, const CallLane::Messages& messages, bool& failing);
    /// Returns why the call failed; empty: it did not.
    [[nodiscard]] std::string try_call(Destination destination, const CallLane::Messages& messages);
    void note(std::string problem);

    NodeId self_;
    RaftNetwork& network_;
    Duration patience_;
    Logger logger_;

    /// Held while a message is handed over, so that none arrives after `stop`.
    mutable std::mutex mutex_;
    std::condition_variable answered_;
    Receive receive_;
    OpenCalls open_;
    std::string problem_;
    std::map<Destination, std::unique_ptr<CallLane>> lanes_;
};

}  // namespace squall::raft::api
