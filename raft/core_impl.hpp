// The inside of Core: one class whose functions are spread over a file per section of the paper.
// Internal to this folder. A new field on which anything depends belongs into image.cpp, too.
#pragma once

#include <deque>
#include <optional>
#include <variant>
#include <vector>

#include "raft/bulk.hpp"
#include "raft/core.hpp"
#include "raft/log.hpp"
#include "raft/progress.hpp"
#include "raft/quorum.hpp"

namespace squall::raft {

class Core::Impl {
  public:
    Impl(const CoreConfig& config, Recovered recovered, std::uint64_t applied_hash, Time now);

    // core.cpp
    void tick(Time now);
    void step(Time now, Envelope&& envelope);
    void take_ready(Ready& ready);
    [[nodiscard]] Time next_deadline() const;
    [[nodiscard]] Status status() const;

    [[nodiscard]] Standing standing() const { return {role(), hard_state_.term, leader()}; }

    [[nodiscard]] Extent extent() const {
        return {applied_, log_.base().index, inflight(), retained_};
    }

    [[nodiscard]] bool wants_snapshot() const {
        return rejected_snapshot_ != 0 && rejected_snapshot_ == snapshot_.last.index;
    }

    [[nodiscard]] Mismatch check_identity(const Envelope& envelope) const;

    [[nodiscard]] const Log& log() const { return log_; }

    [[nodiscard]] const std::vector<Progress>& progress() const;

    // image.cpp
    void write_image(image::Writer& writer) const;
    void read_image(image::Reader& reader);

    // replication.cpp, read_index.cpp, persistence.cpp, snapshot.cpp
    std::optional<ProposeError> propose(Time now, std::vector<std::string> commands, LogId* first);
    std::optional<ReadId> read_index(Time now, bool anywhere);
    std::optional<MembersError> transfer_leadership(Time now, NodeId to);
    std::optional<MembersError> change_members(Time now,
                                               const std::vector<MemberChange>& changes,
                                               LogId* entry);
    std::optional<MembersError> change_settings(Time now, const Settings& changes, LogId* entry);
    std::optional<ForwardId> forward(Time now, Forward request);
    [[nodiscard]] bool members_committed() const;
    [[nodiscard]] bool members_settled() const;
    [[nodiscard]] Membership members_of_snapshot(Index index) const;
    [[nodiscard]] Membership first_deterministic_members() const;

    [[nodiscard]] const std::vector<DiskId>& disks() const { return disks_; }

    [[nodiscard]] const Membership& members() const { return configuration_.members(); }

    void on_persisted(Time now, PersistId id);
    void on_snapshot_taken(Time now, Snapshot snapshot, std::uint64_t hash, bool stored);

  private:
    /// A write under way and what its completion means beside the log.
    struct Write {
        PersistId id = 0;
        std::optional<HardState> hard_state;
        std::optional<SnapshotTrace> snapshot;
    };

    /// A message that promises something which is not durable before write `after`.
    struct Held {
        PersistId after = 0;
        Envelope envelope;
    };

    struct Read {
        ReadId id = 0;
        std::uint64_t round = 0;  ///< 0: not begun.
        Index index = 0;
        NodeId from = no_node;    ///< The follower that asked; none: this server.
        std::uint64_t nonce = 0;  ///< The follower's.
    };

    /// A read of this follower's that its leader is asked about, together with others.
    struct AskedRead {
        ReadId id = 0;
        std::uint64_t nonce = 0;  ///< 0: it waits for the answer to an earlier question.
        Time until{};
    };

    /// What the leader was asked to do.
    struct AskedForward {
        ForwardId id = 0;
        std::uint64_t nonce = 0;
        Time until{};
        std::size_t bytes = 0;
    };

    struct Transfer {
        NodeId to = no_node;
        Time until{};
    };

    /// Until when nobody else can have been elected (dissertation §6.4.1).
    struct Lease {
        struct Round {
            std::uint64_t number = 0;
            Time begun{};
        };

