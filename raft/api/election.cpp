#include "raft/api/election.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "raft/api/call_lane.hpp"
#include "raft/api/drawn.hpp"
#include "raft/api/elector.hpp"
#include "raft/api/exclusive_use.hpp"
#include "raft/api/monotonic_clock.hpp"
#include "raft/bytes.hpp"
#include "raft/runtime/clock.hpp"
#include "raft/runtime/raft_loop.hpp"

namespace squall::raft::api {

namespace {

/// The election whose messages the calling thread sends.
thread_local const void* sending_election = nullptr;

void require_id(NodeId id, NodeId ids_end) {
    if (id == no_node || id >= ids_end) {
        throw std::invalid_argument(
            fmt::format("node {} cannot take part in an election: give it an id from 1 to {}, or "
                        "use NamedElection",
                        id,
                        ids_end - 1));
    }
}

[[nodiscard]] ElectionParts checked(ElectionParts parts, NodeId ids_end) {
    require_id(parts.id, ids_end);
    if (!parts.send) {
        throw std::invalid_argument("an election needs `send`, which sends bytes to a node");
    }
    if (parts.heartbeat_interval <= Duration::zero() ||
        parts.heartbeat_interval > parts.election_timeout / 3) {
        throw std::invalid_argument(
            "the heartbeat interval of an election has to be above 0 and at most a third of the "
            "election timeout");
    }
    if (parts.election_timeout > std::chrono::years(10)) {
        throw std::invalid_argument(
            "the election timeout would overflow the clock: use at most ten years");
    }
    if (parts.message_timeout < Duration::zero()) {
        throw std::invalid_argument(
            "message_timeout is negative: use a positive one if `send` may block, or else 0");
    }
    if (parts.min_node > parts.max_node) {
        throw std::invalid_argument(
            fmt::format("min_node is {} and max_node {}: no node could ever be elected",
                        parts.min_node,
                        parts.max_node));
    }
    return parts;
}

[[nodiscard]] HardState recovered_from(LogStore* log) {
    if (log == nullptr) {
        return {};
    }
    const Recovered recovered = log->recover();
    if (recovered.snapshot || !recovered.entries.empty()) {
        throw std::invalid_argument(
            "the log store of an election holds the log of a `Node`: give each its own");
    }
    return recovered.hard_state;
}

}  // namespace

class Election::Impl {
  public:
    Impl(ElectionParts parts, NodeId ids_end, NameOf name_of);

    void start();

    void arrived(NodeId from, std::string_view bytes);
    void add_node(NodeId node);
    void remove_node(NodeId node);
    [[nodiscard]] ElectionStatus status() const;

    void stop();

    /// For the destructor: no callback begins after it. True: the caller is the election's thread.
    [[nodiscard]] bool let_go();

  private:
    struct Change {
        NodeId node = no_node;
        bool joins = false;
    };

    void queue(Change change);  ///< Under the mutex.
    void step(Time now, const std::vector<replica::Input>& inputs);
    void send(const Envelope& envelope);
    /// Runs on the thread of the lane to `to`.
    void send_queued(NodeId to, const CallLane::Messages& messages);
    [[nodiscard]] HardState recover();
    void keep(const HardState& hard_state);
    void trace(const TraceEvent& event);
    void tell(const ElectionStatus& status, Time leads_until);
    void end(const std::string& failure);
    void log_change(const ElectionStatus& status) const;

    const ElectionParts parts_;
    const NodeId ids_end_;
    const NameOf name_of_;
    std::optional<ExclusiveUse> log_use_;
    std::unique_ptr<runtime::TraceWriter> trace_;  ///< Null: no trace.
    Elector elector_;
    RoleTrace traced_;
    PersistId writes_ = 0;
    bool destroyed_ = false;  ///< By a callback.
    std::atomic<bool> stopping_ = false;
    runtime::Inbox inbox_;

