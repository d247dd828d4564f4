#include "raft/api/raft.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "raft/api/call_transport.hpp"
#include "raft/api/deadline.hpp"
#include "raft/api/done.hpp"
#include "raft/api/node.hpp"
#include "raft/api/submissions.hpp"
#include "raft/membership.hpp"

namespace squall::raft::api {

using replica::Reply;
using replica::ReplyStatus;
using std::chrono::steady_clock;

namespace {

/// Nobody has this id. In its name a node gets the first entry of a new cluster.
constexpr NodeId founder = joining_mark;

[[nodiscard]] Reply forward_to(NodeId leader) {
    return {.status = ReplyStatus::not_leader,
            .leader = leader,
            .applied = false,
            .message = leader == no_node ? "no leader is known here; try again soon"
                                         : fmt::format("forward to leader n{}", leader)};
}

/// Says what a client can do where the node only gave a status.
[[nodiscard]] Reply in_words(Reply reply) {
    if (reply.status == ReplyStatus::not_leader) {
        return forward_to(reply.leader == founder ? no_node : reply.leader);
    }
    if (reply.status == ReplyStatus::unknown && reply.message.empty()) {
        reply.message = "the leadership was lost; the command may or may not take effect";
    }
    if (reply.status == ReplyStatus::overloaded && reply.message.empty()) {
        reply.message = "too much waits here; nothing was done, try again soon";
    }
    return reply;
}

[[nodiscard]] Done in_words(Done done) {
    if (!done) {
        return {};
    }
    return [done = std::move(done)](const Reply& reply) { done(in_words(reply)); };
}

/// What leads from one set of voters to the other.
[[nodiscard]] std::vector<MemberChange> changes_to(const std::set<NodeId>& voters,
                                                   const Membership& now) {
    std::vector<MemberChange> changes;
    changes.reserve(voters.size() + now.voters.size() + now.joining.size());
    for (const NodeId node : voters) {
        changes.push_back({node, MemberChange::To::voter});
    }
    for (const std::vector<NodeId>* present : {&now.voters, &now.joining}) {
        for (const NodeId node : *present) {
            if (!voters.contains(node)) {
                changes.push_back({node, MemberChange::To::nobody});
            }
        }
    }
    return changes;
}

/// Makes `id` a learner, unless it is or is about to become a voter.
[[nodiscard]] MemberChange learner_change(NodeId id, std::string address, const Membership& now) {
    const auto among = [id](const std::vector<NodeId>& nodes) {
        return std::ranges::binary_search(nodes, id);
    };
    const bool votes = (among(now.voters) && !among(now.leaving)) || among(now.joining);
    return {id, votes ? MemberChange::To::voter : MemberChange::To::learner, std::move(address)};
}

[[nodiscard]] Reply reserved_id() {
    return refusal(ReplyStatus::malformed,
                   fmt::format("id {} is reserved: choose a lower one", founder));
}

}  // namespace

class Raft::Impl {
  public:
    Impl(NodeId id,
         replica::ReplicaConfig config,
         RaftNetwork& network,
         LogStore& storage,
         replica::MakeStateMachine make_state_machine,
         Logger logger);

    using Deadline = steady_clock::time_point;
    /// The changes to request, given the present membership.
    using Plan = std::function<std::vector<MemberChange>(const Membership&)>;

    [[nodiscard]] CallTransport& transport() { return transport_; }

    [[nodiscard]] Node& node() { return *node_; }

    [[nodiscard]] Reply initialize(Membership members, Patience patience);
    [[nodiscard]] Reply change_members(const Plan& plan, Deadline deadline);
    [[nodiscard]] Metrics metrics() const;
    std::optional<Metrics> wait_for(const std::function<bool(const Metrics&)>& condition,
                                    Patience patience) const;
    void shutdown();

  private:
    void found(const Membership& members, Term term);
    void tell();
    [[nodiscard]] Reply try_change(const Plan& plan, Deadline deadline);
    [[nodiscard]] bool stopped() const;
    /// Throws on the node's thread, which would wait for itself.
    void require_other_thread() const;

    NodeId id_;
    Patience election_timeout_;
    CallTransport transport_;

