// The simulated cluster of Squall's own Raft: its nodes, their typed messages, clients' connections
// and the operator. VirtualWorld has time, links and faults.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "harness/drivers/sim/codec_audit.hpp"
#include "harness/drivers/sim/extra/feature_probe.hpp"
#include "harness/drivers/sim/extra/input_rules.hpp"
#include "harness/drivers/sim/extra/step_rules.hpp"
#include "harness/drivers/sim/node_crash.hpp"
#include "harness/drivers/sim/rule_audit.hpp"
#include "harness/drivers/sim/stray_machine.hpp"
#include "harness/drivers/sim/virtual_node.hpp"
#include "harness/drivers/sim/virtual_peers.hpp"
#include "harness/drivers/sim/virtual_world.hpp"
#include "harness/run/answer_log.hpp"
#include "harness/run/attempts.hpp"
#include "harness/run/cluster.hpp"
#include "harness/run/members.hpp"
#include "harness/run/run.hpp"

namespace squall::harness::sim {

class VirtualCluster final : public VirtualWorld, private HealthyCluster {
  public:
    /// `traces`, `messages` and `application` outlive the cluster. Throws UsageError when this
    /// build does not know the plan's bug.
    VirtualCluster(const Plan& plan,
                   TraceFeed& traces,
                   MessageLog& messages,
                   bool assertions_off = false,
                   Application* application = nullptr);

    // ---- the port

    void invoke(const Invocation& invocation) override;
    void abandon(OpId op) override;

    // ---- for the driver

    void conclude(RunRecord& record, std::span<const NodeId> without) override;

    /// Did every answer belong to a request that the node had and had not answered?
    [[nodiscard]] checker::Check answers() const { return strays_.check(); }

  private:
    /// Of an operator, whose requests nobody waits for: no operation has the number 0.
    static constexpr raft::server::RequestToken operators_token = 0;

    struct Member : Seat {
        Member(const Plan& plan, NodeId id, bool assertions_off, Application* application)
            : node(plan, id, assertions_off, application) {}

        VirtualNode node;
        std::vector<raft::server::RequestToken> unanswered;
        std::size_t addresses_asked = 0;
        bool admitted = false;     ///< It does not ask to join in this life.
        bool knows_disks = false;  ///< It has committed a configuration that records disks.
        /// Its latest response of each kind, and those of the server that it replaced.
        std::map<std::size_t, raft::Envelope> responses;
        std::vector<raft::Envelope> late_responses;
        std::vector<nemesis::FlagChange> flags;  ///< Of its last start.
        std::optional<Stray> stray_started;
        std::unique_ptr<StrayMachine> stray;  ///< Null also if it refused to start.
    };

    struct OpenOperation {
        OpenOperation(const Invocation& invocation, std::uint32_t nodes, Application* application);

        Attempts attempts;
        raft::server::Request request;  ///< Of every attempt.
        std::uint64_t attempt = 0;
    };

    void on(MessageArrives&& event) override;
    void on(RequestArrives&& event) override;
    void on(ResultArrives&& event) override;
    void on(WriteEnds&& event) override;
    void on(SnapshotEncoded&& event) override;
    void on(MembersWatched&& event) override;
    using VirtualWorld::on;

    void start_node(NodeId id) override;
    void step_node(NodeId id, bool timer) override;
    void node_resumed(NodeId id) override;
    void node_ended(NodeId id) override;

    // After the run.
    [[nodiscard]] raft::Index highest_commit(std::span<const NodeId> without) const override;
    void write_something() override;

    [[nodiscard]] bool has_written(raft::Index committed,
                                   std::span<const NodeId> without) const override {
        return highest_commit(without) > committed;
    }

    [[nodiscard]] bool owes_answers(NodeId id) const override {
        return !members_[id - 1].unanswered.empty();
    }

    [[nodiscard]] Member& member(NodeId id) { return members_[id - 1]; }

