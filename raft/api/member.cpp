#include "raft/api/member.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <filesystem>
#include <map>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "raft/api/admission.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/tcp_transport.hpp"
#include "raft/assert.hpp"
#include "raft/membership.hpp"
#include "raft/net/ask.hpp"

namespace squall::raft::api {

using Clock = std::chrono::steady_clock;

namespace {

/// Between two requests to be let in.
constexpr auto pause = std::chrono::milliseconds(20);
/// For one member to answer.
constexpr auto answer_time = std::chrono::seconds(1);

[[nodiscard]] std::chrono::milliseconds left_until(Clock::time_point deadline) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    return std::clamp<std::chrono::milliseconds>(left, std::chrono::milliseconds(1), answer_time);
}

[[nodiscard]] AdmissionReply put_question(const std::string& member,
                                          std::uint64_t cluster,
                                          const AdmissionRequest& request,
                                          Clock::time_point deadline) {
    net::Answer answer =
        net::ask(net::given_address(member, true), cluster, encode(request), left_until(deadline));
    std::optional<AdmissionReply> reply;
    if (answer.payload) {
        reply = decode_admission_reply(*answer.payload);
        answer.problem = fmt::format("{}: no answer that is known", member);
    }
    return reply.value_or(AdmissionReply{AdmissionVerdict::later, answer.problem});
}

[[nodiscard]] std::unique_ptr<LogStore> log_in(const std::string& directory, NodeId id) {
    if (directory.empty()) {
        return std::make_unique<MemoryLogStore>();
    }
    return std::make_unique<DiskLogStore>(directory, id);
}

}  // namespace

std::optional<LeaderInfo> find_leader_info(const std::vector<std::string>& peers,
                                           std::chrono::milliseconds patience,
                                           std::uint64_t cluster) {
    const auto deadline = Clock::now() + patience;
    for (const std::string& peer : peers) {
        const AdmissionReply reply = put_question(peer, cluster, {AdmissionKind::leader}, deadline);
        if (reply.verdict == AdmissionVerdict::done && reply.addresses.contains(reply.leader)) {
            return LeaderInfo{reply.leader, reply.addresses.at(reply.leader)};
        }
    }
    return std::nullopt;
}

/// A node with what it stands on, which lives as long as any mailbox. It listens at once, and takes
/// part only from `begin` on.
class Member::Running {
  public:
    Running(const MemberParts& parts, NodeId id, const std::map<NodeId, std::string>& peers)
        : log_(log_in(parts.directory, id)), transport_(id, parts.listen, peers, parts.cluster) {
        transport_.answer_questions(
            [this](const std::string& question, const TcpTransport::Reply& reply) {
                answer(question,
                       [reply](const AdmissionReply& admission) { reply(encode(admission)); });
            });
    }

    void begin(const MemberParts& parts, NodeId id, std::vector<NodeId> voters) {
        replica::ReplicaConfig config = parts.config;
        config.core.id = id;
        config.core.replaced = voters.empty();
        config.core.voters = std::move(voters);
        node_ = std::make_unique<Node>(NodeParts{
            config, *log_, transport_, parts.make_state_machine, [this](const NodeStatus&) {
                changed();
            }});
        asked_ = node_.get();
    }

    void stop() {
        if (node_ != nullptr) {
            node_->stop();
        }
        transport_.stop();
    }

    [[nodiscard]] Node& node() { return *node_; }

    [[nodiscard]] const TcpTransport& transport() const { return transport_; }

    /// Whether the node came to be like this before the deadline.
    template <typename Condition>
    [[nodiscard]] bool await(Clock::time_point deadline, const Condition& condition) {
        std::unique_lock lock(mutex_);
        return changed_.wait_until(lock, deadline, [&] { return condition(node_->status()); });
    }

  private:
    using Answer = std::function<void(const AdmissionReply&)>;

    void changed() {
        // Whoever has just found the condition false waits already when it is told.
        { const std::scoped_lock lock(mutex_); }
        changed_.notify_all();
    }

    void answer(const std::string& question, const Answer& reply);
    [[nodiscard]] AdmissionReply who_leads() const;
    [[nodiscard]] AdmissionReply forgotten(NodeId id) const;

    std::unique_ptr<LogStore> log_;
    TcpTransport transport_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::unique_ptr<Node> node_;
    std::atomic<Node*> asked_ = nullptr;  ///< Questions may come before there is a node.
};

AdmissionReply Member::Running::who_leads() const {
    const NodeStatus status = node_->status();
    if (!status.members.addresses.contains(status.core.leader)) {
        return {AdmissionVerdict::later, "it knows no leader yet"};
    }
    return {AdmissionVerdict::done, "", status.core.leader, status.members.addresses};
}

AdmissionReply Member::Running::forgotten(NodeId id) const {
    const NodeStatus status = node_->status();
    const bool gone = !std::ranges::binary_search(receivers(status.members), id);
    return {gone ? AdmissionVerdict::done : AdmissionVerdict::later,
            "its earlier life has not ended"};
}