    mutable std::mutex mutex_;
    std::vector<Change> changes_;  ///< They wait for the election's thread.
    std::set<NodeId> others_;      ///< Once no change waits, those that the elector knows.
    ElectionStatus status_;
    Time leads_until_{};
    std::map<NodeId, CallLane> lanes_;       ///< Only with a message timeout.
    std::optional<runtime::RaftLoop> loop_;  ///< Last: uses all of the above.
};

Election::Impl::Impl(ElectionParts parts, NodeId ids_end, NameOf name_of)
    : parts_(checked(std::move(parts), ids_end)),
      ids_end_(ids_end),
      name_of_(std::move(name_of)),
      log_use_(parts_.log == nullptr ? std::nullopt
                                     : std::make_optional<ExclusiveUse>(parts_.log, "log store")),
      trace_(parts_.traces ? runtime::TraceWriter::from_environment(parts_.id) : nullptr),
      elector_({parts_.id,
                parts_.min_node,
                parts_.election_timeout,
                parts_.heartbeat_interval,
                drawn(),
                ids_end},
               recover(),
               monotonic_now()) {
    for (const NodeId node : parts_.nodes) {
        add_node(node);
    }
}

HardState Election::Impl::recover() {
    const HardState recovered = recovered_from(parts_.log);
    // Without a store, no promise of an earlier incarnation binds this one.
    trace(InitTrace{recovered, {}, {}, 0, parts_.log == nullptr});
    return recovered;
}

void Election::Impl::trace(const TraceEvent& event) {
    if (trace_ != nullptr) {
        trace_->write(runtime::true_now(), {&event, 1});
    }
}

void Election::Impl::start() {
    // The first step takes the mutex, so the callbacks see `loop_` set.
    const std::scoped_lock lock(mutex_);
    // The elector holds back no message, so a step writes and sends by itself, in that order.
    loop_.emplace(runtime::RaftLoop::Parts{
        .inbox = inbox_,
        .step =
            [this](Time now, const auto& inputs) {
                step(now, inputs);
                return replica::Output();
            },
        .next_deadline = std::bind_front(&Elector::next_deadline, &elector_),
        .deliver = [](const replica::Output&) {},
        .stopped = std::bind_front(&Impl::end, this)});
}

// ---- on any thread

void Election::Impl::stop() {
    stopping_ = true;
    if (sending_election == this) {
        inbox_.close();  // The election's thread waits for this one.
    } else {
        loop_->stop();
    }
}

bool Election::Impl::let_go() {
    if (!loop_) {
        return false;  // Its thread could not start.
    }
    stop();
    if (!loop_->on_own_thread()) {
        return false;
    }
    destroyed_ = true;
    lanes_.clear();
    log_use_.reset();
    return true;
}

void Election::Impl::arrived(NodeId from, std::string_view bytes) {
    if (std::optional<Message> message = decode(bytes)) {
        // A message that finds no room is lost, as on any network.
        static_cast<void>(inbox_.push_peer({from, parts_.id, std::move(*message)}, bytes.size()));
    }
}

void Election::Impl::add_node(NodeId node) {
    require_id(node, ids_end_);
    const std::scoped_lock lock(mutex_);
    if (node == parts_.id || others_.contains(node)) {
        return;
    }
    if (others_.size() >= parts_.max_node) {
        throw std::invalid_argument(
            fmt::format("node {} is one too many: max_node allows {} others. Remove one first.",
                        node,
                        parts_.max_node));
    }
    others_.insert(node);
    queue({node, true});
}

void Election::Impl::queue(Change change) {
    if (!status_.ended) {
        changes_.push_back(change);
        inbox_.wake();
    }
}

void Election::Impl::remove_node(NodeId node) {
    const std::scoped_lock lock(mutex_);
    if (others_.erase(node) != 0 || node == parts_.id) {
        queue({node, false});
    }
}

ElectionStatus Election::Impl::status() const {
    const std::scoped_lock lock(mutex_);
    ElectionStatus status = status_;
    if (stopping_ || (status.leader == parts_.id && monotonic_now() >= leads_until_)) {
        // The election's thread has not noticed yet, because the process was paused, for example.
        status.leader = no_node;
        status.term = 0;
    }
    return status;
}

// ---- on the election's thread

void Election::Impl::step(Time now, const std::vector<replica::Input>& inputs) {
    std::unique_lock lock(mutex_);
    const std::vector<Change> changes = std::exchange(changes_, {});
    lock.unlock();
    for (const auto& [node, joins] : changes) {
        if (node == parts_.id) {
            inbox_.close();
            return;
        }
        if (joins) {
            elector_.add(node);
        } else {
            elector_.remove(node);
            std::erase_if(lanes_, [](const auto& lane) { return lane.second.idle(); });
        }
    }
    for (const replica::Input& input : inputs) {
        if (const auto* peer = std::get_if<replica::PeerInput>(&input)) {
            elector_.step(now, peer->envelope);
        }
    }
    elector_.tick(now);
    const Elector::Output output = elector_.take_output();
    if (output.persist && parts_.log != nullptr) {
        keep(*output.persist);
    }
    const NodeId leader = elector_.leader();
    const RoleTrace role{
        leader == parts_.id ? Role::leader : Role::follower, elector_.term(), leader};
    if (role.term != traced_.term || role.leader != traced_.leader) {
        traced_ = role;
        trace(role);
    }
    tell({leader, leader == no_node ? 0 : elector_.term(), false, {}}, elector_.leads_until());
    for (const Envelope& envelope : output.messages) {
        if (!stopping_) {
            send(envelope);
        }
    }
}

void Election::Impl::send(const Envelope& envelope) {
    if (parts_.message_timeout == Duration::zero()) {
        parts_.send(envelope.to, encode(envelope.message));
        return;
    }
    std::string stamped;
    put(stamped, static_cast<std::uint64_t>(monotonic_now().count()));
    stamped += encode(envelope.message);
    lanes_.try_emplace(envelope.to, std::bind_front(&Impl::send_queued, this, envelope.to))
        .first->second.queue(std::move(stamped));
}

void Election::Impl::send_queued(NodeId to, const CallLane::Messages& messages) {
    sending_election = this;
    std::size_t dropped = 0;
    for (const std::string& stamped : messages) {
        ByteReader reader(stamped);
        const Time queued(static_cast<Time::rep>(reader.get<std::uint64_t>()));
        if (monotonic_now() - queued > parts_.message_timeout) {
            ++dropped;
        } else if (stopping_ ||
                   !runtime::attempt(inbox_, [&] { parts_.send(to, reader.rest()); })) {
            stopping_ = true;
            return;
        }
    }
    if (dropped > 0) {
        report(parts_.logger,
               LogLevel::warning,
               fmt::format("node {}: dropped {} messages to node {} after message_timeout",
                           name_of_(parts_.id),
                           dropped,
                           name_of_(to)));
    }
}

/// A store that throws ends the loop.
void Election::Impl::keep(const HardState& hard_state) {
    Persist write;
    write.id = ++writes_;
    write.hard_state = hard_state;
    parts_.log->write({&write, 1});
    trace(HardStateTrace{hard_state});
}

void Election::Impl::tell(const ElectionStatus& status, Time leads_until) {
    bool changed = false;
    {
        const std::scoped_lock lock(mutex_);
        changed = status != status_;
        status_ = status;
        leads_until_ = leads_until;
    }
    if (changed && !destroyed_) {
        log_change(status);
        if (parts_.on_change) {
            parts_.on_change(status);
        }
    }
}

void Election::Impl::end(const std::string& failure) {
    stopping_ = true;
    trace_.reset();
    log_use_.reset();
    // The election has ended already, so an exception from this last call changes nothing.
    runtime::attempt(inbox_, [&] { tell({no_node, 0, true, failure}, {}); });
    lanes_.clear();  // Last, so that a blocked `send` does not delay that call.
}

void Election::Impl::log_change(const ElectionStatus& status) const {
    if (!parts_.logger) {
        return;
    }
    const std::string text =
        !status.failure.empty() ? "stopped: " + status.failure
        : status.ended          ? "left the election"
        : status.leader == no_node
            ? "no leader"
            : fmt::format("leader {} in term {}", name_of_(status.leader), status.term);
    report(parts_.logger,
           status.failure.empty() ? LogLevel::info : LogLevel::error,
           fmt::format("node {}: {}", name_of_(parts_.id), text));
}

Election::Election(ElectionParts parts)
    : Election(std::move(parts), election_ids_end, [](NodeId id) { return std::to_string(id); }) {
    start();
}

Election::Election(ElectionParts parts, NodeId ids_end, NameOf name_of)
    : impl_(std::make_unique<Impl>(std::move(parts), ids_end, std::move(name_of))) {}

void Election::start() {
    impl_->start();
}

Election::~Election() {
    if (impl_->let_go()) {
        // A thread cannot join itself, so another one waits for it and frees the rest.
        std::thread([impl = std::move(impl_)] {}).detach();
    }
}

void Election::arrived(NodeId from, std::string_view bytes) {
    impl_->arrived(from, bytes);
}

void Election::add_node(NodeId node) {
    impl_->add_node(node);
}

void Election::remove_node(NodeId node) {
    impl_->remove_node(node);
}

ElectionStatus Election::status() const {
    return impl_->status();
}

void Election::stop() {
    impl_->stop();
}

}  // namespace squall::raft::api