    mutable std::mutex mutex_;
    mutable std::condition_variable changed_;
    bool stopped_ = false;
    bool changing_members_ = false;  ///< A caller has the turn to change them.
    std::uint64_t changes_ = 0;      ///< Of the node's status.
    std::atomic<std::thread::id> node_thread_;
    std::unique_ptr<Node> node_;
};

Raft::Impl::Impl(NodeId id,
                 replica::ReplicaConfig config,
                 RaftNetwork& network,
                 LogStore& storage,
                 replica::MakeStateMachine make_state_machine,
                 Logger logger)
    : id_(id),
      election_timeout_(std::chrono::ceil<Patience>(config.core.election_timeout_max)),
      transport_(id, network, config.core.heartbeat_interval, logger) {
    config.core.id = id;
    config.core.voters.clear();  // Every log has to begin as `found` makes it.
    node_ = std::make_unique<Node>(NodeParts{.config = std::move(config),
                                             .log = storage,
                                             .transport = transport_,
                                             .make_state_machine = std::move(make_state_machine),
                                             .on_status = [this](const NodeStatus&) { tell(); },
                                             .on_applied = [this](const auto&, Index) { tell(); },
                                             .logger = std::move(logger),
                                             .on_stopped =
                                                 [this](const NodeStatus&) {
                                                     const std::scoped_lock lock(mutex_);
                                                     stopped_ = true;
                                                     changed_.notify_all();
                                                 }});
    // The network knows the recovered members from the first step on.
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return changes_ > 0 || stopped_; });
}

void Raft::Impl::tell() {
    node_thread_ = std::this_thread::get_id();
    {
        const std::scoped_lock lock(mutex_);
        ++changes_;
    }
    changed_.notify_all();
}

void Raft::Impl::shutdown() {
    {
        const std::scoped_lock lock(mutex_);
        stopped_ = true;
    }
    changed_.notify_all();
    node_->request_stop();
    if (!transport_.in_call()) {  // Stopping waits for the calls.
        node_->stop();
    }
}

bool Raft::Impl::stopped() const {
    const std::scoped_lock lock(mutex_);
    return stopped_;
}

void Raft::Impl::require_other_thread() const {
    // After the stop, another thread can get the same id.
    if (node_thread_ == std::this_thread::get_id() && !node_->status().stopped) {
        throw std::logic_error(
            "a callback waits for its own node: make the call on another thread");
    }
}

Metrics Raft::Impl::metrics() const {
    const NodeStatus status = node_->status();
    Metrics metrics;
    metrics.id = id_;
    metrics.state = status.core.role;
    metrics.term = status.core.term;
    metrics.leader = status.core.leader == founder ? no_node : status.core.leader;
    metrics.last_log_index = status.core.last;
    metrics.last_applied = status.core.applied;
    metrics.membership = status.members;
    metrics.settled = status.settled;
    metrics.replication = status.replicated;
    metrics.failure = status.failure;
    metrics.problem = transport_.problem();
    return metrics;
}

std::optional<Metrics> Raft::Impl::wait_for(const std::function<bool(const Metrics&)>& condition,
                                            Patience patience) const {
    if (!condition) {
        throw std::invalid_argument("the condition is empty: pass a function of the metrics");
    }
    const Deadline deadline = deadline_after(patience);
    while (true) {
        std::unique_lock lock(mutex_);
        const std::uint64_t seen = changes_;
        const bool last = stopped_;
        lock.unlock();
        Metrics now = metrics();
        if (condition(now)) {
            return now;
        }
        if (last || steady_clock::now() >= deadline) {
            return std::nullopt;
        }
        require_other_thread();
        lock.lock();
        if (!changed_.wait_until(lock, deadline, [&] { return stopped_ || changes_ != seen; })) {
            return std::nullopt;
        }
    }
}

/// As a leader would that had begun the cluster and hands over at once. So every log of the cluster
/// begins with the same entry of term 1, whoever of its members calls `initialize`.
void Raft::Impl::found(const Membership& members, Term term) {
    const auto call = [this](Message message) {
        const std::string bytes = encode(Envelope{founder, id_, std::move(message)});
        static_cast<void>(transport_.handle(founder, encode_call({&bytes, 1})));
    };
    AppendRequest first;
    first.term = term;
    first.entries.push_back({1, 1, EntryKind::configuration, encode(members)});
    call(std::move(first));
    call(TimeoutNow{term});
}

Reply Raft::Impl::initialize(Membership members, Patience patience) {
    std::ranges::sort(members.voters);
    members.level = newest_level;
    if (std::ranges::binary_search(members.voters, founder)) {
        return reserved_id();
    }
    if (!std::ranges::binary_search(members.voters, id_) || !decode_membership(encode(members))) {
        return refusal(ReplyStatus::malformed,
                       fmt::format("a cluster cannot begin with these voters: give up to {} "
                                   "different ids from 1 on, with {}, this node's, among them",
                                   max_members,
                                   id_));
    }
    const auto belongs = [](const Metrics& now) { return !now.membership.voters.empty(); };
    const auto soon_belongs = [&] { return wait_for(belongs, election_timeout_).has_value(); };
    const Deadline deadline = deadline_after(patience);
    Reply reply;
    reply.applied = false;
    Metrics now = metrics();
    // A node that has voted before hears of the members soon, from whomever it voted for.
    bool begins = now.term == 0;
    do {
        if (begins && !belongs(now) && now.leader == no_node) {
            require_other_thread();
            reply.applied = true;
            found(members, now.term + 1);
        }
        if (soon_belongs()) {
            return reply;
        }
        begins = true;
        now = metrics();
    } while (steady_clock::now() < deadline && !stopped());
    return refusal(ReplyStatus::unknown, "the node has stopped, or its disk takes too long");
}

