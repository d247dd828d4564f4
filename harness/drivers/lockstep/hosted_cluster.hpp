// A simulated cluster whose nodes live in a host. A step takes virtual time, so its output is
// needed only at its end, and all steps that overlap go to the host together. Effects are carried
// out in order. A host that fails ends the run with a finding, since all nodes are lost with it.
//
// Invariant: the host's input depends only on the plan and on its earlier output.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/drivers/lockstep/connections.hpp"
#include "harness/drivers/lockstep/held_requests.hpp"
#include "harness/drivers/lockstep/host.hpp"
#include "harness/drivers/lockstep/hosted_node.hpp"
#include "harness/drivers/lockstep/transcript.hpp"
#include "harness/drivers/sim/virtual_world.hpp"
#include "harness/systems/dialect/observer.hpp"
#include "harness/systems/maelstrom/breach.hpp"
#include "harness/systems/maelstrom/exchange.hpp"

namespace squall::harness::lockstep {

/// A greeted host for the duration of one run.
struct HostSession {
    Host& host;
    const HostOffer& offer;
    /// One step per round trip: slower, but standard error and a crash belong to the right node.
    /// The run is the same.
    bool unbatched = false;
    Transcript transcript{};
    bool failed = false;  ///< The host must not be used again.
};

class HostedCluster : public sim::VirtualWorld {
  public:
    /// All arguments must outlive it.
    HostedCluster(const Plan& plan,
                  HostSession& session,
                  sim::TraceFeed& traces,
                  sim::MessageLog& messages);

    void invoke(const Invocation& invocation) override;
    void abandon(OpId op) override;

    /// Returns the invariants and rules that can be decided before the run ends.
    [[nodiscard]] std::vector<checker::Check> safety_checks() const;

    /// Also stops all nodes, so that the host is ready for another run.
    void conclude(RunRecord& record, std::span<const NodeId> without) override;

  protected:
    struct Member : Seat {
        Member(const Plan& plan, NodeId id, bool traces_roles, bool reorders_syncs)
            : node(plan, id, traces_roles, reorders_syncs) {}

        HostedNode node;
        Time step_began{};          ///< Its latest step has read what had arrived by then.
        bool in_host = false;       ///< The host has started this life.
        bool timers_late = false;   ///< As last told to the rules.
        std::uint64_t traced = 0;   ///< Events of this life that the rules have seen.
        std::size_t previewed = 0;  ///< Waiting effects whose events they have seen.
        /// By part, as last told to this life.
        std::array<std::optional<nemesis::StallFault>, nemesis::node_part_names.size()> stalls{};
    };

    void start_node(NodeId id) override;
    void node_ended(NodeId id) override;
    void faults_changed() override;

    // The clusters of emulated programs override these.
    /// The disk of a stopped node was replaced by a backup.
    virtual void restored(NodeId /*id*/) {}

    /// Begins the node's next life, on the disk as it is.
    virtual void begin_life(HostedNode& node, const nemesis::ChangedSettings& changed) {
        node.start(now_, changed);
    }

    virtual void hear(NodeId /*id*/, const ProgramOutput& /*output*/) {}

    virtual void exited(Member& owner, CaughtPanic&& end);
    virtual void ask(const Invocation& invocation);
    virtual void respond(const Member& owner, const ClientResponse& response);

    virtual void send_to_peer(Member& sender, PeerMessage&& message) {
        transmit(sender, std::move(message), std::nullopt);
    }

    /// The receiver can now read this data of a connection.
    virtual void arrived(NodeId /*from*/, const PeerMessage& /*message*/) {}

    [[nodiscard]] Member& member(NodeId id) { return members_[id - 1]; }

    /// Does all that the node can do at this instant.
    void advance(Member& owner);
    /// Rules and triggers read `meaning` if there is one, and otherwise the message's line. An
    /// empty one hides the message from the rules.
    void transmit(Member& sender, PeerMessage&& message, std::optional<std::string_view> meaning);
    void trace(HostedNode& node, checker::TraceBody&& event);
    void complete(OpId op, Answer answer);
    void call_at(Time time, std::function<void()> callback);
    /// Node 0 stands for a client or a hook.
    void host_failed(NodeId id, const HostFailure& failure);

    const Plan& plan_;
    HostSession& session_;
    dialect::Observer observer_;

