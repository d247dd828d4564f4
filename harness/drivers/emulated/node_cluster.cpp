// The whole program raft-node in the emulator. Its clients, its operator and the observer of its
// messages are those of real processes, so a plan means the same in both tiers.
#include <deque>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/emulated/clusters.hpp"
#include "harness/drivers/emulated/networked_cluster.hpp"
#include "harness/drivers/emulated/node_access.hpp"
#include "harness/drivers/process/netns/node_network.hpp"
#include "harness/drivers/process/socket/courier.hpp"
#include "harness/drivers/process/socket/member_access.hpp"
#include "harness/drivers/process/socket/peer_frames.hpp"
#include "harness/drivers/process/socket/status_poller.hpp"
#include "harness/support/os/own_program.hpp"
#include "harness/systems/dialect/body.hpp"
#include "harness/systems/raft_node.hpp"
#include "history/assert.hpp"
#include "nemesis/topology.hpp"

namespace squall::harness::emulated {

namespace {

using process::NodeObserver;

constexpr std::uint16_t node_client_port = 7000;
/// The further addresses to which an operator may move a node have the following ports.
constexpr std::uint16_t node_peer_port = 7001;

std::string peer_address(NodeId node, std::uint32_t address) {
    return fmt::format("{}:{}", process::NodeNetwork::host(node), node_peer_port + address);
}

std::string client_address(NodeId node) {
    return fmt::format("{}:{}", process::NodeNetwork::host(node), node_client_port);
}

class NodeCluster final : public NetworkedCluster {
  public:
    NodeCluster(const Plan& plan,
                lockstep::HostSession& session,
                sim::TraceFeed& traces,
                sim::MessageLog& messages)
        : NetworkedCluster(plan, session, traces, messages) {
        SQUALL_ASSERT(!has_mistakes(plan));
        scan_logs_with(logs_);
        for (const NodeId id : nemesis::others(every_node(plan), founders_of(plan))) {
            away_.insert(id);
        }
    }

    void start_up() override {
        poller_.start();
        await(plan_.start_bound, [this] {
            return not_ready(
                true, [](NodeId) { return std::string(); }, "");
        });
        begin_run();
    }

    void abandon(OpId op) override { courier_.abandon(op); }

    void conclude(RunRecord& record, std::span<const NodeId> without) override {
        NetworkedCluster::conclude(record, without);
        // The run has judged the recovery by the nodes' status, as on real processes.
        std::erase_if(record.trace_checks, [](const checker::Check& check) {
            return check.name == "convergence" || check.name == "unanswered";
        });
        checker::rules::merge_checks(record.trace_checks, messages_seen_.rules().checks());
        record.rules = messages_seen_.rules().statuses();
        record.wiring_checks.push_back(strays_.check());
        std::ranges::move(operator_.book().checks(), std::back_inserter(record.wiring_checks));
    }

  private:
    using Transit = std::shared_ptr<NodeObserver::InTransit>;

    /// One direction of a connection between two nodes.
    struct Stream {
        ServerId from = 0;  ///< Like `to`, unknown until the hello.
        ServerId to = 0;
        std::string incomplete{};
        std::deque<Transit> segments{};  ///< Under way. Null: it completes no message.
    };

    void observe(NodeObserver::Happened event) {
        messages_seen_.observe({{now_, std::move(event)}}, {});
    }

    [[nodiscard]] const NodeIdentity& identity(NodeId id) const {
        return operator_.book().identity(id);
    }

    void prepare(lockstep::HostedNode& node) override {
        // A successor with a new id has made no promises.
        if (servers_[node.id()] == identity(node.id()).server) {
            observe(NodeObserver::LostState{node.id()});
        }
        node.restore(now_, {});
    }

    void begin_life(lockstep::HostedNode& node,
                    const nemesis::ChangedSettings& /*changed*/) override {
        const NodeId id = node.id();
        if (node.disk().rotten()) {
            observe(NodeObserver::LostState{id});
        }
        servers_[id] = identity(id).server;
        observe(NodeObserver::Started{.server = servers_[id], .trace_file = {}});
        const systems::NodeLaunch places{.listen_peer = peer_address(id, identity(id).address),
                                         .listen_client = {},
                                         .peers = {},
                                         .data_directory = data_directory,
                                         .trace_directory = trace_directory};
        os::Command command{
            plan_.emulated_node == own_node ? os::beside_own_program(own_node)
                                            : plan_.emulated_node,
            process::member_arguments(plan_, system_, operator_.book(), id, places, client_address),
            {}};
        versions_.apply(id, plan_.upgrade_from, command);
        if (plan_.rollback != nemesis::Rollback::none) {
            command.environment[process::keep_level_variable] = "1";
        }
        launch(node,
               {.command = std::move(command), .streams = "log", .addressed_nodes = plan_.nodes});
    }

    void hear(NodeId id, const lockstep::ProgramOutput& output) override {
        // A wiped member cannot know that it has forgotten its votes, so the invariants skip its
        // trace.
        if (output.trace_file.empty() || !identity(id).wiped) {
            NetworkedCluster::hear(id, output);
        }
        if (!output.trace_file.empty()) {
            observe(NodeObserver::Traced{id, output.bytes});
        }
    }

