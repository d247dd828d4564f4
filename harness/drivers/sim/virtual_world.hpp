// The surroundings of a simulated Raft: one event queue in virtual time, the links, the faults, and
// the starts and ends of nodes. A derived class supplies the nodes, their messages and the clients.
// Results for the run are collected as inputs until the driver takes them.
//
// Invariant: equal plans and equal calls give equal inputs, traces and times.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/drivers/sim/event_queue.hpp"
#include "harness/drivers/sim/events.hpp"
#include "harness/drivers/sim/fault_ledger.hpp"
#include "harness/drivers/sim/trace_records.hpp"
#include "harness/drivers/sim/virtual_machine.hpp"
#include "harness/drivers/sim/virtual_network.hpp"
#include "harness/run/cluster.hpp"
#include "harness/run/members.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"
#include "harness/systems/messages/message_log.hpp"
#include "nemesis/active_faults.hpp"
#include "nemesis/armed_triggers.hpp"

namespace squall::harness::sim {

struct Traffic {
    std::uint64_t messages = 0;
    std::uint64_t payload_bytes = 0;  ///< Of the commands and snapshot chunks in them.
};

class VirtualWorld : public Cluster {
  public:
    void inject(FaultId id, const nemesis::Fault& fault) final;
    void heal(FaultId id) final;
    void arm(FaultId id, const nemesis::Trigger& trigger) final;
    void disarm(FaultId id) final;

    /// Lets the time pass that a system needs before a run can begin. The run's time counts from
    /// then. Throws Failure.
    virtual void start_up() {}

    /// There is always a next event, because nodes are polled forever.
    [[nodiscard]] Time next_event() const { return events_.next_time(); }

    /// Advances the time to the next event, and handles it.
    void handle_next();

    /// No event may lie before `now`.
    void advance_to(Time now) { now_ = now; }

    [[nodiscard]] Time now() const { return now_; }

    /// The messages between nodes so far.
    [[nodiscard]] const Traffic& traffic() const { return traffic_; }

    /// The syncs of all nodes so far.
    [[nodiscard]] std::uint64_t syncs() const {
        std::uint64_t sum = 0;
        for (const Seat* each : seats_) {
            sum += each->machine->disk().syncs();
        }
        return sum;
    }

    /// Batches of input that nodes have handled, over all lives.
    [[nodiscard]] std::uint64_t core_steps() const { return core_steps_; }

    /// Replaces `inputs` by the run's inputs since the last call, in order.
    void take_inputs(std::vector<Input>& inputs);

    /// Adds the cluster's own checks to the record of a finished run, and may let time pass for
    /// them. The nodes in `without` were left broken on purpose.
    virtual void conclude(RunRecord& record, std::span<const NodeId> without) = 0;

    /// Returns a running node, not in `without`, that has yet to answer a client.
    [[nodiscard]] std::optional<NodeId> owing_answers(std::span<const NodeId> without) const;

  protected:
    /// The state of a node that the run was last given.
    struct Told {
        bool up = false;
        raft::Role role = raft::Role::follower;
        NodeId leader = 0;
        friend bool operator==(const Told&, const Told&) = default;
    };

    /// The scheduling state of one machine.
    struct Seat {
        VirtualMachine* machine = nullptr;
        Time timer_at = Time::max();  ///< Of the timer that counts; max: none is set.
        std::uint64_t timer = 0;
        bool free_awaited = false;
        bool broken = false;     ///< Refused to start or crashed; stays down.
        bool unpowered = false;  ///< From a power loss until the next start.
        std::uint64_t start_order = 0;
        std::uint64_t power_cuts = 0;
        std::optional<nemesis::PowerFault> power_cut_due;  ///< In its next write.
        Told told;
    };

    /// `traces` and `messages` must outlive it.
    VirtualWorld(const Plan& plan,
                 TraceFeed& traces,
                 MessageLog& messages,
                 MembersBook::AddressOf address_of);

    /// Adds the node with the next id, and schedules its start. Both must outlive all events.
    void add(Seat& added, VirtualMachine& machine);
    /// Call it once, after the last `add`.
    void start_polling(const Plan& plan);

    // An event reaches only the class that queued it, so each class overrides its own.
    virtual void on(MessageArrives&& /*event*/) {}

    virtual void on(RequestArrives&& /*event*/) {}

    virtual void on(ResultArrives&& /*event*/) {}

    virtual void on(LineArrives&& /*event*/) {}

    virtual void on(SegmentArrives&& /*event*/) {}

    virtual void on(HostAlarm&& /*event*/) {}

    virtual void on(SnapshotEncoded&& /*event*/) {}

    virtual void on(WriteEnds&& event) = 0;
    virtual void on(MembersWatched&& event) = 0;
    void on(TimerFires&& event);
    void on(NodeFree&& event);
    void on(NodeStarts&& event);
    void on(PowerFails&& event);
    void on(DiskCalled&& event);
    void on(NodesPolled&& event);

    virtual void start_node(NodeId id) = 0;
    /// The node is free for its input, or its deadline has come.
    virtual void step_node(NodeId id, bool timer) = 0;
    virtual void node_resumed(NodeId id) = 0;
    virtual void node_ended(NodeId id) = 0;

