#include "raft/api/node.hpp"

#include <algorithm>
#include <atomic>
#include <deque>
#include <exception>
#include <iterator>
#include <map>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <thread>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "raft/api/batch.hpp"
#include "raft/api/drawn.hpp"
#include "raft/api/exclusive_use.hpp"
#include "raft/api/keep_alive.hpp"
#include "raft/api/monotonic_clock.hpp"
#include "raft/api/node_checks.hpp"
#include "raft/api/payload_bytes.hpp"
#include "raft/membership.hpp"
#include "raft/replica/applied_state.hpp"
#include "raft/replica/command.hpp"
#include "raft/runtime/raft_loop.hpp"
#include "raft/settings.hpp"

namespace squall::raft::api {

using replica::Reply;
using replica::ReplyStatus;

namespace {

/// Of the node's own submissions.
constexpr replica::RequestToken submission = 0;
/// The memory that any other request takes beside its payload.
constexpr std::size_t asked_bytes = 384;

[[nodiscard]] std::string stop_reason(const std::string& failure) {
    return failure.empty() ? "the node has stopped" : "the node has stopped: " + failure;
}

[[nodiscard]] NodeParts checked(NodeParts parts) {
    check_node_parts(parts);
    parts.config.core.whole_envelopes |= parts.transport.guarantees().whole_envelopes;
    warn_of_unspecified_threading(parts.logger, parts.config.core.id, parts.log);
    return parts;
}

[[nodiscard]] replica::MakeStateMachine batched(replica::MakeStateMachine make,
                                                BatchMachine::OnCommand on_command) {
    return [make = std::move(make), on_command = std::move(on_command)] {
        std::unique_ptr<replica::StateMachine> machine = make();
        if (machine == nullptr) {
            throw std::invalid_argument("make_state_machine returned a null pointer");
        }
        return std::make_unique<BatchMachine>(std::move(machine), on_command);
    };
}

[[nodiscard]] replica::ReplicaConfig completed(replica::ReplicaConfig config,
                                               LogStore& log,
                                               bool traces) {
    config.core.seed = config.core.seed == 0 ? drawn() : config.core.seed;
    config.core.disk = log.disk();
    config.core.open_snapshot_sink = log.snapshot_sink_opener();
    // Every member runs this program or a later one, so nothing has to wait for them to say so.
    config.core.begins_at = newest_level;
    config.core.raises_level = true;
    config.core.traces = traces;
    config.snapshots_aside = log.threading() != LogStore::Threading::serial;
    return config;
}

}  // namespace

class Node::Impl {
  public:
    explicit Impl(NodeParts parts);

    ~Impl() { stop(); }

    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;

    void submit(std::string command, Done done);
    void propose(std::string_view command, Done done);
    void query(replica::Question question, Done done);
    void change(replica::MembersInput input, Done done);

    [[nodiscard]] NodeStatus status() const;
    void stop();

    void request_stop() { inbox_.close(); }

    [[nodiscard]] bool on_own_thread() const;

    /// For a destructor on the node's thread: ends all use of the parts but the state machine.
    void let_go();

  private:
    struct Submitted {
        std::string command;
    };

    struct Proposed {
        std::string entry;
        std::size_t command_bytes = 0;  ///< At the end of `entry`.
    };

    /// Waits for the node's thread.
    struct Request {
        std::variant<Submitted, Proposed, replica::Question, replica::MembersInput> body;
        Done done;
        std::size_t bytes = 0;
    };

    /// Waits for the replica's reply.
    struct Asked {
        enum class Kind : std::uint8_t { answered, proposal, query, change };
        Kind kind = Kind::answered;
        Done done;
        std::size_t bytes = 0;
        Time deadline{};
        /// Asked again while no leader is known, as everything that is submitted.
        std::unique_ptr<replica::Question> question{};
    };

    struct Retry {
        Time at{};
        replica::RequestToken token = 0;
    };

    [[nodiscard]] Time next_deadline() const;
    [[nodiscard]] replica::Output step(Time now, std::vector<replica::Input> inputs);
    void take_requests(std::vector<replica::Input>& inputs);
    void begin(Request& request, Time deadline, std::vector<replica::Input>& inputs);
    void deliver(replica::Output& output);
    void answer(replica::ClientReply& reply);
    /// Null if the request has been answered.
    [[nodiscard]] Asked* find_asked(replica::RequestToken token);
    void finish(Asked& asked, const Reply& reply);
    void refuse_undecodable();
    void on_command(bool skipped);