        std::deque<Round> rounds;  ///< Those that no quorum has confirmed yet.
        Time until{};
        /// Somebody was told to campaign: no promise holds those back whom that one asks.
        bool given_up = false;
    };

    // §5.1: each server is one of these. What only one of them has is there and nowhere else.

    struct Follower {
        NodeId leader = no_node;
        std::deque<AskedRead> reads;
        std::deque<AskedForward> forwards;
        std::size_t forward_bytes = 0;   ///< The sum over `forwards`.
        unsigned forward_doublings = 0;  ///< Of the timeout, after large forwards have expired.
    };

    struct Candidate {
        bool pre_vote = false;      ///< It only asks whether it could win.
        std::vector<NodeId> votes;  ///< Who granted, each once.
        /// It has been a candidate since it asked for the votes of this term, which may still come.
        bool resumable = false;
    };

    struct Leader {
        std::vector<Progress> peers;  ///< All others that receive the log, by id.
        Index term_start = 0;         ///< The no-op of this term.
        std::size_t uncommitted_bytes = 0;
        Time heartbeat_at{};
        Time quorum_check_at{};
        std::deque<Read> reads;
        std::optional<Transfer> transfer;
        Lease lease;
        Time preferred_at{};  ///< From then on it looks for somebody of a higher priority.
        Index awaited = 0;    ///< Durable on another voter since `awaited_since`.
        Time awaited_since{};
    };

    /// A snapshot being received (§7).
    struct Incoming {
        NodeId from = no_node;
        LogId last;
        std::uint64_t total = 0;
        std::string data;
        std::shared_ptr<SnapshotSink> sink{};  ///< If set, it takes the chunks instead of `data`.
        std::uint64_t streamed = 0;

        [[nodiscard]] std::uint64_t size() const { return sink ? streamed : data.size(); }

        void append(const std::string& chunk);
        [[nodiscard]] Snapshot finish(const Membership& members);
    };

    /// The identity that a request carried, for the messages that go back to its sender.
    struct Requester {
        bool identified = false;
        DiskId disk = 0;
        DiskId addressed = 0;  ///< The id of this disk that it named. 0: none.
    };

    /// What the invariants compare with after the next input.
    struct Before {
        HardState hard_state;
        Role role = Role::follower;
        Index commit = 0;
        Index last = 0;
        Index applied = 0;
    };

    [[nodiscard]] static Configuration configuration_of(const CoreConfig& config,
                                                        const Membership& members);

    // core.cpp: time, terms and roles.
    void advance_clock(Time now) { now_ = now > now_ ? now : now_; }

    [[nodiscard]] Role role() const {
        if (leading() != nullptr) {
            return Role::leader;
        }
        const auto* candidate = std::get_if<Candidate>(&role_);
        if (candidate == nullptr) {
            return Role::follower;
        }
        return candidate->pre_vote ? Role::pre_candidate : Role::candidate;
    }

    [[nodiscard]] std::size_t inflight() const;

    /// As far as this server knows.
    [[nodiscard]] NodeId leader() const {
        const auto* follower = std::get_if<Follower>(&role_);
        if (follower != nullptr) {
            return follower->leader;
        }
        return leading() != nullptr ? config_.id : no_node;
    }

    /// Null when it does not lead. Valid until the next change of role, which any input can cause.
    [[nodiscard]] Leader* leading() { return std::get_if<Leader>(&role_); }

    [[nodiscard]] const Leader* leading() const { return std::get_if<Leader>(&role_); }

    void leave_role();

    /// `Next` is made of its parts.
    template <class Next, class... Parts>
    void take_role(Parts&&... parts) {
        leave_role();
        role_.template emplace<Next>(std::forward<Parts>(parts)...);
        trace_role();
    }

    void become_follower(Term term, NodeId leader);
    void set_hard_state(HardState hard_state);
    void trace_role();

