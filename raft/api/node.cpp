#include "raft/api/node.hpp"

#include <algorithm>
#include <exception>
#include <mutex>
#include <optional>
#include <thread>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "raft/api/exclusive_use.hpp"
#include "raft/api/keep_alive.hpp"
#include "raft/api/monotonic_clock.hpp"
#include "raft/api/node_checks.hpp"
#include "raft/api/node_replica.hpp"
#include "raft/api/node_requests.hpp"
#include "raft/api/own_disks.hpp"
#include "raft/api/payload_bytes.hpp"
#include "raft/membership.hpp"
#include "raft/runtime/raft_loop.hpp"
#include "raft/settings.hpp"

namespace squall::raft::api {

using replica::Reply;

namespace {

[[nodiscard]] NodeParts checked(NodeParts parts) {
    check_node_parts(parts);
    parts.config.core.whole_envelopes |= parts.transport.guarantees().whole_envelopes;
    warn_of_incomplete_store(parts.logger, parts.config.core.id, parts.log);
    return parts;
}

/// The caller must have claimed the store and the transport, which another node may be using.
[[nodiscard]] std::vector<DiskId> taken_disks(NodeParts& parts) {
    take_disks(parts.config.core, parts.log, parts.transport, parts.logger);
    return parts.config.core.disks;
}

}  // namespace

class Node::Impl {
  public:
    explicit Impl(NodeParts parts);

    ~Impl() { stop(); }

    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;

    [[nodiscard]] NodeRequests& requests() { return requests_; }

    [[nodiscard]] NodeStatus status() const;
    void stop();

    void request_stop() { inbox_.close(); }

    [[nodiscard]] bool on_own_thread() const;

    /// For a destructor on the node's thread: ends all use of the parts but the state machine.
    void let_go();

  private:
    [[nodiscard]] Time next_deadline() const;
    [[nodiscard]] replica::Output step(Time now, std::vector<replica::Input> inputs);
    void deliver(replica::Output& output);
    void on_command(bool skipped);
    void note_membership(Time now, const NodeStatus& status);
    /// Reuses the allocations of `storage`, because every step asks.
    [[nodiscard]] NodeStatus current_status(Membership storage = {}) const;
    void tell(Time now);
    void stop_transport();

    /// Runs user code. An exception stops the node, but lets the caller complete other requests.
    template <typename Call>
    void guarded(const Call& call) {
        runtime::attempt(inbox_, call);
    }

    void give_up(const std::string& failure);

    NodeParts parts_;
    ExclusiveUse log_use_{&parts_.log, "log store"};
    ExclusiveUse transport_use_{&parts_.transport, "transport"};
    std::vector<DiskId> disks_ = taken_disks(parts_);  ///< As the transport knows them.
    std::unique_ptr<runtime::TraceWriter> trace_;      ///< Null: no trace.
    KeepAlive keep_alive_{parts_.transport, parts_.config.core};
    replica::Replica replica_;
    std::vector<replica::ClientReply> spare_replies_;
    Membership spare_members_;
    LogId told_applied_;
    bool told_status_ = false;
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