    void faults_changed() override {
        NetworkedCluster::faults_changed();
        for (NodeId id = 1; id <= plan_.nodes; ++id) {
            observe(NodeObserver::ClockSet{id, faults_.clock(id) != nemesis::ClockRule{}});
        }
    }

    void ask(const Invocation& invocation) override { courier_.invoke(invocation); }

    void write_something() override {}

    [[nodiscard]] bool has_written(raft::Index /*committed*/,
                                   std::span<const NodeId> /*without*/) const override {
        return true;
    }

    /// Each message gets a segment of its own, so that faults can select it by its kind.
    void send_to_peer(Member& sender, lockstep::PeerMessage&& message) override {
        const NodeId from = sender.node.id();
        if (message.type == "connect" &&
            dialect::integer_of(dialect::value_at(message.line, "body.port")) != node_client_port) {
            streams_[{message.connection, from}] = streams_[{message.connection, message.to}] = {};
        }
        const auto found = streams_.find({message.connection, from});
        if (lockstep::is_control(message) || found == streams_.end()) {
            transmit(sender, std::move(message), "");
            return;
        }
        Stream& stream = found->second;
        const std::string bytes = stream.incomplete + ClientLinks::bytes_of(message.line);
        std::size_t sent = std::exchange(stream.incomplete, {}).size();
        for (std::string_view rest = bytes; !rest.empty(); sent = 0) {
            const std::string_view frame = process::first_frame(rest);
            const std::string_view piece = frame.empty() ? rest : frame;
            rest.remove_prefix(piece.size());
            std::string_view kind;
            stream.segments.emplace_back();
            if (frame.empty()) {
                stream.incomplete = piece;
            } else if (stream.from == 0 && frame.size() == process::hello_bytes) {
                Stream& back = streams_[{message.connection, message.to}];
                back.to = stream.from = process::u32_at(frame, process::hello_from_offset);
                back.from = stream.to = process::u32_at(frame, process::hello_to_offset);
            } else if (stream.from != 0) {
                const std::string_view payload = frame.substr(process::frame_header_bytes);
                kind = process::payload_kind(payload);
                stream.segments.back() = std::make_shared<NodeObserver::InTransit>();
                observe(NodeObserver::Sent{
                    stream.from, stream.to, std::string(payload), stream.segments.back()});
            }
            transmit(sender,
                     {message.to,
                      std::string(kind.empty() ? "data" : kind),
                      ClientLinks::data(sender.node.name(),
                                        fmt::format("n{}", message.to),
                                        message.connection,
                                        piece.substr(sent)),
                      message.connection},
                     "");
        }
    }

    /// A receiver gets a prefix of each stream, so the oldest segment is the one that has arrived.
    void arrived(NodeId from, const lockstep::PeerMessage& message) override {
        if (const auto found = streams_.find({message.connection, from}); found != streams_.end()) {
            std::deque<Transit>& segments = found->second.segments;
            SQUALL_ASSERT(!segments.empty());
            if (segments.front()) {
                observe(NodeObserver::Ended{segments.front()});
            }
            segments.pop_front();
        }
    }

    bool begin_own_fault(FaultId id, const nemesis::Fault& fault) override {
        const bool own = std::holds_alternative<nemesis::MemberFault>(fault.action);
        if (own) {
            operator_.begin(id, fault);
        }
        return own || NetworkedCluster::begin_own_fault(id, fault);
    }

    bool heal_own_fault(FaultId id, const nemesis::Action& action) override {
        operator_.heal(id);
        return std::holds_alternative<nemesis::MemberFault>(action) ||
               NetworkedCluster::heal_own_fault(id, action);
    }

    const systems::SocketSystem& system_ = systems::raft_node();
    process::ServiceLogs logs_{services::Description()};
    NodeObserver messages_seen_{plan_};
    std::map<NodeId, ServerId> servers_;                        ///< That each node ran last.
    std::map<std::pair<std::string, NodeId>, Stream> streams_;  ///< By connection and sender.
    AnswerLog strays_;
    process::NodeAccess access_ =
        virtual_access(world_, links_, system_, plan_.nodes, node_client_port);
    process::Courier courier_{access_,
                              system_,
                              strays_,
                              [this](OpId op, const Answer& answer) { complete(op, answer); },
                              std::bind_front(&NodeCluster::observe, this)};
    process::OperatorConnections requests_{access_, system_};
    process::MembersOperator operator_{
        plan_,
        peer_address,
        std::bind_front(&process::OperatorConnections::send, &requests_),
        member_events()};
    process::StatusPoller poller_{access_, system_, strays_, [this](const Observed& observed) {
                                      hear_status(observed);
                                      operator_.see(observed);
                                  }};
};

}  // namespace

std::unique_ptr<lockstep::HostedCluster> make_node_cluster(const Plan& plan,
                                                           lockstep::HostSession& session,
                                                           sim::TraceFeed& traces,
                                                           sim::MessageLog& messages) {
    return std::make_unique<NodeCluster>(plan, session, traces, messages);
}

}  // namespace squall::harness::emulated