    // The check "features".
    void try_features(RunRecord& record);

    [[nodiscard]] const VirtualNode& node(NodeId id) const override {
        return members_[id - 1].node;
    }

    void submit(NodeId id,
                std::vector<raft::replica::Input> requests,
                std::size_t reply_room) override;
    [[nodiscard]] const raft::replica::Reply* response(
        raft::replica::RequestToken token) const override;
    bool run_until(const std::function<bool()>& done, Duration limit) override;
    void set_paused(NodeId id, bool paused) override;
    void set_disk_stuck(NodeId id, bool stuck) override;
    void reboot(NodeId id) override;

    [[nodiscard]] Time time() const override { return now_; }

    // Nodes.
    void deliver_invalid(Member& member, const raft::Envelope& genuine);
    void observe_step(VirtualNode& stepped);
    void run_node(Member& member);
    void carry_out(Member& member, raft::server::Output& output);
    void send(raft::Envelope&& envelope);
    void transmit(raft::Envelope&& envelope, bool to_stray = false);
    void begin_write(Member& member);

    /// Does something with a node's own code. False: that failed an assertion, the node is gone.
    template <typename Work>
    [[nodiscard]] bool survives(Member& member, const Work& work) {
        try {
            const NodeCrashGuard guard;
            work();
            return true;
        } catch (const NodeCrash& crash) {
            crashed(member, "signal 6 (Aborted)", crash.last_words);
            return false;
        } catch (const raft::replica::Diverged& error) {
            crashed(member, "exit code 4", error.what());
            return false;
        }
    }

    void refuse_to_start(Member& member, const VirtualNode::Refusal& refusal);

    // Clients.
    void carry_out(OpId op, OpenOperation& open, Attempts::Step&& step);
    void answer(raft::server::RequestToken token, AttemptResult&& result, NodeId from = 0);
    [[nodiscard]] static std::string describe(raft::server::RequestToken token);

    // Members.
    [[nodiscard]] std::vector<Member*> leaders();
    [[nodiscard]] LeaderView view_of(const Member& leader) const;
    void start_network(Member& member);
    void keep_response(const raft::Envelope& envelope);
    void send_late_response(Member& member, const Member& leader);
    void ask_for_addresses(Member& member);
    void ask_to_join(Member& member, Member& leader);
    void empty_disk(Member& member);
    void ask_for_members(Member& leader);
    void settle_members(const Member& leader);
    [[nodiscard]] std::map<raft::NodeId, std::string> founder_addresses() const;

    // Stray machines.
    void watch_machines();
    void update_stray(Member& member);
    void step_stray(Member& member, Time now, raft::server::Input input);

    Plan planned_;
    Application* application_;
    bool members_change_;  ///< Otherwise every node can connect to every other.
    std::vector<NodeId> founders_;
    history::Stream members_stream_;
    std::map<std::uint32_t, raft::storage::MemoryDisk> directories_;  ///< Of stray machines.
    std::unique_ptr<raft::storage::MemoryDisk> spare_directory_;      ///< Of the backup.
    RollbackGate gate_;
    std::deque<Member> members_;
    VirtualPeers peers_;
    RuleAudit rules_;
    CodecAudit codec_;
    // Those of Plan::extra_checks.
    std::optional<StepRules> step_rules_;
    std::optional<StorageRules> storage_rules_;
    std::optional<InputRules> input_rules_;
    bool tries_features_;
    bool probing_ = false;  ///< The operator has left the cluster to the check "features".
    std::map<raft::server::RequestToken, raft::server::Reply> probe_responses_;
    /// The only input of the next step, and the status before it.
    std::optional<std::pair<InvalidMessage, raft::Status>> invalid_;
    AnswerLog strays_;
    std::map<OpId, OpenOperation> open_;
    std::uint64_t members_watched_ = 0;
};

}  // namespace squall::harness::sim
