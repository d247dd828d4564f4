#include "raft/api/raft.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <utility>

#include <fmt/format.h>

#include "raft/api/call_transport.hpp"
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

}  // namespace

class Raft::Impl {
  public:
    Impl(NodeId id,
         replica::ReplicaConfig config,
         RaftNetwork& network,
         LogStore& storage,
         replica::MakeStateMachine make_state_machine);

    ~Impl() { shutdown(); }

    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;

    [[nodiscard]] CallTransport& transport() { return transport_; }

    [[nodiscard]] Node& node() { return *node_; }

    [[nodiscard]] Reply initialize(Membership members, Patience patience);
    [[nodiscard]] Reply change_members(const std::vector<MemberChange>& changes, Patience patience);
    [[nodiscard]] Metrics metrics() const;
    std::optional<Metrics> wait_for(const std::function<bool(const Metrics&)>& condition,
                                    Patience patience) const;
    void shutdown();

  private:
    void found(const Membership& members, Term term);
    void tell();

    NodeId id_;
    Patience election_timeout_;
    CallTransport transport_;

    mutable std::mutex mutex_;
    mutable std::condition_variable changed_;
    bool stopped_ = false;
    std::uint64_t changes_ = 0;  ///< Of the node's status.
    std::unique_ptr<Node> node_;
};

Raft::Impl::Impl(NodeId id,
                 replica::ReplicaConfig config,
                 RaftNetwork& network,
                 LogStore& storage,
                 replica::MakeStateMachine make_state_machine)
    : id_(id),
      election_timeout_(std::chrono::ceil<Patience>(config.core.election_timeout_max)),
      transport_(id, network, config.core.heartbeat_interval) {
    config.core.id = id;
    config.core.voters.clear();  // Every log has to begin as `found` makes it.
    node_ = std::make_unique<Node>(NodeParts{std::move(config),
                                             storage,
                                             transport_,
                                             std::move(make_state_machine),
                                             [this](const NodeStatus&) { tell(); },
                                             [this](const auto&, Index) { tell(); }});
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return changes_ > 0; });  // Before that, there are no metrics.
}

void Raft::Impl::tell() {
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
    node_->stop();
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
    // Longer ones would overflow the clock.
    constexpr Patience longest = std::chrono::hours(24 * 365);
    const auto deadline = steady_clock::now() + std::min(patience, longest);
    while (true) {
        std::unique_lock lock(mutex_);
        const std::uint64_t seen = changes_;
        lock.unlock();
        Metrics now = metrics();
        if (condition(now)) {
            return now;
        }
        if (!now.failure.empty()) {
            return std::nullopt;
        }
        lock.lock();
        const bool changed =
            changed_.wait_until(lock, deadline, [&] { return stopped_ || changes_ != seen; });
        if (!changed || stopped_) {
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
    if (!std::ranges::binary_search(members.voters, id_) || !decode_membership(encode(members))) {
        return refusal(ReplyStatus::malformed,
                       fmt::format("a cluster cannot begin with these voters: give up to {} "
                                   "different ids from 1 on, with {}, this node's, among them",
                                   max_members,
                                   id_));
    }
    const auto belongs = [](const Metrics& now) { return !now.membership.voters.empty(); };
    const auto soon_belongs = [&] { return wait_for(belongs, election_timeout_).has_value(); };
    const auto deadline = steady_clock::now() + patience;
    Reply reply;
    Metrics now = metrics();
    // A node that has voted before hears of the members soon, from whomever it voted for.
    bool begins = now.term == 0;
    do {
        reply.applied = begins && !belongs(now) && now.leader == no_node;
        if (reply.applied) {
            found(members, now.term + 1);
        }
        if (soon_belongs()) {
            return reply;
        }
        begins = true;
        now = metrics();
    } while (steady_clock::now() < deadline && now.failure.empty());
    return refusal(ReplyStatus::unknown, "the node has stopped, or its disk takes too long");
}

Reply Raft::Impl::change_members(const std::vector<MemberChange>& changes, Patience patience) {
    const auto deadline = steady_clock::now() + patience;
    while (true) {
        // A follower would hand the change on, but might never hear that it is done.
        if (const Metrics now = metrics(); now.state != Role::leader) {
            return forward_to(now.leader);
        }
        std::future<Reply> answer = node_->change_members(changes);
        if (answer.wait_until(deadline) != std::future_status::ready) {
            return refusal(ReplyStatus::unknown, "the change is not committed yet; it may go on");
        }
        Reply reply = in_words(answer.get());
        if (reply.status != ReplyStatus::overloaded || steady_clock::now() >= deadline) {
            return reply;
        }
        // Another change, or the first entry of this leader, is not committed yet.
        std::unique_lock lock(mutex_);
        if (changed_.wait_for(lock, Submissions::retry_after, [this] { return stopped_; })) {
            return reply;
        }
    }
}

Raft::Raft(NodeId id,
           replica::ReplicaConfig config,
           RaftNetwork& network,
           LogStore& storage,
           replica::MakeStateMachine make_state_machine)
    : impl_(std::make_unique<Impl>(
          id, std::move(config), network, storage, std::move(make_state_machine))) {}

Raft::~Raft() = default;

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
    const Membership members = metrics().membership;
    const bool votes = std::ranges::binary_search(members.voters, id) &&
                       !std::ranges::binary_search(members.leaving, id);
    const auto role = votes ? MemberChange::To::voter : MemberChange::To::learner;
    return impl_->change_members({{id, role, std::move(address)}}, patience);
}

Reply Raft::change_membership(const std::set<NodeId>& voters, Patience patience) {
    const auto deadline = steady_clock::now() + patience;
    Reply reply = impl_->change_members(changes_to(voters, metrics().membership), patience);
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