    template <class Event>
    void trace(Event&& event) {
        if (config_.traces) {
            out_.trace.emplace_back(std::forward<Event>(event));
        }
    }

    void tick_leader(Leader& self);
    [[nodiscard]] bool plausible(const Envelope& envelope);
    [[nodiscard]] bool plausible_term(const Message& message);

    // election.cpp (§5.2, §5.4.1; dissertation §6.2, §9.6)
    void handle(NodeId from, const VoteRequest& request);
    void handle(NodeId from, const VoteReply& reply);
    void start_pre_vote();
    void campaign(bool transfer = false);
    void become_leader();
    void add_vote(NodeId voter);
    void ask_for_votes(const VoteRequest& request, PersistId after);
    [[nodiscard]] bool hears_leader() const;
    [[nodiscard]] bool may_vote_for(NodeId candidate) const;
    [[nodiscard]] bool up_to_date(LogId last) const;
    void draw_election_timeout();

    void restart_election_timer() { election_at_ = now_ + election_timeout_; }

    [[nodiscard]] Time stands_at() const;
    void check_quorum(Leader& self);
    void check_own_disk(Leader& self);
    void resume_campaign();
    void extend_election_timer();

    // timeouts.cpp
    [[nodiscard]] const Settings& settings() const;
    void apply_settings();
    void note_timeout();
    void note_stability();

    // identity.cpp
    void recover_identity();
    [[nodiscard]] bool is_same_cluster(const Envelope& envelope) const;
    [[nodiscard]] bool admit(const Envelope& envelope);
    void note_responder(const Envelope& envelope);
    void address(Envelope& envelope) const;
    void met_other_disk(const Envelope& envelope);
    void end_catching_up(NodeId from, const AppendRequest& request, Index matched);
    [[nodiscard]] bool catching_up() const;
    [[nodiscard]] bool is_named_member() const;
    [[nodiscard]] bool abstains(const Envelope& envelope) const;
    [[nodiscard]] HardState as_stored(HardState state) const;

    // lost_data.cpp
    void note_lost_data(Index acknowledged);
    void report_lost_data(NodeId leader);
    void end_lost_data(const AppendRequest& request, Index matched);
    void resend_lost_data(Progress& peer, Index last);

    // moving.cpp
    [[nodiscard]] bool owns(DiskId disk) const;
    [[nodiscard]] DiskId disk_for(const Requester& requester) const;
    [[nodiscard]] DiskId announced_disk() const;
    void adopt_disk();
    void mark_moves(const std::vector<MemberChange>& changes, Membership& next) const;
    [[nodiscard]] std::optional<Membership> with_new_disks();
    [[nodiscard]] bool wins(const std::vector<NodeId>& votes) const;

    // replication.cpp (§5.3)
    void handle(NodeId from, AppendRequest& request);
    void handle(NodeId from, const AppendReply& reply);
    void handle(NodeId from, const Heartbeat& heartbeat);
    void handle(NodeId from, const HeartbeatReply& reply);
    [[nodiscard]] bool follow(NodeId from, Term term);
    [[nodiscard]] bool merge(AppendRequest& request);
    void reject(NodeId to, const AppendRequest& request);
    void back_up(Progress& peer, const AppendReply& reply);
    void append(std::vector<Entry> entries);
    void send_appends(Progress& peer);
    void send_heartbeats(Leader& self);
    void attend(Progress& peer);
    [[nodiscard]] Progress* heard_from(NodeId from, Term term);
    [[nodiscard]] Progress* find_peer(NodeId node);

    // bulk.cpp
    [[nodiscard]] Duration transfer_time(std::size_t bytes) const;
    void announce(NodeId to, std::size_t bytes);
    void prepare_append(Progress& peer, AppendRequest& request);
    void measure_link(Progress& peer, Index matched);
    [[nodiscard]] static bool window_full(const Progress& peer);
    [[nodiscard]] bool attend_bulk(Progress& peer);