    [[nodiscard]] const BatchMachine& machine() const {
        return dynamic_cast<const BatchMachine&>(replica_.state_machine());
    }

    void ask_again(Time now, std::vector<replica::Input>& inputs);
    void check_snapshot_sizes(const std::vector<replica::Input>& inputs) const;
    void announce_commit(std::vector<Envelope>& messages) const;
    void expire(Time now);
    void note_membership(Time now, const NodeStatus& status);
    [[nodiscard]] NodeStatus current_status() const;
    void tell(Time now);
    void stop_transport();

    /// Runs user code. An exception stops the node, but lets the caller complete other requests.
    template <typename Call>
    void guarded(const Call& call) {
        runtime::attempt(inbox_, call);
    }

    [[nodiscard]] Time deadline_from(Time now) const;
    void give_up(const std::string& failure);
    void enqueue(Request&& request);
    /// Releases the bytes of a request and calls `done`.
    void complete(std::size_t bytes, const Done& done, const Reply& reply);

    NodeParts parts_;
    ExclusiveUse log_use_{&parts_.log, "log store"};
    ExclusiveUse transport_use_{&parts_.transport, "transport"};
    std::unique_ptr<runtime::TraceWriter> trace_;  ///< Null: no trace.
    KeepAlive keep_alive_{parts_.transport, parts_.config.core};
    replica::Replica replica_;
    const bool checks_commands_ = machine().checker() != nullptr;
    DiskId disk_ = parts_.log.disk();
    Submissions submissions_{checks_commands_ ? marked_as_checked(drawn()) : drawn()};
    /// By token and by deadline. The first one is unanswered.
    std::deque<Asked> asked_;
    replica::RequestToken first_asked_ = submission + 1;
    std::vector<Request> taken_;        ///< Its memory alternates with that of `requests_`.
    std::vector<Request> undecodable_;  ///< Answered after the step.
    std::vector<replica::ClientReply> spare_replies_;
    std::deque<Retry> retries_;  ///< In the order of their times.
    LogId told_applied_;
    bool told_status_ = false;
    bool warned_of_timeout_ = false;
    bool warned_of_skipping_ = false;
    bool was_member_ = false;

    bool removal_pending_ = false;
    Time removed_at_ = Time::max();  ///< When `removed_` is due.
    bool removed_ = false;           ///< Requests that need a leader are refused.
    bool let_go_ = false;
    std::exception_ptr step_failure_;
    runtime::Inbox inbox_;

    std::mutex transport_mutex_;
    bool transport_stopped_ = false;

    // The difference of these two is the size of all unanswered requests. Each has one writer at a
    // time.
    std::atomic<std::size_t> accepted_bytes_ = 0;
    std::atomic<std::size_t> answered_bytes_ = 0;
    std::atomic<std::size_t> expired_bytes_ =
        0;  ///< Of commands that timed out and are still retried.

