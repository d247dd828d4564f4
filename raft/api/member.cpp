#include "raft/api/member.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <ranges>
#include <stdexcept>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "raft/api/contacts.hpp"
#include "raft/api/incarnation.hpp"
#include "raft/api/mailbox_link.hpp"
#include "raft/api/member_directory.hpp"
#include "raft/membership.hpp"

namespace squall::raft::api {

using Clock = std::chrono::steady_clock;

namespace {

/// Under load, a node that is slower than the cluster receives data for ever.
constexpr int max_join_timeouts = 100;
/// Election timeouts for the withdrawal after a failed join.
constexpr int withdrawal_timeouts = 10;

}  // namespace

class Member::Impl {
  public:
    using Started = std::shared_ptr<Incarnation>;

    explicit Impl(MemberParts parts) : parts_(std::move(parts)), mailbox_(new_mailbox()) {}

    void lead(NodeId id);
    void join(NodeId id, const LeaderInfo& leader);
    void resume(NodeId id);
    /// Returns the latest incarnation, if there is one.
    Started stop();

    [[nodiscard]] DirectoryHolds holds() const;

    [[nodiscard]] Mailbox mailbox() const {
        const std::scoped_lock lock(mutex_);
        return mailbox_;
    }

    [[nodiscard]] Started running() const {
        const std::scoped_lock lock(mutex_);
        return running_ ? latest_ : nullptr;
    }

  private:
    [[nodiscard]] Mailbox new_mailbox() const {
        return {parts_.room, std::make_shared<MailboxLink>(parts_.request_timeout, parts_.logger)};
    }

    /// Calls `check`, stops the previous incarnation, and serves with the result of `make`.
    void start(NodeId id, const std::function<void()>& check, const std::function<Started()>& make);
    void claim_start();
    void stop_previous();
    void fail_start(const std::string& reason);

    [[nodiscard]] Started found(NodeId id) const;
    [[nodiscard]] Started enter(NodeId id, Contacts& contacts) const;
    [[nodiscard]] Started recover(NodeId id) const;
    [[nodiscard]] bool is_own_cluster(const Membership& own,
                                      const LeaderInfo& leader,
                                      Contacts& contacts) const;
    AdmissionReply insist(Contacts& contacts,
                          const AdmissionRequest& request,
                          Clock::time_point deadline) const;
    void catch_up(Incarnation& incarnation, NodeId id) const;
    [[nodiscard]] bool withdraw(Contacts& contacts, const AdmissionRequest& request) const;

    void throw_if_cancelled() const;
    /// Returns the status of a starting node. Throws if the start cannot succeed any more.
    [[nodiscard]] NodeStatus checked_status(const Incarnation& incarnation) const;
    /// Returns the membership, if this member is running and belongs to it.
    [[nodiscard]] std::optional<Membership> own_cluster() const;