    // commit.cpp (§5.3, §5.4.2)
    void advance_leader_commit();
    void tell_who_forwarded(Leader& self);
    [[nodiscard]] Index held_by_any_majority(const Leader& self) const;
    void advance_follower_commit(Index index);
    void set_commit(Index index);
    void trace_commit();
    void take_committed();

    // reconfiguration.cpp (§6)
    [[nodiscard]] std::pair<Index, Membership> members_at(Index index) const;
    void adopt_configuration(Index last);
    void trace_configuration();
    void append_configuration(Membership members);
    [[nodiscard]] bool may_reconfigure(const Leader& self) const;
    void know_peers(Leader& self);
    void forget_former_peers(Leader& self);
    void advance_membership();
    [[nodiscard]] std::optional<Membership> step_for_joiners();
    void advance_settled(Leader& self);
    [[nodiscard]] bool keeps_up(const Progress& peer) const;
    [[nodiscard]] bool reaches_quorum(const Membership& next);
    [[nodiscard]] Level agreed_level(const Leader& self) const;
    [[nodiscard]] std::map<NodeId, DiskId> disks_of(const Leader& self,
                                                    const Membership& members) const;
    [[nodiscard]] static bool all_know(const Leader& self,
                                       Level level,
                                       const std::vector<MemberChange>& but_for);
    void retire(Leader& self);
    [[nodiscard]] bool stands_for_election() const;

    // transfer.cpp (dissertation §3.10)
    void handle(NodeId from, const TimeoutNow& request);
    void advance_transfer();
    void prefer_another(Leader& self);

    // lease.cpp (dissertation §6.4.1)
    [[nodiscard]] Duration promised() const;
    void begin_lease_round(Leader& self);
    void renew_lease(Leader& self);
    [[nodiscard]] bool lease_holds(const Leader& self) const;

    // forwarding.cpp
    void handle(NodeId from, const Forward& request);
    void handle(NodeId from, const ForwardReply& reply);
    [[nodiscard]] ForwardReply carry_out(const Forward& request);
    [[nodiscard]] std::uint64_t next_nonce(std::uint64_t ordinal) const;

    // snapshot.cpp (§7)
    void handle(NodeId from, const SnapshotChunk& chunk);
    void handle(NodeId from, const SnapshotReply& reply);
    [[nodiscard]] Index first_entry_to_keep();
    void start_snapshot(Progress& peer);
    void send_chunk(NodeId to, SnapshotTransfer& transfer);
    void fill_window(NodeId to, SnapshotTransfer& transfer);
    void note_rejection(Progress& peer, SnapshotTransfer& transfer);
    void retry_transfer(Progress& peer, SnapshotTransfer& transfer);
    void acknowledge_snapshot(NodeId to, LogId last);
    void install(Snapshot snapshot);

    // read_index.cpp (dissertation §6.4)
    [[nodiscard]] bool confirmed_by(const Leader& self, NodeId follower) const;
    [[nodiscard]] bool knows_commit(const Leader& self) const;
    void start_round(Leader& self);
    void confirm_reads(Leader& self);
    void answer_read(const Read& read);
    void fail_reads(const Leader& self);
    void handle(NodeId from, const ReadRequest& request);
    void handle(NodeId from, const ReadReply& reply);
    void expire_asked(Follower& self, bool all);
    void ask_leader(Follower& self);

    // persistence.cpp
    void cut_persist();
    [[nodiscard]] PersistId everything_durable() const;
    [[nodiscard]] PersistId term_durable() const;
    [[nodiscard]] DiskId disk_of(NodeId member) const;

    /// `said`: one of the messages.
    template <class Said>
    void send(NodeId to, Said&& said) {
        if (const Leader* self = leading(); self != nullptr && out_.messages.empty()) {
            out_.messages.reserve(
                self->peers.size());  // What it says to one it mostly says to all.
        }
        address(out_.messages.emplace_back(config_.id, to, std::forward<Said>(said)));
    }