/// On the transport's thread; what takes long is answered on the node's.
void Member::Running::answer(const std::string& question, const Answer& reply) {
    Node* node = asked_;
    const std::optional<AdmissionRequest> request = decode_admission_request(question);
    if (!request) {
        reply({AdmissionVerdict::refused, "the question is none that is known"});
        return;
    }
    if (node == nullptr) {
        reply({AdmissionVerdict::later, "it has only just started"});
        return;
    }
    if (request->kind == AdmissionKind::leader) {
        reply(who_leads());
        return;
    }
    const NodeId id = request->id;
    const bool forgets = request->kind == AdmissionKind::forget;
    const Membership members = node->status().members;
    const auto known = members.addresses.find(id);
    if (forgets && known != members.addresses.end() && known->second != request->address &&
        (id == node->status().core.id || transport_.reachable().contains(id))) {
        reply({AdmissionVerdict::refused,
               fmt::format("node {} is up at {}; choose another id", id, known->second)});
        return;
    }
    const MemberChange change{
        id, forgets ? MemberChange::To::nobody : MemberChange::To::voter, request->address};
    node->change_members({change}, [this, id, forgets, reply](const replica::Reply& made) {
        if (made.status == replica::ReplyStatus::ok) {
            reply(forgets ? forgotten(id) : AdmissionReply{AdmissionVerdict::done});
        } else {
            const bool never = made.status == replica::ReplyStatus::malformed;
            reply({never ? AdmissionVerdict::refused : AdmissionVerdict::later, made.message});
        }
    });
}

Member::Member(MemberParts parts) : parts_(std::move(parts)) {}

Member::~Member() {
    stop();
}

void Member::stop() {
    if (running_ != nullptr) {
        running_->stop();
        running_ = nullptr;
    }
}

void Member::start(NodeId id, std::vector<NodeId> voters) {
    stop();
    running_ = std::make_shared<Running>(parts_, id, std::map<NodeId, std::string>{});
    running_->begin(parts_, id, std::move(voters));
}

bool Member::can_resume() const {
    return !parts_.directory.empty() && std::filesystem::exists(parts_.directory) &&
           !std::filesystem::is_empty(parts_.directory);
}

void Member::resume(NodeId id) {
    if (!can_resume()) {
        throw std::runtime_error(
            fmt::format("'{}' holds no member to resume; lead or join instead", parts_.directory));
    }
    start(id, {});
}

void Member::require_nothing_to_resume() const {
    if (can_resume()) {
        throw std::runtime_error(
            fmt::format("'{}' holds a member already; resume it, or name an empty directory",
                        parts_.directory));
    }
}

void Member::lead(NodeId id) {
    require_nothing_to_resume();
    const auto deadline = Clock::now() + parts_.patience;
    start(id, {id});
    // Those who join learn from the membership where the first one is.
    const MemberChange change{id, MemberChange::To::voter, address()};
    const auto told = [&](const NodeStatus& status) {
        return status.members.addresses.contains(id) && status.core.role == Role::leader;
    };
    do {
        if (Clock::now() >= deadline) {
            stop();
            throw std::runtime_error("the node did not become the leader of its cluster in time");
        }
        running_->node().change_members({change}).wait_until(deadline);
    } while (!running_->await(std::min(deadline, Clock::now() + pause), told));
}

AdmissionReply Member::ask_until_done(const std::string& member,
                                      const AdmissionRequest& request,
                                      Clock::time_point deadline) {
    while (true) {
        AdmissionReply reply = put_question(member, parts_.cluster, request, deadline);
        if (reply.verdict == AdmissionVerdict::done) {
            return reply;
        }
        if (reply.verdict == AdmissionVerdict::refused || Clock::now() >= deadline) {
            stop();
            throw std::runtime_error(
                fmt::format("node {} was not let in: {}", request.id, reply.message));
        }
        std::this_thread::sleep_for(pause);
    }
}

void Member::join(NodeId id, const LeaderInfo& leader) {
    require_nothing_to_resume();
    stop();
    const auto deadline = Clock::now() + parts_.patience;
    // While it catches up it answers whoever leads, and does not know the membership yet.
    std::map<NodeId, std::string> peers =
        ask_until_done(leader.address, {AdmissionKind::leader, id}, deadline).addresses;
    peers.erase(id);
    running_ = std::make_shared<Running>(parts_, id, peers);
    // Until then another process may have this id, and must not be disturbed.
    ask_until_done(leader.address, {AdmissionKind::forget, id, address()}, deadline);
    running_->begin(parts_, id, {});
    ask_until_done(leader.address, {AdmissionKind::admit, id, address()}, deadline);
    const auto votes = [&](const NodeStatus& status) {
        return !status.members.joint() && std::ranges::binary_search(status.members.voters, id);
    };
    if (!running_->await(deadline, votes)) {
        stop();
        throw std::runtime_error(fmt::format(
            "node {} was let in, but did not catch up in time; remove it or join again", id));
    }
}

Mailbox Member::mailbox() const {
    ASSERT(running_ != nullptr);
    return Mailbox(std::shared_ptr<Node>(running_, &running_->node()),
                   parts_.room,
                   [running = running_] { return running->transport().reachable(); });
}

std::string Member::address() const {
    ASSERT(running_ != nullptr);
    return running_->transport().address();
}

}  // namespace squall::raft::api