    mutable std::mutex mutex_;
    NodeStatus status_;
    NodeRequests requests_{parts_, replica_, inbox_, mutex_, status_};
    std::optional<runtime::RaftLoop> loop_;  ///< Last: uses all of the above.
};

Node::Impl::Impl(NodeParts parts)
    : parts_(checked(std::move(parts))),
      trace_(parts_.config.core.traces
                 ? runtime::TraceWriter::from_environment(parts_.config.core.id)
                 : nullptr),
      replica_(completed_config(parts_.config, parts_.log, trace_ != nullptr),
               batched_machines(parts_.make_state_machine,
                                [this](bool skipped) { on_command(skipped); }),
               parts_.log.recover(),
               monotonic_now()),
      status_(current_status()) {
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

NodeStatus Node::Impl::status() const {
    const std::scoped_lock lock(mutex_);
    return status_;
}

// ---- on the node's thread

Time Node::Impl::next_deadline() const {
    return std::min(replica_.next_deadline(), requests_.next_deadline(removed_, removed_at_));
}

replica::Output Node::Impl::step(Time now, std::vector<replica::Input> inputs) {
    check_snapshot_sizes(replica_, inputs);
    const std::size_t received = inputs.size();
    requests_.add_inputs(now, removed_, inputs);
    if (inputs.size() > received) {
        now = monotonic_now();  // A lease must hold at a time after each of these queries began.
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
        announce_commit(replica_, output.messages);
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
    tell_disks(parts_.transport, replica_.disks(), disks_);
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
        requests_.answer(reply);
    }
    spare_replies_.swap(output.replies);
    requests_.refuse_undecodable();
    requests_.expire(now, removed_);
}

/// A node that waits to be added is outside the membership too, but was never in it, and either
/// knows no members or has a leader. The delay lets requests from before the removal finish.
void Node::Impl::note_membership(Time now, const NodeStatus& status) {
    const Membership& members = status.members;
    const NodeId id = status.core.id;
    const auto disk = members.disks.find(id);
    const bool member =
        status.core.role == Role::leader ||
        (std::ranges::binary_search(receivers(members), id) &&
         (disk == members.disks.end() || std::ranges::count(disks_, disk->second) != 0));
    was_member_ = was_member_ || member;
    const bool outside = status.core.displaced || (!member && !members.voters.empty() &&
                                                   (was_member_ || status.core.leader == no_node));
    removed_at_ = outside ? std::min(removed_at_, now + parts_.config.core.election_timeout_max)
                          : Time::max();
}

NodeStatus Node::Impl::current_status(Membership storage) const {
    storage = replica_.members();
    NodeStatus status{replica_.status(), std::move(storage), replica_.members_settled(), {}, {}};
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
    NodeStatus before = current_status(std::move(spare_members_));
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
    spare_members_ = std::move(before.members);
    if (changed) {
        note_membership(now, status);
        keep_alive_.set_timing(overruled(parts_.config.core, status.members.settings));
        parts_.transport.know(status.members);
    }
    removed_ = now >= removed_at_;
    if (const LogId applied = replica_.applied_entry();
        parts_.on_applied && applied != told_applied_) {
        told_applied_ = applied;
        guarded([&] { parts_.on_applied(batch_machine(replica_).inner(), applied.index); });
    }
    if (changed && parts_.on_status && !let_go_) {
        guarded([&] { parts_.on_status(status); });
    }
}

void Node::Impl::let_go() {
    let_go_ = true;
    requests_.stop_warning();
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
    {
        const std::scoped_lock lock(mutex_);
        status_.failure = failure;
        status_.stopped = true;
        status_.core.role = Role::follower;
        status_.core.leader = no_node;
        status_.replicated.clear();
    }
    if (!failure.empty() && !let_go_) {
        report(parts_.logger,
               LogLevel::error,
               fmt::format("node {}: stopped: {}", status_.core.id, failure));
    }
    if (parts_.on_stopped && !let_go_) {
        guarded([this] { parts_.on_stopped(status_); });
    }
    requests_.give_up(failure);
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
    impl_->requests().submit(std::move(command), std::move(done));
}

std::future<Reply> Node::submit(std::string command) {
    return future_of([&](Done done) { submit(std::move(command), std::move(done)); });
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): the signature is released.
void Node::propose(std::string command, Done done) {
    impl_->requests().propose(command, std::move(done));
}

std::future<Reply> Node::propose(std::string command) {
    return future_of([&](Done done) { propose(std::move(command), std::move(done)); });
}

void Node::query(std::string question, Done done, replica::Freshness freshness) {
    impl_->requests().query({std::move(question), freshness}, std::move(done));
}

std::future<Reply> Node::query(std::string question, replica::Freshness freshness) {
    return future_of([&](Done done) { query(std::move(question), std::move(done), freshness); });
}

void Node::change_members(std::vector<MemberChange> changes, Done done) {
    impl_->requests().change({0, std::move(changes)}, std::move(done));
}

std::future<Reply> Node::change_members(std::vector<MemberChange> changes) {
    return future_of([&](Done done) { change_members(std::move(changes), std::move(done)); });
}

void Node::change_settings(Settings settings, Done done) {
    impl_->requests().change({0, {}, std::move(settings)}, std::move(done));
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