    template <class Said>
    void send_after(PersistId after, NodeId to, Said&& said) {
        if (after <= confirmed_) {
            send(to, std::forward<Said>(said));
        } else if (held_.size() < limits::held_messages) {
            held_.push_back({after, {config_.id, to, std::forward<Said>(said)}});
            address(held_.back().envelope);
        }
    }

    void release_held();

    // image.cpp
    template <class Archive, class Self>
    static void archive(Archive& archive, Self& self);
    template <class Archive, class Self>
    static void archive_role(Archive& archive, Self& self);

    // invariants.cpp
    [[nodiscard]] bool unchecked() const { return config_.bugs.unchecked(); }

    void check_invariants();
    void check_peer(const Progress& peer, Index last) const;

    const CoreConfig started_with_;
    CoreConfig config_;  ///< As the members have agreed, see raft/settings.hpp.
    Configuration configuration_;
    Index configuration_index_ = 0;  ///< Of its entry; 0: the snapshot's, or that of the start.
    bool voted_before_ = false;      ///< This server is a voter of the one before.
    std::map<NodeId, DiskId> departed_disks_;  ///< Of the members that it has removed.
    Log log_;
    Snapshot snapshot_;  ///< The newest, taken or received; last.index == 0: none.
    Time now_;
    Ready out_;

    // Figure 2, persistent and volatile state of all servers.
    HardState hard_state_;
    Index commit_ = 0;
    Index applied_ = 0;  ///< Handed out as committed, or inside a snapshot handed out.
    std::variant<Follower, Candidate, Leader> role_;
    RoleTrace traced_role_;

    Time election_timeout_{};
    Time election_at_{};
    Time sticky_until_{};  ///< Votes are ignored until then; a leader was heard.
    std::uint64_t elections_drawn_ = 0;
    bool transferred_ = false;  ///< Bug transfer_flag_stays: it was once told to campaign.

    // See identity.cpp.
    bool newcomer_ = false;     ///< It began without members and has not caught up yet. Durable.
    bool began_empty_ = false;  ///< In this life.
    bool successor_ = false;    ///< Another server may have had its id.
    bool displaced_ = false;  ///< It founded a cluster although its id belongs to an existing one.
    Requester requester_;     ///< Of the message that is being handled.
    Requester followed_;      ///< Of the leader's latest request.

    // See lost_data.cpp.
    bool lost_data_ = false;  ///< Durable.
    Index lost_to_ = 0;       ///< The highest index that a leader counted on, in this incarnation.

    // See moving.cpp.
    std::vector<DiskId> disks_;  ///< Never empty. `config_.disk` is the one that the log names.
    DiskId new_disk_ = 0;        ///< The last id that this incarnation has chosen.

    // See timeouts.cpp.
    int timeouts_ = 0;
    Time timed_out_at_{};

    ReadId reads_started_ = 0;
    ForwardId forwards_started_ = 0;
    std::uint64_t round_ = 0;

    // Durability. Writes are confirmed in the order of their ids.
    Persist pending_;  ///< Gathered since the last cut, without the log's part.
    std::optional<SnapshotTrace> pending_snapshot_;
    std::deque<Write> writes_;
    PersistId issued_ = 0;
    PersistId confirmed_ = 0;
    PersistId hard_state_write_ = 0;  ///< The write that carried the latest hard state.
    HardState durable_hard_state_;
    std::vector<Held> held_;  ///< All of the current term.

    std::optional<Incoming> incoming_;
    std::optional<Snapshot> installing_;  ///< Received whole, not yet durable.
    Index retained_ = 0;                  ///< See Extent.
    Index rejected_snapshot_ = 0;
    std::uint64_t snapshots_rejected_ = 0;

    Refusals refusals_;
    Before before_;
};

}  // namespace squall::raft
