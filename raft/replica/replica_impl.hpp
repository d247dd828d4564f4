// The parts of a Replica, in one place for the files that work on them: replica.cpp (a step, and
// what is answered), proposals.cpp, reads.cpp and applying.cpp.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "raft/replica/applied_state.hpp"
#include "raft/replica/command.hpp"
#include "raft/replica/heights.hpp"
#include "raft/replica/held_reads.hpp"
#include "raft/replica/kept_bytes.hpp"
#include "raft/replica/replica.hpp"
#include "raft/replica/resumption.hpp"
#include "raft/replica/state_comparison.hpp"
#include "raft/replica/waiting.hpp"

namespace squall::raft::replica {

class Replica::Impl {
  public:
    Impl(const ReplicaConfig& config,
         MakeStateMachine make_state_machine,
         Recovered recovered,
         Time now);

    void step(Time now, std::span<Input> inputs, Output& output, std::size_t reply_room);

    void offer(RequestToken token, std::string&& command);

    [[nodiscard]] const Core& core() const { return core_; }

    [[nodiscard]] const AppliedState& state() const { return state_; }

    [[nodiscard]] const StateComparison& comparison() const { return comparison_; }

    [[nodiscard]] const ReplicaConfig& config() const { return config_; }

    [[nodiscard]] Time next_deadline() const {
        return std::min(core_.next_deadline(), held_reads_.deadline());
    }

  private:
    struct Mutations {
        std::vector<std::string> commands;
        std::vector<RequestToken> tokens;
        std::vector<bool> forward;

        void clear() {
            commands.clear();
            tokens.clear();
            forward.clear();
        }
    };

    [[nodiscard]] AppliedState fresh_state() const;
    [[nodiscard]] AppliedState recover(const Recovered& recovered) const;
    [[nodiscard]] CoreConfig with_check(CoreConfig config);
    [[nodiscard]] bool usable(const Snapshot& snapshot);
    void take(ClientInput&& client, Mutations& mutations, std::vector<WaitingRead>& reads);
    /// Returns whether the core handled the message.
    [[nodiscard]] bool receive(Time now, Envelope&& envelope);
    void sample_applied(Time now);
    void make_room_for_sessions(Time now, const std::vector<std::string>& commands);
    void change_members(Time now, const MembersInput& input);
    void refuse_change(RequestToken token, ForwardOutcome outcome);
    void propose(Time now, Mutations& mutations);
    void hand_on(Time now, Mutations& mutations);
    void settle_forwards(const std::vector<ForwardState>& forwards);
    [[nodiscard]] Term hoped_term() const;
    void acknowledge_early(LogId first, const Mutations& mutations);
    void start_reads(Time now, std::vector<WaitingRead> reads);
    void drain(Time now);
    void restore(const Snapshot& snapshot);
    void apply(const std::vector<Entry>& committed);
    void keep_result(const Entry& entry, Reply& reply);
    [[nodiscard]] bool snapshot_due() const;
    [[nodiscard]] bool snapshot_lags() const;
    bool take_snapshot(Time now);
    void end_snapshot(Time now, SnapshotInput&& made);
    void ask_for_held(Time now);
    void settle_reads(Time now, const std::vector<ReadState>& reads);
    [[nodiscard]] Reply look_up(const std::string& question) const;
    void answer_lost_mutations();

    void answer(RequestToken token, Reply&& reply, bool question = false);

    void refuse(RequestToken token, ReplyStatus status, std::string_view message = {});

    [[nodiscard]] std::size_t waiting() const {
        return mutations_.size() + held_reads_.size() + reads_.size() + forwarded_.size();
    }

    [[nodiscard]] bool by_size() const { return config_.snapshot_interval == snapshots_by_size; }

    [[nodiscard]] Index interval() const {
        constexpr Index least_by_size = 10000;
        return by_size() ? least_by_size : std::max<Index>(config_.snapshot_interval, 1);
    }

    /// Entries that the disk still had behind the snapshot: it forgets whole segments.
    [[nodiscard]] Index found() const {
        const Index base = core_.status().base;
        return snapshot_index_ > base ? snapshot_index_ - base : 0;
    }

    /// A durable state is ahead of the applied entries, so it cannot become their snapshot.
    [[nodiscard]] bool resuming() const {
        return resumption_ != nullptr && resumption_->ahead_of(state_.last().index);
    }

    void compare_states();
    void tell_heights(Time now);
    void take_output(Output& output);

    ReplicaConfig config_;
    MakeStateMachine make_state_machine_;
    Index snapshot_index_;
    std::size_t snapshot_bytes_ = 0;        ///< Of the last one taken.
    std::size_t bytes_since_snapshot_ = 0;  ///< Of the entries applied since.

    /// Of the snapshot that is being made, or was last: what came in meanwhile is not the log's
    /// fault.
    struct Making {
        bool ongoing = false;
        LogId last;
        std::uint64_t hash = 0;
        Index entries = 0;
        std::size_t bytes = 0;
        Time overdue_at{};
        Index timely_entries = 0;  ///< Of `entries`, those applied before `overdue_at`.
    };

    Making making_;
    AppliedState state_;
    Resumption* resumption_ = Resumption::of(state_.machine());  ///< Null: no durable state.
    std::optional<AppliedState> received_;  ///< From the latest snapshot that was found usable.
    Core core_;
    StateComparison comparison_{config_.core.id};
    WaitingMutations mutations_;

    struct Forwarded {
        RequestToken token = 0;
        bool mutation = false;
    };

    std::multimap<ForwardId, Forwarded> forwarded_;  ///< In the order in which they were asked.
    CommandId kept_id_;  ///< Of the last proposal with `keeps_result`; session 0: none.
    std::optional<Reply> kept_result_;
    /// Samples of the applied index within `session_idle_time`, and the last one before that.
    std::deque<std::pair<Time, Index>> applied_at_;
    Index idle_to_ = 0;
    HeldReads held_reads_;
    WaitingReads reads_;
    /// Bug ack_before_commit only: the state as if all that this leader appended were committed.
    std::optional<AppliedState> speculative_;
    bool canary_ = false;  ///< Bug canary only: this cluster is the one in a hundred.
    Height log_height_;    ///< Of applied entries that the log still has.
    KeptBytes kept_;       ///< Of the same.
    /// Of kept_, less the size of the last snapshot. Exact at the end of a step: a snapshot was
    /// taken unless less was applied since the last one than limits::snapshot_after_bytes or its
    /// own size, and left no more than the margin behind it.
    Height log_bytes_height_;
    Height inflight_height_;
    Height session_height_;
    Height waiting_height_;
    Mutations gathered_;  ///< Of the inputs of the current step.
    Ready ready_;         ///< What the core handed out last.
    /// What the current step produces.
    Output out_;
    std::size_t reply_room_ = 0;
};

}  // namespace squall::raft::replica