    mutable std::mutex mutex_;
    std::vector<Request> requests_;
    NodeStatus status_;
    bool stopping_ = false;
    std::optional<runtime::RaftLoop> loop_;  ///< Last: uses all of the above.
};

Node::Impl::Impl(NodeParts parts)
    : parts_(checked(std::move(parts))),
      trace_(parts_.config.core.traces
                 ? runtime::TraceWriter::from_environment(parts_.config.core.id)
                 : nullptr),
      replica_(completed(parts_.config, parts_.log, trace_ != nullptr),
               batched(parts_.make_state_machine, [this](bool skipped) { on_command(skipped); }),
               parts_.log.recover(),
               monotonic_now()),
      status_(current_status()) {
    parts_.transport.know_disk(disk_);
    parts_.transport.start([this](Envelope message) {
        const std::size_t bytes = payload_bytes(message.message);
        // A message that finds no room is lost, as on any network.
        static_cast<void>(inbox_.push_peer(std::move(message), bytes));
    });
    // The loop's first step takes the mutex, so its callbacks see `loop_` set.
    const std::scoped_lock lock(mutex_);
    loop_.emplace(runtime::RaftLoop::Parts{
        .inbox = inbox_,
        .trace = trace_.get(),
        .step = std::bind_front(&Impl::step, this),
        .next_deadline = std::bind_front(&Impl::next_deadline, this),
        .deliver = std::bind_front(&Impl::deliver, this),
        .stopped = std::bind_front(&Impl::give_up, this),
        .write = std::bind_front(&LogStore::write, &parts_.log),
        .writes_inline = parts_.log.threading() == LogStore::Threading::serial});
}

// ---- on any thread

bool Node::Impl::on_own_thread() const {
    return loop_->on_own_thread();
}

void Node::Impl::stop_transport() {
    // Only once: afterwards the transport may serve another node.
    const std::scoped_lock lock(transport_mutex_);
    if (!std::exchange(transport_stopped_, true)) {
        guarded([this] { parts_.transport.stop(); });
    }
}

void Node::Impl::stop() {
    if (!on_own_thread()) {
        stop_transport();
    }
    loop_->stop();
}

Time Node::Impl::deadline_from(Time now) const {
    return now + std::min(parts_.request_timeout, Time::max() - now);
}

void Node::Impl::enqueue(Request&& request) {
    std::unique_lock lock(mutex_);
    const std::size_t held = accepted_bytes_ - answered_bytes_ + expired_bytes_;
    if (stopping_ || (held != 0 && held + request.bytes > limits::inbox_bytes)) {
        const std::string reason = stopping_ ? stop_reason(status_.failure) : "too much waits";
        lock.unlock();
        if (request.done) {
            request.done(refusal(ReplyStatus::overloaded, reason));
        }
        return;
    }
    accepted_bytes_.store(accepted_bytes_ + request.bytes, std::memory_order_release);
    requests_.push_back(std::move(request));
    if (requests_.size() == 1) {
        inbox_.wake();
    }
}

void Node::Impl::submit(std::string command, Done done) {
    const std::size_t bytes = command.size() + sizeof(Submitted) + sizeof(Done);
    enqueue({Submitted{std::move(command)}, std::move(done), bytes});
}

void Node::Impl::propose(std::string_view command, Done done) {
    std::string entry;
    entry.reserve(1 + sizeof(replica::CommandId) + batched_bytes(command.size()));
    replica::put_command_id(entry, {0, checks_commands_ ? marked_as_checked(0) : 0});
    put_bytes(entry, command);
    const std::size_t bytes = entry.size() + asked_bytes;
    enqueue({Proposed{std::move(entry), command.size()}, std::move(done), bytes});
}

void Node::Impl::query(replica::Question question, Done done) {
    const std::size_t bytes = question.text.size() + asked_bytes;
    enqueue({std::move(question), std::move(done), bytes});
}

void Node::Impl::change(replica::MembersInput input, Done done) {
    enqueue({std::move(input), std::move(done), asked_bytes});
}

NodeStatus Node::Impl::status() const {
    const std::scoped_lock lock(mutex_);
    return status_;
}

// ---- on the node's thread

Time Node::Impl::next_deadline() const {
    const Time retry = retries_.empty() ? Time::max() : retries_.front().at;
    return std::min({replica_.next_deadline(),
                     removed_ ? Time::max() : submissions_.next_deadline(),
                     submissions_.next_expiry(),
                     asked_.empty() ? Time::max() : asked_.front().deadline,
                     accepted_bytes_ != answered_bytes_ && !removed_ ? removed_at_ : Time::max(),
                     retry});
}

replica::Output Node::Impl::step(Time now, std::vector<replica::Input> inputs) {
    check_snapshot_sizes(inputs);
    take_requests(inputs);
    ask_again(now, inputs);
    if (!removed_) {
        if (std::optional<std::string> entry = submissions_.next(now)) {
            inputs.emplace_back(replica::ClientInput{
                submission, replica::Proposal{std::move(*entry), true, first_level, true}});
        }
    }
    replica::Output output;
    output.replies.swap(spare_replies_);
    const Standing before = replica_.standing();
    keep_alive_.begin_step(now);
    try {
        replica_.step(now, inputs, output);
    } catch (...) {
        step_failure_ = std::current_exception();
        output.snapshot.reset();
        announce_commit(output.messages);
    }
    keep_alive_.end_step();
    if (typeid(parts_.log) == typeid(MemoryLogStore)) {
        for (Persist& write : std::exchange(output.persist, {})) {
            const PersistId id = write.id;
            static_cast<MemoryLogStore&>(parts_.log).adopt(std::move(write));
            inbox_.push_persisted(id);
        }
    }
    const Standing after = replica_.standing();
    if (after.term != before.term || after.leader != before.leader) {
        keep_alive_.forget();
    }
    return output;
}

/// A failing leader's last messages. Followers learn that the fatal command is committed and fail
/// too, which completes their requests; otherwise the last one would wait for a majority. A
/// follower without that entry of this term rejects the request.
void Node::Impl::announce_commit(std::vector<Envelope>& messages) const {
    const Status core = replica_.status();
    const std::map<NodeId, DiskId>& disks = replica_.members().disks;
    for (const Progress& peer : replica_.progress()) {
        messages.push_back({core.id,
                            peer.id,
                            AppendRequest{core.term, {core.term, core.commit}, {}, core.commit},
                            disks.contains(peer.id) ? disks.at(peer.id) : DiskId{0}});
    }
}

/// The core drops such chunks, so the node would never catch up.
void Node::Impl::check_snapshot_sizes(const std::vector<replica::Input>& inputs) const {
    for (const replica::Input& input : inputs) {
        const auto* peer = std::get_if<replica::PeerInput>(&input);
        const auto* chunk = peer ? std::get_if<SnapshotChunk>(&peer->envelope.message) : nullptr;
        if (chunk != nullptr && chunk->total > replica_.max_snapshot_bytes() &&
            peer->envelope.from == replica_.standing().leader &&
            chunk->term == replica_.standing().term && chunk->last.index > replica_.status().last) {
            throw std::runtime_error(fmt::format(
                "the leader's snapshot has {} bytes, but config.core.max_snapshot_bytes "
                "is {}; raise it, or use a StreamingStateMachine",
                chunk->total,
                replica_.max_snapshot_bytes()));
        }
    }
}

void Node::Impl::take_requests(std::vector<replica::Input>& inputs) {
    {
        const std::scoped_lock lock(mutex_);
        taken_.swap(requests_);
    }
    const Time deadline = taken_.empty() ? Time{} : deadline_from(monotonic_now());
    for (Request& request : taken_) {
        begin(request, deadline, inputs);
    }
    taken_.clear();
}

void Node::Impl::begin(Request& request, Time deadline, std::vector<replica::Input>& inputs) {
    auto* submitted = std::get_if<Submitted>(&request.body);
    auto* proposed = std::get_if<Proposed>(&request.body);
    if (checks_commands_ && (submitted != nullptr || proposed != nullptr)) {
        const std::string_view command =
            submitted != nullptr ? submitted->command
                                 : std::string_view(proposed->entry)
                                       .substr(proposed->entry.size() - proposed->command_bytes);
        bool decodes = false;
        guarded([&] { decodes = machine().checker()->decodes(command); });
        if (!decodes) {
            undecodable_.push_back(std::move(request));
            return;
        }
    }
    if (submitted != nullptr) {
        submissions_.add(
            std::move(submitted->command),
            [this, bytes = request.bytes, done = std::move(request.done)](const Reply& reply) {
                complete(bytes, done, reply);
            },
            deadline);
        return;
    }
    const replica::RequestToken token = first_asked_ + asked_.size();
    Asked& asked = asked_.emplace_back(
        Asked::Kind::proposal, std::move(request.done), request.bytes, deadline);
    if (proposed != nullptr) {
        replica_.offer(token, std::move(proposed->entry));
    } else if (auto* question = std::get_if<replica::Question>(&request.body)) {
        asked.kind = Asked::Kind::query;
        if (question->freshness == replica::Freshness::current_anywhere) {
            asked.question = std::make_unique<replica::Question>(*question);
        }
        inputs.emplace_back(replica::ClientInput{token, std::move(*question)});
    } else {
        asked.kind = Asked::Kind::change;
        auto& input = std::get<replica::MembersInput>(request.body);
        input.token = token;
        inputs.emplace_back(std::move(input));
    }
}

void Node::Impl::on_command(bool skipped) {
    keep_alive_.progress();
    if (skipped && !std::exchange(warned_of_skipping_, true)) {
        report(parts_.logger,
               LogLevel::warning,
               fmt::format(
                   "node {}: skipped a command that an earlier release logged unchecked and that "
                   "cannot be decoded; if the command type has changed, this node's state is wrong",
                   parts_.config.core.id));
    }
}

void Node::Impl::deliver(replica::Output& output) {
    for (Envelope& message : output.messages) {
        keep_alive_.note(message);
        parts_.transport.send_owned(std::move(message));
    }
    if (step_failure_) {
        std::rethrow_exception(step_failure_);
    }
    // Any callback may destroy the node, so nothing below the first one uses the transport.
    const Time now = monotonic_now();
    tell(now);
    for (replica::ClientReply& reply : output.replies) {
        answer(reply);
    }
    spare_replies_.swap(output.replies);
    refuse_undecodable();
    expire(now);
}

void Node::Impl::refuse_undecodable() {
    for (const Request& request : std::exchange(undecodable_, {})) {
        complete(
            request.bytes, request.done, refusal(ReplyStatus::malformed, "unreadable command"));
    }
}

void Node::Impl::complete(std::size_t bytes, const Done& done, const Reply& reply) {
    expired_bytes_.store(submissions_.expired_bytes(), std::memory_order_release);
    answered_bytes_.store(answered_bytes_ + bytes, std::memory_order_release);
    if (done) {
        guarded([&] { done(reply); });
    }
}

Node::Impl::Asked* Node::Impl::find_asked(replica::RequestToken token) {
    Asked* asked = token - first_asked_ < asked_.size() ? &asked_[token - first_asked_] : nullptr;
    return asked != nullptr && asked->kind != Asked::Kind::answered ? asked : nullptr;
}

void Node::Impl::finish(Asked& asked, const Reply& reply) {
    const Asked finished = std::move(asked);
    asked = {};
    for (; !asked_.empty() && asked_.front().kind == Asked::Kind::answered; ++first_asked_) {
        asked_.pop_front();
    }
    complete(finished.bytes, finished.done, reply);
}

void Node::Impl::answer(replica::ClientReply& reply) {
    if (reply.token == submission) {
        submissions_.settle(monotonic_now(), reply.reply);
        return;
    }
    Asked* asked = find_asked(reply.token);
    if (asked == nullptr) {
        return;  // It has timed out.
    }
    if (asked->question && reply.reply.status == ReplyStatus::not_leader) {
        retries_.push_back({monotonic_now() + Submissions::retry_after, reply.token});
        return;
    }
    if (asked->kind == Asked::Kind::proposal) {
        unpack_single(reply.reply);
    }
    finish(*asked, reply.reply);
}

void Node::Impl::ask_again(Time now, std::vector<replica::Input>& inputs) {
    for (; !retries_.empty() && retries_.front().at <= now; retries_.pop_front()) {
        const replica::RequestToken token = retries_.front().token;
        if (const Asked* asked = find_asked(token)) {
            inputs.emplace_back(replica::ClientInput{token, *asked->question});
        }
    }
}

void Node::Impl::expire(Time now) {
    const char* const reason =
        removed_ ? "this node is not a member of the cluster"
                 : "no response within request_timeout; is a majority of the cluster reachable?";
    if (removed_) {
        submissions_.refuse_all(reason);
    }
    if (submissions_.next_expiry() <= now && !let_go_ && !std::exchange(warned_of_timeout_, true)) {
        warn_of_submit_timeout(parts_);
    }
    submissions_.expire(now);
    expired_bytes_ = submissions_.expired_bytes();
    while (!asked_.empty() && (asked_.front().deadline <= now || removed_)) {
        const bool read_only = asked_.front().kind == Asked::Kind::query;
        finish(asked_.front(),
               refusal(read_only ? ReplyStatus::not_leader : ReplyStatus::unknown, reason));
    }
}

/// A node that waits to be added is outside the membership too, but was never in it, and either
/// knows no members or has a leader. The delay lets requests from before the removal finish.
void Node::Impl::note_membership(Time now, const NodeStatus& status) {
    const Membership& members = status.members;
    const NodeId id = status.core.id;
    const auto disk = members.disks.find(id);
    const bool member = status.core.role == Role::leader ||
                        (std::ranges::binary_search(receivers(members), id) &&
                         (disk == members.disks.end() || disk->second == disk_));
    was_member_ = was_member_ || member;
    const bool outside = status.core.displaced || (!member && !members.voters.empty() &&
                                                   (was_member_ || status.core.leader == no_node));
    removed_at_ = outside ? std::min(removed_at_, now + parts_.config.core.election_timeout_max)
                          : Time::max();
}

NodeStatus Node::Impl::current_status() const {
    NodeStatus status{replica_.status(), replica_.members(), replica_.members_settled(), {}, {}};
    status.removal_pending = (status.core.role == Role::leader || removal_pending_) &&
                             !status.core.members_committed &&
                             !std::ranges::binary_search(receivers(status.members), status.core.id);
    for (const Progress& peer : replica_.progress()) {
        status.replicated.emplace(peer.id, peer.match);
    }
    return status;
}

void Node::Impl::tell(Time now) {
    const auto essence = [](const NodeStatus& status) {
        return std::tuple(status.core.role,
                          status.core.term,
                          status.core.leader,
                          status.core.displaced,
                          status.settled,
                          status.removal_pending);
    };
    NodeStatus before = current_status();
    {
        const std::scoped_lock lock(mutex_);
        std::swap(before, status_);
    }
    const NodeStatus& status = status_;  // Only this thread writes it.
    removal_pending_ = status.removal_pending;
    const bool first = !std::exchange(told_status_, true);
    if (first) {
        before = {};
    }
    const bool changed =
        first || essence(status) != essence(before) || status.members != before.members;
    if (parts_.logger) {
        log_changes(parts_.logger, before, status);
    }
    if (changed) {
        note_membership(now, status);
        keep_alive_.set_timing(overruled(parts_.config.core, status.members.settings));
        parts_.transport.know(status.members);
    }
    removed_ = now >= removed_at_;
    if (const LogId applied = replica_.applied_entry();
        parts_.on_applied && applied != told_applied_) {
        told_applied_ = applied;
        guarded([&] { parts_.on_applied(machine().inner(), applied.index); });
    }
    if (changed && parts_.on_status && !let_go_) {
        guarded([&] { parts_.on_status(status); });
    }
}

void Node::Impl::let_go() {
    let_go_ = true;
    inbox_.close();
    stop_transport();
    loop_->finish_writes();
    trace_.reset();
    log_use_.release();
    transport_use_.release();
}

void Node::Impl::give_up(const std::string& failure) {
    // The next incarnation may start while this object still exists.
    trace_.reset();
    log_use_.announce_release();
    transport_use_.announce_release();
    std::vector<Request> waiting;
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
        status_.failure = failure;
        status_.stopped = true;
        status_.core.role = Role::follower;
        status_.core.leader = no_node;
        status_.replicated.clear();
        waiting.swap(requests_);
    }
    if (!failure.empty() && !let_go_) {
        report(parts_.logger,
               LogLevel::error,
               fmt::format("node {}: stopped: {}", status_.core.id, failure));
    }
    if (parts_.on_stopped && !let_go_) {
        guarded([this] { parts_.on_stopped(status_); });
    }
    const Reply unknown = refusal(ReplyStatus::unknown, stop_reason(failure));
    refuse_undecodable();
    submissions_.give_up(unknown.message);
    while (!asked_.empty()) {
        finish(asked_.front(), unknown);
    }
    for (const Request& request : waiting) {
        complete(request.bytes, request.done, unknown);
    }
    const bool tells = !failure.empty() && parts_.on_status && !let_go_;
    let_go();
    if (tells) {
        guarded([this] { parts_.on_status(status_); });
    }
}