/// Callers take turns, because each plan must see the result of the one before it.
Reply Raft::Impl::change_members(const Plan& plan, Deadline deadline) {
    require_other_thread();
    std::unique_lock lock(mutex_);
    if (!changed_.wait_until(lock, deadline, [this] { return !changing_members_; })) {
        return refusal(ReplyStatus::overloaded, "another change is not done yet");
    }
    changing_members_ = true;
    Reply reply;
    do {
        lock.unlock();
        reply = try_change(plan, deadline);
        lock.lock();
        // Overloaded: another change, or the first entry of this leader, is not committed yet.
    } while (reply.status == ReplyStatus::overloaded && steady_clock::now() < deadline &&
             !changed_.wait_for(lock, Submissions::retry_after, [this] { return stopped_; }));
    changing_members_ = false;
    changed_.notify_all();
    return reply;
}

Reply Raft::Impl::try_change(const Plan& plan, Deadline deadline) {
    const Metrics now = metrics();
    if (stopped()) {
        return refusal(ReplyStatus::overloaded, "the node has stopped");
    }
    // A follower would hand the change on, but might never hear that it is done.
    if (now.state != Role::leader) {
        return forward_to(now.leader);
    }
    std::future<Reply> answer = node_->change_members(plan(now.membership));
    if (answer.wait_until(deadline) != std::future_status::ready) {
        return refusal(ReplyStatus::unknown, "the change is not committed yet; it may go on");
    }
    return in_words(answer.get());
}

Raft::Raft(NodeId id,
           replica::ReplicaConfig config,
           RaftNetwork& network,
           LogStore& storage,
           replica::MakeStateMachine make_state_machine,
           Logger logger)
    : impl_(std::make_unique<Impl>(id,
                                   std::move(config),
                                   network,
                                   storage,
                                   std::move(make_state_machine),
                                   std::move(logger))) {}

Raft::~Raft() {
    impl_->shutdown();  // Callbacks may call this object until it returns.
}

// The core does not mind by which call a message comes. There are three so that a server can give
// each its own limits.

std::optional<std::string> Raft::handle_append_entries(NodeId from, std::string_view request) {
    return impl_->transport().handle(from, request);
}

std::optional<std::string> Raft::handle_vote(NodeId from, std::string_view request) {
    return impl_->transport().handle(from, request);
}

std::optional<std::string> Raft::handle_install_snapshot(NodeId from, std::string_view request) {
    return impl_->transport().handle(from, request);
}

Reply Raft::initialize(Membership members, Patience patience) {
    return impl_->initialize(std::move(members), patience);
}

void Raft::client_write(std::string command, Done done) {
    impl_->node().propose(std::move(command), in_words(std::move(done)));
}

std::future<Reply> Raft::client_write(std::string command) {
    return future_of([&](Done done) { client_write(std::move(command), std::move(done)); });
}

void Raft::client_read(std::string question, Done done) {
    impl_->node().query(
        std::move(question), in_words(std::move(done)), replica::Freshness::current);
}

std::future<Reply> Raft::client_read(std::string question) {
    return future_of([&](Done done) { client_read(std::move(question), std::move(done)); });
}

Reply Raft::add_learner(NodeId id, std::string address, Patience patience) {
    if (id == founder) {
        return reserved_id();
    }
    return impl_->change_members(
        [&](const Membership& now) { return std::vector{learner_change(id, address, now)}; },
        deadline_after(patience));
}

Reply Raft::change_membership(const std::set<NodeId>& voters, Patience patience) {
    if (voters.contains(founder)) {
        return reserved_id();
    }
    const auto deadline = deadline_after(patience);
    Reply reply = impl_->change_members(std::bind_front(changes_to, voters), deadline);
    if (reply.status != ReplyStatus::ok) {
        return reply;
    }
    const auto done = [&voters](const Metrics& now) {
        return now.settled && std::ranges::equal(now.membership.voters, voters);
    };
    if (!wait_for(done, std::chrono::ceil<Patience>(deadline - steady_clock::now()))) {
        return refusal(ReplyStatus::unknown,
                       "the change goes on; a new voter may be down, or not have caught up yet");
    }
    return reply;
}

Metrics Raft::metrics() const {
    return impl_->metrics();
}

std::optional<Metrics> Raft::wait_for(const std::function<bool(const Metrics&)>& condition,
                                      Patience patience) const {
    return impl_->wait_for(condition, patience);
}

std::optional<Metrics> Raft::next_metrics(const Metrics& seen, Patience patience) const {
    return impl_->wait_for([&seen](const Metrics& now) { return now != seen; }, patience);
}

void Raft::shutdown() {
    impl_->shutdown();
}

}  // namespace squall::raft::api