    /// `faults_` has changed, and no node has felt it yet.
    virtual void faults_changed() {}

    /// Each learns of every fault, and returns true if it carries that out and reports its end.
    [[nodiscard]] virtual bool begin_own_fault(FaultId /*id*/, const nemesis::Fault& /*fault*/) {
        return false;
    }

    [[nodiscard]] virtual bool heal_own_fault(FaultId /*id*/, const nemesis::Action& /*action*/) {
        return false;
    }

    /// Hands the state of a node to the run.
    virtual void report(Observed observed) { inputs_.emplace_back(std::move(observed)); }

    // Convergence. These ignore the nodes that do not run, and those in `without`.
    [[nodiscard]] virtual raft::Index highest_commit(std::span<const NodeId> without) const = 0;
    /// Returns a node that has not applied `index`.
    [[nodiscard]] std::optional<NodeId> behind(raft::Index index,
                                               std::span<const NodeId> without) const;
    /// Sends a write that is not part of the history.
    virtual void write_something() = 0;
    [[nodiscard]] virtual bool has_written(raft::Index committed,
                                           std::span<const NodeId> without) const = 0;
    [[nodiscard]] bool majority_runs(std::span<const NodeId> without) const;
    /// Lets time pass, up to the recovery bound, until all nodes have applied the committed entries
    /// and a write has succeeded. Reads would not show that, since they need no log. This
    /// completes the observations of Run outside of the history, also for plans that have none.
    [[nodiscard]] checker::Check converge(const RunRecord& record, std::span<const NodeId> without);

    /// See Observed::reads_locally.
    [[nodiscard]] virtual bool reads_locally() const { return false; }

    /// Returns whether the node holds a client's request to which it has not responded.
    [[nodiscard]] virtual bool owes_answers(NodeId /*id*/) const { return false; }

    /// Returns the check `unanswered`. It follows convergence, when clients send nothing more, and
    /// lets the time of many elections pass.
    [[nodiscard]] checker::Check await_answers(const Plan& plan, std::span<const NodeId> without);

    /// Reports the triggers that the event fires, and returns whether there are any.
    bool happened(const nemesis::NodeEvent& event);

    /// Calls `send` now, or after the faults that the sender has triggered, at the same instant.
    void send_after_faults(nemesis::Link link, std::string_view kind, std::function<void()> send);

    void set_timer(Seat& owner);
    /// Schedules a step for the time at which the node stops being busy.
    void await_free(Seat& owner, Time busy_until);
    /// Schedules the end of a write that has just begun, and a power loss that waits for it.
    void write_began(Seat& owner, std::optional<Time> end);
    /// Queues the events of the disk calls that the node has just made.
    void announce_calls(const Seat& owner);

    void kill(Seat& owner);
    /// The node ended by itself, and stays down.
    void crashed(Seat& owner,
                 std::string how,
                 std::string last_words,
                 bool by_fault = false,
                 std::vector<std::string> stack = {});
    void die_of_disk(Seat& owner);
    void restart(Seat& owner);
    void await_disk(Seat& owner, std::optional<Time> end);
    void resume(Seat& owner);
    /// Tells the run if the node's role or leader has changed.
    void tell_changes(Seat& owner);
    [[nodiscard]] Duration client_latency(std::uint64_t request, bool reply) const;

    static constexpr Duration watch_interval = std::chrono::milliseconds(50);

    TraceFeed& traces_;
    MessageLog& messages_;
    Time now_{};
    EventQueue<Happening> events_;
    VirtualNetwork network_;
    nemesis::ActiveFaults faults_;
    Traffic traffic_;
    std::vector<Input> inputs_;
    std::uint64_t core_steps_ = 0;
    MembersBook members_book_;
    raft::Term latest_led_ = 0;     ///< The latest term that ever had a leader.
    bool awaits_messages_ = false;  ///< Otherwise, no message needs `send_after_faults`.

  private:
    /// How long a power loss may wait for a write.
    static constexpr Duration power_cut_max = std::chrono::milliseconds(50);

    [[nodiscard]] Seat& seat(NodeId id) const { return *seats_[id - 1]; }

    void order_start(Seat& owner, Duration delay);
    void cut_power_soon(Seat& owner, const nemesis::PowerFault& fault);
    void cut_power(Seat& owner, nemesis::PowerFault fault);
    void tell(Seat& owner);

    /// Returns the running nodes that the fault hit.
    [[nodiscard]] std::vector<NodeId> take_hold(const nemesis::Fault& fault);
    void let_go(const nemesis::Action& action);
    /// Gives the links, clocks or disks that the fault touches the rules of all active faults.
    void refresh_rules(const nemesis::Action& action);
    /// Reads the clocks or disks that the fault touches.
    [[nodiscard]] FaultLedger::Readings read(const nemesis::Action& action) const;

    history::Stream client_stream_;
    history::Stream start_stream_;
    history::Stream power_stream_;
    bool watches_disks_;
    std::vector<Seat*> seats_;
    FaultLedger ledger_;
    nemesis::ArmedTriggers triggers_;
    std::vector<std::pair<NodeId, std::function<void()>>> held_messages_;
};

}  // namespace squall::harness::sim
