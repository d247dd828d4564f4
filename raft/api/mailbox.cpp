#include "raft/api/mailbox.hpp"

#include <algorithm>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>

#include "raft/api/mailbox_link.hpp"
#include "raft/membership.hpp"

namespace squall::raft::api {

using replica::Reply;
using replica::ReplyStatus;

namespace {

/// Between two requests for a removal.
constexpr auto removal_pause = std::chrono::milliseconds(20);

/// The local membership may be outdated, so it proves a removal only after the leader has confirmed
/// a request. The exception is the node itself: the leader stops sending to a removed node.
[[nodiscard]] Reply remove_through(Node& node,
                                   NodeId id,
                                   std::chrono::steady_clock::time_point deadline) {
    std::future<Reply> pending;
    bool requested = false;
    bool believed = false;
    do {
        if (!pending.valid()) {
            pending = node.change_members({{id, MemberChange::To::nobody}});
        }
        const bool responded = pending.wait_for(removal_pause) == std::future_status::ready;
        Reply reply = responded ? pending.get() : refusal(ReplyStatus::unknown, "");
        const NodeStatus status = node.status();
        const bool own = id == status.core.id;
        const bool removed = shows_removal(status, id);
        believed = believed || reply.status == ReplyStatus::ok || (own && responded) ||
                   std::ranges::binary_search(receivers(status.members), id);
        requested =
            requested || reply.status == ReplyStatus::ok || reply.status == ReplyStatus::unknown;
        if (removed && believed) {
            return {};
        }
        if (status.stopped) {
            return refusal(requested ? ReplyStatus::unknown : ReplyStatus::overloaded,
                           "the member has stopped");
        }
        if (reply.status == ReplyStatus::malformed) {
            if (status.members.voters == std::vector{id}) {
                reply.message = "this member is the only voter and has to stay";
            }
            return reply;
        }
        if (!requested && !own && shows_removal(status, status.core.id)) {
            return refusal(ReplyStatus::not_leader, "this member was removed; use another one");
        }
        if (responded) {
            std::this_thread::sleep_for(removal_pause);
        }
    } while (std::chrono::steady_clock::now() < deadline);
    return refusal(ReplyStatus::unknown, "the removal timed out; it may still happen");
}

}  // namespace

/// What waits, of all copies of a mailbox. Requests hold this and not the node, which must not end
/// on its own thread.
class Mailbox::Room {
  public:
    explicit Room(std::size_t limit) : limit_(limit) {}

    /// One request always fits.
    [[nodiscard]] bool enter(std::size_t bytes) {
        const std::scoped_lock lock(mutex_);
        if (requests_ != 0 && bytes_ + bytes > limit_) {
            return false;
        }
        bytes_ += bytes;
        ++requests_;
        return true;
    }

    void leave(std::size_t bytes) {
        const std::scoped_lock lock(mutex_);
        bytes_ -= bytes;
        --requests_;
    }

    [[nodiscard]] std::size_t requests() const {
        const std::scoped_lock lock(mutex_);
        return requests_;
    }

  private:
    std::size_t limit_;
    mutable std::mutex mutex_;
    std::size_t bytes_ = 0;
    std::size_t requests_ = 0;
};

Mailbox::Mailbox(std::size_t room, std::shared_ptr<MailboxLink> link)
    : link_(std::move(link)), room_(std::make_shared<Room>(room)) {}

Mailbox::Mailbox(std::shared_ptr<Node> node,
                 std::size_t room,
                 std::function<std::set<NodeId>()> reachable)
    : Mailbox(room, std::make_shared<MailboxLink>()) {
    if (node == nullptr) {
        throw std::invalid_argument("a Mailbox needs a node; pass one, or use Member::mailbox");
    }
    link_->attach({std::move(node), std::move(reachable)});
}

void Mailbox::request(bool query, std::string bytes, Done done) const {
    if (!done) {
        done = [](const Reply&) {};
    }
    const std::size_t size = bytes.size() + sizeof(Done);
    if (!room_->enter(size)) {
        done(refusal(ReplyStatus::overloaded, "busy: too much waits for an answer"));
        return;
    }
    Done released = [room = room_, size, done = std::move(done)](const Reply& reply) {
        room->leave(size);
        done(reply);
    };
    link_->pass({query, std::move(bytes), std::move(released)});
}

void Mailbox::send(std::string command, Done done) const {
    request(false, std::move(command), std::move(done));
}

std::future<Reply> Mailbox::send(std::string command) const {
    return future_of([&](Done done) { send(std::move(command), std::move(done)); });
}

void Mailbox::query(std::string question, Done done) const {
    request(true, std::move(question), std::move(done));
}

std::future<Reply> Mailbox::query(std::string question) const {
    return future_of([&](Done done) { query(std::move(question), std::move(done)); });
}

Reply Mailbox::leave(std::chrono::milliseconds patience) const {
    const NodeId id = status().id;
    return id == no_node ? refusal(ReplyStatus::overloaded, "the member has not started")
                         : remove(id, patience);
}

Reply Mailbox::remove(NodeId id, std::chrono::milliseconds timeout) const {
    if (id == no_node) {
        throw std::invalid_argument("0 is not a node id; take one from Mailbox::status");
    }
    const std::shared_ptr<Node> node = link_->target().node;
    if (node == nullptr) {
        return refusal(ReplyStatus::overloaded, "the member has not started");
    }
    Reply reply = remove_through(*node, id, deadline_after(timeout));
    if (reply.status == ReplyStatus::ok && id == node->status().core.id) {
        link_->note_departure();
    }
    return reply;
}

MailboxStatus Mailbox::status() const {
    const MailboxLink::Target target = link_->target();
    const NodeStatus now = target.node ? target.node->status() : NodeStatus{};
    const std::set<NodeId> reachable = target.reachable ? target.reachable() : std::set<NodeId>{};
    MailboxStatus status{
        now.core.id, now.core.leader, now.core.role, {}, room_->requests(), now.failure};
    for (const NodeId id : receivers(now.members)) {
        const auto address = now.members.addresses.find(id);
        status.members.push_back({id,
                                  address == now.members.addresses.end() ? "" : address->second,
                                  std::ranges::binary_search(now.members.voters, id),
                                  id == now.core.id || reachable.contains(id)});
    }
    return status;
}

}  // namespace squall::raft::api
