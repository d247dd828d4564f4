#include "raft/api/mailbox_link.hpp"

#include <exception>
#include <utility>

#include <pthread.h>

#include "raft/membership.hpp"

namespace squall::raft::api {

namespace {

void pass_to_node(Node& node, MailboxLink::Request request) {
    if (request.query) {
        node.query(std::move(request.bytes), std::move(request.done));
    } else {
        node.submit(std::move(request.bytes), std::move(request.done));
    }
}

[[nodiscard]] bool runs_outside(const NodeStatus& status) {
    return !status.stopped && shows_removal(status, status.core.id);
}

void await_timer(std::thread& timer) {
    if (timer.get_id() == std::this_thread::get_id()) {
        timer.detach();  // The caller is a callback; the thread ends when that returns.
    } else if (timer.joinable()) {
        timer.join();
    }
}

}  // namespace

bool shows_removal(const NodeStatus& status, NodeId id) {
    return !status.members.voters.empty() &&
           !std::ranges::binary_search(receivers(status.members), id) &&
           (id != status.core.id || (status.core.role != Role::leader && !status.removal_pending));
}

MailboxLink::MailboxLink(std::chrono::milliseconds timeout, Logger logger)
    : timeout_(timeout), logger_(std::move(logger)) {}

void MailboxLink::pass(Request request) {
    std::unique_lock lock(mutex_);
    if (const std::shared_ptr<Node> node = target_.node) {
        lock.unlock();
        if (departed_ && runs_outside(node->status())) {
            request.done(refusal(replica::ReplyStatus::not_leader, "this member has left"));
        } else {
            pass_to_node(*node, std::move(request));
        }
    } else if (!refusal_.empty()) {
        const replica::Reply reply = refusal(replica::ReplyStatus::overloaded, refusal_);
        lock.unlock();
        request.done(reply);
    } else {
        if (!timer_.joinable() && !attaching_) {
            timer_ = std::thread([self = shared_from_this()] { self->expire_requests(); });
        }
        queue_.push_back({std::move(request), deadline_after(timeout_)});
        changed_.notify_all();
    }
}

void MailboxLink::attach(Target target) {
    std::unique_lock lock(mutex_);
    attaching_ = true;
    std::thread timer = std::move(timer_);
    changed_.notify_all();
    lock.unlock();
    await_timer(timer);
    lock.lock();
    // Requests that arrive meanwhile join the queue, so that none overtakes an earlier one.
    while (!queue_.empty()) {
        std::deque<Queued> batch = std::exchange(queue_, {});
        lock.unlock();
        for (; !batch.empty(); batch.pop_front()) {
            guarded([&] { pass_to_node(*target.node, std::move(batch.front().request)); });
        }
        lock.lock();
    }
    target_ = std::move(target);
}

std::function<void()> MailboxLink::close(const std::string& reason) {
    const std::scoped_lock lock(mutex_);
    refusal_ = reason;
    changed_.notify_all();
    return [self = shared_from_this(),
            reason,
            timer = std::make_shared<std::thread>(std::move(timer_)),
            refused = std::exchange(queue_, {})]() mutable {
        await_timer(*timer);
        for (Queued& queued : refused) {
            self->fail(std::move(queued.request), reason);
        }
    };
}

void MailboxLink::reopen() {
    const std::scoped_lock lock(mutex_);
    refusal_.clear();
}

MailboxLink::Target MailboxLink::target() const {
    const std::scoped_lock lock(mutex_);
    return target_;
}

void MailboxLink::expire_requests() {
    ::pthread_setname_np(::pthread_self(), "raft-mailbox");
    std::unique_lock lock(mutex_);
    while (timer_.get_id() == std::this_thread::get_id()) {
        if (queue_.empty()) {
            changed_.wait(lock);
        } else if (const auto deadline = queue_.front().deadline;
                   std::chrono::steady_clock::now() < deadline) {
            changed_.wait_until(lock, deadline);
        } else {
            Request request = std::move(queue_.front().request);
            queue_.pop_front();
            lock.unlock();
            fail(std::move(request), "the member did not start in time; call lead, join or resume");
            lock.lock();
        }
    }
}

void MailboxLink::fail(Request request, const std::string& reason) const {
    guarded([&] { request.done(refusal(replica::ReplyStatus::overloaded, reason)); });
}

/// There is no node that an exception could stop, and the other requests still have to complete.
void MailboxLink::guarded(const std::function<void()>& call) const {
    try {
        call();
    } catch (const std::exception& error) {
        report(logger_, LogLevel::warning, std::string("a callback threw: ") + error.what());
    } catch (...) {
        report(logger_, LogLevel::warning, "a callback threw");
    }
}

}  // namespace squall::raft::api