  private:
    /// Input that the host has yet to get.
    struct Unsent {
        NodeId node = 0;
        std::uint64_t incarnation = 0;  ///< 0: a stop, which has no output.
        std::string name;
        Time at{};
        std::string input;
    };

    void on(sim::LineArrives&& event) override;
    void on(sim::SegmentArrives&& event) override;
    void on(sim::HostAlarm&& event) override;
    void on(sim::WriteEnds&& event) override;
    void on(sim::MembersWatched&& event) override;
    using VirtualWorld::on;

    void step_node(NodeId id, bool timer) override;
    void node_resumed(NodeId id) override;

    // Nodes.
    /// Returns false if the node has to wait.
    [[nodiscard]] bool advance_once(Member& owner);
    void step(Member& owner);
    /// Sends all unsent input, and hands the output to the nodes.
    void round_trip();
    void receive(const Unsent& sent);
    void carry_out(Member& owner, Effect&& effect);
    /// Returns whether the message only tells the emulator's socket option for its connection.
    [[nodiscard]] bool take_patience(const Member& sender, const PeerMessage& message);
    void enter_link(nemesis::Link link,
                    const PeerMessage& message,
                    const dialect::Decoded& decoded);
    void enter_connection(HostedNode& sender,
                          PeerMessage&& message,
                          const dialect::Decoded& decoded,
                          const std::string& kind);
    [[nodiscard]] Connections::Peer peer(NodeId id);
    void preview_traces(Member& owner, const Effect& next);
    void stop(Member& owner);

    // Faults.
    /// Throws Failure if the plan was made for a host that declared more.
    void require_declared_faults() const;
    /// Queues a line for each stall that has begun or ended, and returns whether there was any.
    bool tell_stalls(Member& owner);
    void make_calls(FaultId id);

    // Clients.
    /// `delay` is the latency of the response that led to the step.
    void carry_out(maelstrom::Exchange::Step step, Duration delay, sim::MessageLog::Id logged = 0);
    void request_arrives(sim::LineArrives&& event);
    void result_arrives(const sim::LineArrives& event);
    void write_something() override;

    // Members.
    [[nodiscard]] static LeaderView view_of(const Member& leader);
    void settle_members(const LeaderView& leader);

    // The verdict.
    [[nodiscard]] raft::Index highest_commit(std::span<const NodeId> without) const override;

    [[nodiscard]] bool has_written(raft::Index /*committed*/,
                                   std::span<const NodeId> /*without*/) const override {
        return written_ || !last_write_;
    }

    [[nodiscard]] bool owes_answers(NodeId id) const override {
        return held_.any_at(members_[id - 1].node.server());
    }

    [[nodiscard]] bool reads_locally() const override { return observer_.reads_locally(); }

    [[nodiscard]] bool declares(std::string_view feature) const;
    [[nodiscard]] checker::rules::Setup rule_setup() const;
    [[nodiscard]] checker::Check unanswered_check(std::span<const NodeId> without);
    void excuse_untraced(checker::Check& check) const;
    [[nodiscard]] checker::Check protocol_check() const;

    HeldRequests held_;
    Connections connections_;
    std::map<std::uint64_t, std::function<void()>> callbacks_;
    std::uint64_t callbacks_added_ = 0;
    std::uint64_t invoked_ = 0;
    std::map<FaultId, std::uint64_t> calls_made_;
    std::deque<Member> members_;
    std::vector<Unsent> unsent_;
    FileContents backup_;  ///< The latest one, of any node.
    history::Stream members_stream_;
    std::uint64_t members_watched_ = 0;
    std::size_t bytes_in_flight_ = 0;
    std::size_t trace_bytes_ = 0;
    bool pre_votes_ = false;

    maelstrom::Exchange exchange_;
    std::map<OpId, ClientId> open_;
    std::map<OpId, Answer> answers_;  ///< On their way to the clients.
    std::uint64_t client_messages_ = 0;
    std::optional<Invocation> last_write_;  ///< The pattern of the writes after the run.
    OpId extra_writes_ = 0;
    bool written_ = false;

    maelstrom::BreachLog breaches_;
    std::optional<checker::Check> violation_;  ///< The breach or the limit that ended the run.
};

}  // namespace squall::harness::lockstep