Node::Node(NodeParts parts) : impl_(std::make_unique<Impl>(std::move(parts))) {}

Node::~Node() {
    if (impl_->on_own_thread()) {
        // A thread cannot join itself, so another one waits for it and frees the rest.
        impl_->let_go();
        std::thread([impl = std::move(impl_)] {}).detach();
    } else {
        // Callbacks may call the node until this returns.
        impl_->stop();
    }
}

void Node::submit(std::string command, Done done) {
    impl_->submit(std::move(command), std::move(done));
}

std::future<Reply> Node::submit(std::string command) {
    return future_of([&](Done done) { submit(std::move(command), std::move(done)); });
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): the signature is released.
void Node::propose(std::string command, Done done) {
    impl_->propose(command, std::move(done));
}

std::future<Reply> Node::propose(std::string command) {
    return future_of([&](Done done) { propose(std::move(command), std::move(done)); });
}

void Node::query(std::string question, Done done, replica::Freshness freshness) {
    impl_->query({std::move(question), freshness}, std::move(done));
}

std::future<Reply> Node::query(std::string question, replica::Freshness freshness) {
    return future_of([&](Done done) { query(std::move(question), std::move(done), freshness); });
}

void Node::change_members(std::vector<MemberChange> changes, Done done) {
    impl_->change({0, std::move(changes)}, std::move(done));
}

std::future<Reply> Node::change_members(std::vector<MemberChange> changes) {
    return future_of([&](Done done) { change_members(std::move(changes), std::move(done)); });
}

void Node::change_settings(Settings settings, Done done) {
    impl_->change({0, {}, std::move(settings)}, std::move(done));
}

NodeStatus Node::status() const {
    return impl_->status();
}

void Node::stop() {
    impl_->stop();
}

void Node::request_stop() {
    impl_->request_stop();
}

}  // namespace squall::raft::api
