// The events of a simulated cluster. One queue holds them all, so that events of one instant keep
// their order. Messages of Squall's own Raft stay typed, and those of other Rafts are lines.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <variant>

#include "checker/rules/message.hpp"
#include "harness/run/attempts.hpp"
#include "harness/systems/messages/message_log.hpp"
#include "raft/server/server.hpp"

namespace squall::harness::sim {

struct MessageArrives {
    raft::Envelope envelope;
    std::uint64_t era = 0;
    MessageLog::Id logged = 0;
    std::uint32_t stray = 0;  ///< The directory of the stray machine that gets it, or 0.
};

struct RequestArrives {
    NodeId node = 0;
    std::uint64_t incarnation = 0;  ///< Of the node when it was sent; 0: it was down.
    raft::server::RequestToken token = 0;
    raft::server::Request request;
    MessageLog::Id logged = 0;
};

/// Nothing was sent, since nobody listened.
struct Refused {};

/// The node died before it answered.
struct Lost {};

using AttemptResult = std::variant<NodeReply, Refused, Lost>;

struct ResultArrives {
    raft::server::RequestToken token = 0;
    AttemptResult result;
    MessageLog::Id logged = 0;
};

/// A message of the lock-step protocol. Node 0 stands for a client.
struct LineArrives {
    nemesis::Link link;
    std::uint64_t era = 0;        ///< Of the link between two nodes.
    std::uint64_t addressee = 0;  ///< The server id, or the incarnation that a client saw.
    OpId op = 0;                  ///< Of a request.
    std::string line;
    MessageLog::Id logged = 0;
    std::shared_ptr<const checker::rules::Message> decoded{};
};

/// One transmission of a message on a connection between hosted nodes.
struct SegmentArrives {
    std::uint64_t stream = 0;
    std::uint64_t number = 0;
    nemesis::Link link;
    std::uint64_t era = 0;
};

/// A timer of a hosted cluster.
struct HostAlarm {
    enum class Kind : std::uint8_t { retransmission, sync, call, callback };
    Kind kind = Kind::retransmission;
    std::uint64_t subject = 0;  ///< The stream, the node, the fault or the callback.
};

struct TimerFires {
    NodeId node = 0;
    std::uint64_t timer = 0;
};

/// The node has finished its last batch.
struct NodeFree {
    NodeId node = 0;
    std::uint64_t incarnation = 0;
};

struct WriteEnds {
    NodeId node = 0;
    std::uint64_t incarnation = 0;
};

struct SnapshotEncoded {
    NodeId node = 0;
    std::uint64_t incarnation = 0;
};

struct NodeStarts {
    NodeId node = 0;
    std::uint64_t order = 0;
};

struct PowerFails {
    NodeId node = 0;
    std::uint64_t incarnation = 0;
};

/// A disk call begins. Only plans with triggers on disks have this event.
struct DiskCalled {
    NodeId node = 0;
    std::uint64_t incarnation = 0;
    nemesis::TriggerEvent event = nemesis::TriggerEvent::start;
    std::string file;
};

struct NodesPolled {};

/// The operator checks whether the cluster has the members that it should have.
struct MembersWatched {};

using Happening = std::variant<MessageArrives,
                               RequestArrives,
                               ResultArrives,
                               LineArrives,
                               SegmentArrives,
                               HostAlarm,
                               TimerFires,
                               NodeFree,
                               WriteEnds,
                               SnapshotEncoded,
                               NodeStarts,
                               PowerFails,
                               DiskCalled,
                               NodesPolled,
                               MembersWatched>;

}  // namespace squall::harness::sim