    const MemberParts parts_;
    mutable std::mutex mutex_;  ///< Never held while waiting or during a callback.
    Mailbox mailbox_;           ///< Of `latest_` while that runs, or else of the next incarnation.
    Started latest_;
    bool running_ = false;
    bool starting_ = false;
    std::atomic<bool> cancelled_ = false;
};

// ---- common to all starts

void Member::Impl::claim_start() {
    const std::scoped_lock lock(mutex_);
    if (latest_ != nullptr && latest_->on_node_thread()) {
        throw std::logic_error("a callback cannot start its own member; use another thread");
    }
    if (std::exchange(starting_, true)) {
        throw std::logic_error("the member is starting already; wait for that call to return");
    }
    cancelled_ = false;
}

void Member::Impl::stop_previous() {
    Started previous;
    {
        const std::scoped_lock lock(mutex_);
        if (std::exchange(running_, false)) {
            mailbox_ = new_mailbox();
        }
        if (!cancelled_) {
            mailbox_.link_->reopen();
        }
        previous = latest_;
    }
    if (previous != nullptr) {
        previous->end();
    }
}

void Member::Impl::fail_start(const std::string& reason) {
    const std::string message = "the member did not start: " + reason;
    report(parts_.logger, LogLevel::warning, message);
    std::unique_lock lock(mutex_);
    starting_ = false;
    if (!running_) {
        const std::function<void()> fail_requests = mailbox_.link_->close(message);
        lock.unlock();
        fail_requests();
    }
}

void Member::Impl::start(NodeId id,
                         const std::function<void()>& check,
                         const std::function<Started()>& make) {
    claim_start();
    Started started;
    Started previous;
    std::shared_ptr<MailboxLink> link;
    try {
        if (id == no_node || id == joining_mark) {
            throw std::invalid_argument(
                fmt::format("the id {} is reserved; use 1 to {}", id, joining_mark - 1));
        }
        if (!parts_.make_state_machine) {
            throw std::invalid_argument("set MemberParts::make_state_machine");
        }
        check();
        stop_previous();
        started = make();
        started->serve();
        const std::scoped_lock lock(mutex_);
        throw_if_cancelled();
        previous = std::exchange(latest_, started);
        running_ = true;
        starting_ = false;
        link = mailbox_.link_;
    } catch (const std::exception& error) {
        started = nullptr;
        fail_start(error.what());
        throw;
    } catch (...) {
        fail_start("an unknown exception");
        throw;
    }
    report(parts_.logger,
           LogLevel::info,
           fmt::format("node {} serves as a member at {}", id, started->tcp().address()));
    link->attach({std::shared_ptr<Node>(started, &started->node()),
                  [started] { return started->tcp().reachable(); }});
}

Member::Impl::Started Member::Impl::stop() {
    std::unique_lock lock(mutex_);
    cancelled_ = true;
    if (std::exchange(running_, false)) {
        mailbox_ = new_mailbox();
    }
    const std::function<void()> fail_requests = mailbox_.link_->close("the member has stopped");
    Started latest = latest_;
    lock.unlock();
    fail_requests();
    if (latest != nullptr) {
        latest->end();
    }
    return latest;
}

void Member::Impl::throw_if_cancelled() const {
    if (cancelled_) {
        throw std::runtime_error("the member was stopped while it was starting");
    }
}

NodeStatus Member::Impl::checked_status(const Incarnation& incarnation) const {
    throw_if_cancelled();
    NodeStatus status = incarnation.node().status();
    if (!status.failure.empty()) {
        throw std::runtime_error("the node failed while it was starting: " + status.failure);
    }
    return status;
}

std::optional<Membership> Member::Impl::own_cluster() const {
    const Started now = running();
    if (now == nullptr) {
        return std::nullopt;
    }
    const NodeStatus status = now->node().status();
    const bool belongs = !status.stopped && !shows_removal(status, status.core.id);
    return belongs ? std::optional(status.members) : std::nullopt;
}

DirectoryHolds Member::Impl::holds() const {
    const DirectoryHolds marked = inspect_directory(parts_.directory);
    // `leave` may return before the node's thread has marked the directory.
    if (const Started now = running(); now != nullptr && marked == DirectoryHolds::member) {
        const NodeStatus status = now->node().status();
        return shows_removal(status, status.core.id) ? DirectoryHolds::former_member : marked;
    }
    return marked;
}

// ---- lead

void Member::Impl::lead(NodeId id) {
    const auto check = [this] {
        const DirectoryHolds held = holds();
        if (held == DirectoryHolds::member) {
            throw_holds_member(parts_.directory);
        }
        if (held == DirectoryHolds::former_member) {
            throw std::runtime_error(fmt::format(
                "'{}' holds a former member of a cluster; join it, or name an empty directory",
                parts_.directory));
        }
        if (own_cluster()) {
            throw std::logic_error(
                "the member belongs to a cluster; call stop first to discard its data");
        }
    };
    start(id, check, [&] { return found(id); });
}

Member::Impl::Started Member::Impl::found(NodeId id) const {
    const auto deadline = deadline_after(parts_.patience);
    auto founder = std::make_shared<Incarnation>(parts_, id, std::map<NodeId, std::string>{});
    founder->begin(Incarnation::Start::lead);
    // Joiners learn the founder's address from the membership, and a restart learns its voters.
    const MemberChange change{id, MemberChange::To::voter, founder->tcp().address()};
    std::future<replica::Reply> pending;
    while (Clock::now() < deadline) {
        if (checked_status(*founder).core.role == Role::leader && !pending.valid()) {
            pending = founder->node().change_members({change});
        }
        if (pending.valid() && pending.wait_for(admission_pause) == std::future_status::ready &&
            pending.get().status == replica::ReplyStatus::ok) {
            return founder;
        }
        founder->await_change(admission_pause);
    }
    throw std::runtime_error("the node did not become the leader of its cluster in time");
}

// ---- join

void Member::Impl::join(NodeId id, const LeaderInfo& leader) {
    std::optional<Contacts> contacts;
    const auto check = [&] {
        contacts.emplace(leader.address, parts_.cluster, parts_.network.tls);
        if (holds() == DirectoryHolds::member) {
            throw_holds_member(parts_.directory);
        }
        const std::optional<Membership> own = own_cluster();
        if (own && own->voters.size() <= 2 && is_own_cluster(*own, leader, *contacts)) {
            throw std::logic_error(
                "the cluster has no majority without this member; leave before joining again");
        }
    };
    start(id, check, [&] { return enter(id, *contacts); });
}

/// One address has several spellings, so only a response proves that the cluster is another one.
bool Member::Impl::is_own_cluster(const Membership& own,
                                  const LeaderInfo& leader,
                                  Contacts& contacts) const {
    const auto has = [&own](const std::string& address) {
        return std::ranges::count(own.addresses | std::views::values, address) > 0;
    };
    if (has(leader.address)) {
        return true;
    }
    const AdmissionReply reply =
        insist(contacts, {AdmissionKind::leader}, deadline_after(parts_.patience));
    return std::ranges::any_of(reply.addresses | std::views::values, has);
}

AdmissionReply Member::Impl::insist(Contacts& contacts,
                                    const AdmissionRequest& request,
                                    Clock::time_point deadline) const {
    while (true) {
        throw_if_cancelled();
        AdmissionReply reply = contacts.send(request, deadline);
        if (reply.verdict == AdmissionVerdict::done) {
            return reply;
        }
        // The next request would have no time, and its error would hide this one.
        if (reply.verdict == AdmissionVerdict::refused ||
            Clock::now() + 2 * admission_pause >= deadline) {
            throw std::runtime_error(
                fmt::format("node {} was not let in: {}", request.id, reply.message));
        }
        std::this_thread::sleep_for(admission_pause);
    }
}

Member::Impl::Started Member::Impl::enter(NodeId id, Contacts& contacts) const {
    const auto deadline = deadline_after(parts_.patience);
    // The node has to respond to any leader before it knows the membership.
    std::map<NodeId, std::string> peers =
        insist(contacts, {AdmissionKind::leader, id}, deadline).addresses;
    peers.erase(id);
    auto joiner = std::make_shared<Incarnation>(parts_, id, peers);
    // Until this is done, another process may have the id and must not be disturbed.
    const AdmissionRequest forget{AdmissionKind::forget, id, joiner->tcp().address()};
    insist(contacts, forget, deadline);
    joiner->begin(Incarnation::Start::join);
    try {
        insist(contacts, {AdmissionKind::admit, id, forget.address}, deadline);
        catch_up(*joiner, id);
    } catch (const std::runtime_error& error) {
        // The node may be a voter by now, so it keeps running until the cluster has removed it.
        const bool withdrawn = withdraw(contacts, forget);
        joiner->end(withdrawn);
        throw std::runtime_error(
            fmt::format("{}; {}",
                        error.what(),
                        withdrawn ? "it has withdrawn and may join again"
                                  : "it may still be a member: start it again, or remove it"));
    }
    return joiner;
}

void Member::Impl::catch_up(Incarnation& incarnation, NodeId id) const {
    const auto begun = Clock::now();
    auto deadline = deadline_after(parts_.patience);
    Incarnation::Position reached;
    while (true) {
        const NodeStatus status = checked_status(incarnation);
        if (incarnation.votes(status)) {
            return;
        }
        if (status.core.refusals.unusable_snapshots != 0) {
            throw std::runtime_error(
                fmt::format("the state machine of node {} cannot restore the snapshot", id));
        }
        const Incarnation::Position position = incarnation.position(status);
        if (std::exchange(reached, position) != position || incarnation.installs_snapshot(status)) {
            deadline = deadline_after(parts_.patience);
        }
        const auto now = Clock::now();
        if (now >= deadline || std::chrono::floor<std::chrono::milliseconds>(
                                   (now - begun) / max_join_timeouts) >= parts_.patience) {
            throw std::runtime_error(
                fmt::format("node {} was let in, but did not catch up in time", id));
        }
        incarnation.await_change(admission_pause);
    }
}

bool Member::Impl::withdraw(Contacts& contacts, const AdmissionRequest& request) const {
    const auto deadline =
        Clock::now() + withdrawal_timeouts * parts_.config.core.election_timeout_max;
    while (Clock::now() < deadline) {
        const AdmissionVerdict verdict = contacts.send(request, deadline).verdict;
        if (verdict != AdmissionVerdict::later) {
            return verdict == AdmissionVerdict::done;
        }
        std::this_thread::sleep_for(admission_pause);
    }
    return false;
}

// ---- resume

void Member::Impl::resume(NodeId id) {
    // A former member may resume: the others can need its vote until its removal is committed.
    const auto check = [&] {
        if (holds() == DirectoryHolds::nothing) {
            throw std::runtime_error(fmt::format(
                "'{}' holds no member to resume; lead or join instead", parts_.directory));
        }
        if (const Started now = running(); now != nullptr && now->node().status().core.id != id) {
            throw std::runtime_error(fmt::format(
                "'{}' does not hold node {}; resume with its own id", parts_.directory, id));
        }
    };
    start(id, check, [&] { return recover(id); });
}

Member::Impl::Started Member::Impl::recover(NodeId id) const {
    auto resumed = std::make_shared<Incarnation>(parts_, id, std::map<NodeId, std::string>{});
    resumed->begin(Incarnation::Start::resume);
    // Version 0.1.0 left no marker after a failed start. The first entry is never a command.
    if (const NodeStatus status = resumed->node().status();
        status.members.voters.empty() && status.core.last <= 1) {
        resumed->end(true);
        throw std::runtime_error(
            fmt::format("'{}' holds only a failed start; lead or join instead", parts_.directory));
    }
    return resumed;
}

Member::Member(MemberParts parts) : impl_(std::make_shared<Impl>(std::move(parts))) {}

Member::~Member() {
    Impl::Started latest = impl_->stop();
    if (latest != nullptr && latest->on_node_thread()) {
        // A callback is destroying its member, and a thread cannot wait for its own end.
        std::thread([latest = std::move(latest), impl = std::move(impl_)] {
            latest->end();
        }).detach();
    }
}

void Member::lead(NodeId id) {
    const std::shared_ptr<Impl> impl = impl_;
    impl->lead(id);
}

void Member::join(NodeId id, const LeaderInfo& leader) {
    const std::shared_ptr<Impl> impl = impl_;
    impl->join(id, leader);
}

void Member::resume(NodeId id) {
    const std::shared_ptr<Impl> impl = impl_;
    impl->resume(id);
}

void Member::stop() {
    const std::shared_ptr<Impl> impl = impl_;
    impl->stop();
}

bool Member::can_resume() const {
    return impl_->holds() == DirectoryHolds::member;
}

Mailbox Member::mailbox() const {
    return impl_->mailbox();
}

std::string Member::address() const {
    const Impl::Started running = impl_->running();
    if (running == nullptr) {
        throw std::logic_error("the member has no address; call lead, join or resume first");
    }
    return running->tcp().address();
}

}  // namespace squall::raft::api
