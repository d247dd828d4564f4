#include "raft/api/node.hpp"

#include <algorithm>
#include <deque>
#include <iterator>
#include <map>
#include <mutex>
#include <optional>
#include <tuple>
#include <utility>

#include "raft/api/batch.hpp"
#include "raft/api/drawn.hpp"
#include "raft/api/monotonic_clock.hpp"
#include "raft/api/payload_bytes.hpp"
#include "raft/replica/applied_state.hpp"
#include "raft/replica/command.hpp"
#include "raft/runtime/raft_loop.hpp"

namespace squall::raft::api {

using replica::Reply;
using replica::ReplyStatus;

namespace {

/// Of the node's own submissions.
constexpr replica::RequestToken submission = 0;

[[nodiscard]] replica::ReplicaConfig completed(replica::ReplicaConfig config,
                                               DiskId disk,
                                               bool traces) {
    config.core.seed = config.core.seed == 0 ? drawn() : config.core.seed;
    config.core.disk = disk;
    // Every member runs this program or a later one, so nothing has to wait for them to say so.
    config.core.begins_at = newest_level;
    config.core.traces = traces;
    config.snapshots_aside = true;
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
    void query(replica::Question question, Done done);

    /// `make` gets the token under which the request will be answered. `bytes`: of the request.
    void ask(std::size_t bytes,
             Done done,
             const std::function<replica::Input(replica::RequestToken)>& make);

    [[nodiscard]] NodeStatus status() const;
    void stop();

  private:
    struct Submitted {
        std::string command;
        Done done;
    };

    struct Asked {
        Done done;
        /// Asked again while no leader is known, as everything that is submitted.
        std::optional<replica::Question> question{};
    };

    struct Retry {
        Time at{};
        replica::RequestToken token = 0;
    };

    /// Requests that wait for the node's thread.
    struct Requests {
        std::vector<replica::Input> inputs;
        std::vector<Submitted> submitted;
    };

    [[nodiscard]] Time next_deadline() const;
    [[nodiscard]] replica::Output step(Time now, std::vector<replica::Input> inputs);
    void take_requests(std::vector<replica::Input>& inputs);
    void deliver(const replica::Output& output);
    void answer(const replica::ClientReply& reply);
    void ask_again(Time now, std::vector<replica::Input>& inputs);
    void tell();
    void give_up(const std::string& failure);
    /// Unless the request is refused, calls `add` under the mutex and wakes the node's thread.
    void enqueue(std::size_t bytes, Done done, const std::function<void(Done)>& add);
    /// `done`, once what was reserved has been given back.
    [[nodiscard]] Done released(std::size_t bytes, Done done);

    NodeParts parts_;
    std::unique_ptr<runtime::TraceWriter> trace_;  ///< Null: no trace.
    replica::Replica replica_;
    Submissions submissions_{drawn()};
    std::deque<Retry> retries_;  ///< In the order of their times.
    LogId told_applied_;
    runtime::Inbox inbox_;

    mutable std::mutex mutex_;
    Requests requests_;
    std::size_t unanswered_bytes_ = 0;  ///< Of requests, wherever they wait.
    std::map<replica::RequestToken, Asked> asked_;
    replica::RequestToken tokens_ = submission;
    NodeStatus status_;
    bool stopping_ = false;
    std::optional<runtime::RaftLoop> loop_;  ///< Last: uses all of the above.
};

Node::Impl::Impl(NodeParts parts)
    : parts_(std::move(parts)),
      trace_(parts_.config.core.traces
                 ? runtime::TraceWriter::from_environment(parts_.config.core.id)
                 : nullptr),
      replica_(
          completed(parts_.config, parts_.log.disk(), trace_ != nullptr),
          [make = parts_.make_state_machine] { return std::make_unique<BatchMachine>(make()); },
          parts_.log.recover(),
          monotonic_now()) {
    parts_.transport.start([this](Envelope message) {
        const std::size_t bytes = payload_bytes(message.message);
        // A message that finds no room is lost, as on any network.
        static_cast<void>(inbox_.push_peer(std::move(message), bytes));
    });
    loop_.emplace(
        runtime::RaftLoop::Parts{.inbox = inbox_,
                                 .trace = trace_.get(),
                                 .step = std::bind_front(&Impl::step, this),
                                 .next_deadline = std::bind_front(&Impl::next_deadline, this),
                                 .deliver = std::bind_front(&Impl::deliver, this),
                                 .stopped = std::bind_front(&Impl::give_up, this),
                                 .write = std::bind_front(&LogStore::write, &parts_.log)});
}

void Node::Impl::stop() {
    parts_.transport.stop();
    loop_->stop();
}

// ---- on any thread

void Node::Impl::enqueue(std::size_t bytes, Done done, const std::function<void(Done)>& add) {
    std::unique_lock lock(mutex_);
    const bool stopped = stopping_;
    if (stopped || (unanswered_bytes_ != 0 && unanswered_bytes_ + bytes > limits::inbox_bytes)) {
        lock.unlock();
        done(refusal(ReplyStatus::overloaded, stopped ? "the node has stopped" : "too much waits"));
        return;
    }
    unanswered_bytes_ += bytes;
    add(released(bytes, std::move(done)));
    inbox_.wake();
}

Done Node::Impl::released(std::size_t bytes, Done done) {
    return [this, bytes, done = std::move(done)](const Reply& reply) {
        {
            const std::scoped_lock lock(mutex_);
            unanswered_bytes_ -= bytes;
        }
        done(reply);
    };
}

void Node::Impl::submit(std::string command, Done done) {
    enqueue(command.size() + sizeof(Submitted), std::move(done), [&](Done accepted) {
        requests_.submitted.push_back({std::move(command), std::move(accepted)});
    });
}

void Node::Impl::ask(std::size_t bytes,
                     Done done,
                     const std::function<replica::Input(replica::RequestToken)>& make) {
    enqueue(bytes + sizeof(replica::Input), std::move(done), [&](Done accepted) {
        const replica::RequestToken token = ++tokens_;
        asked_.emplace(token, Asked{std::move(accepted)});
        requests_.inputs.push_back(make(token));
    });
}

void Node::Impl::query(replica::Question question, Done done) {
    const std::size_t bytes = question.text.size();
    ask(bytes, std::move(done), [&](replica::RequestToken token) {
        if (question.freshness == replica::Freshness::current_anywhere) {
            asked_.at(token).question = question;
        }
        return replica::ClientInput{token, std::move(question)};
    });
}

NodeStatus Node::Impl::status() const {
    const std::scoped_lock lock(mutex_);
    return status_;
}

// ---- on the node's thread

Time Node::Impl::next_deadline() const {
    const Time retry = retries_.empty() ? Time::max() : retries_.front().at;
    return std::min({replica_.next_deadline(), submissions_.next_deadline(), retry});
}

replica::Output Node::Impl::step(Time now, std::vector<replica::Input> inputs) {
    take_requests(inputs);
    ask_again(now, inputs);
    if (std::optional<std::string> entry = submissions_.next(now)) {
        inputs.emplace_back(
            replica::ClientInput{submission, replica::Proposal{std::move(*entry), true}});
    }
    return replica_.step(now, std::move(inputs));
}

void Node::Impl::take_requests(std::vector<replica::Input>& inputs) {
    Requests requests;
    {
        const std::scoped_lock lock(mutex_);
        requests = std::exchange(requests_, {});
    }
    std::ranges::move(requests.inputs, std::back_inserter(inputs));
    for (Submitted& submitted : requests.submitted) {
        submissions_.add(std::move(submitted.command), std::move(submitted.done));
    }
}

void Node::Impl::deliver(const replica::Output& output) {
    for (const Envelope& message : output.messages) {
        parts_.transport.send(message);
    }
    tell();
    for (const replica::ClientReply& reply : output.replies) {
        answer(reply);
    }
}

void Node::Impl::answer(const replica::ClientReply& reply) {
    if (reply.token == submission) {
        submissions_.settle(monotonic_now(), reply.reply);
        return;
    }
    Done done;
    {
        const std::scoped_lock lock(mutex_);
        const auto asked = asked_.find(reply.token);
        if (asked->second.question && reply.reply.status == ReplyStatus::not_leader) {
            retries_.push_back({monotonic_now() + Submissions::retry_after, reply.token});
            return;
        }
        done = std::move(asked->second.done);
        asked_.erase(asked);
    }
    done(reply.reply);
}

void Node::Impl::ask_again(Time now, std::vector<replica::Input>& inputs) {
    const std::scoped_lock lock(mutex_);
    for (; !retries_.empty() && retries_.front().at <= now; retries_.pop_front()) {
        const replica::RequestToken token = retries_.front().token;
        if (const auto& question = asked_.at(token).question) {
            inputs.emplace_back(replica::ClientInput{token, *question});
        }
    }
}

void Node::Impl::tell() {
    const auto essence = [](const NodeStatus& status) {
        return std::tuple(status.core.role, status.core.term, status.core.leader, status.settled);
    };
    NodeStatus status{replica_.status(), replica_.members(), replica_.members_settled(), {}, {}};
    for (const Progress& peer : replica_.progress()) {
        status.replicated.emplace(peer.id, peer.match);
    }
    bool changed = false;
    {
        const std::scoped_lock lock(mutex_);
        changed = status_.core.id == no_node || essence(status) != essence(status_) ||
                  status.members != status_.members;
        status_ = status;
    }
    if (const LogId applied = replica_.applied_entry();
        parts_.on_applied && applied != told_applied_) {
        told_applied_ = applied;
        parts_.on_applied(dynamic_cast<const BatchMachine&>(replica_.state_machine()).inner(),
                          applied.index);
    }
    if (changed) {
        parts_.transport.know(status.members);
        if (parts_.on_status) {
            parts_.on_status(status);
        }
    }
}

void Node::Impl::give_up(const std::string& failure) {
    trace_.reset();  // The next incarnation may start while this object still exists.
    std::map<replica::RequestToken, Asked> asked;
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
        status_.failure = failure;
        asked = std::exchange(asked_, {});
    }
    std::vector<replica::Input> dropped;  // Their callers are in `asked`.
    take_requests(dropped);
    submissions_.give_up();
    for (const auto& [token, one] : asked) {
        one.done(refusal(ReplyStatus::unknown, "the node has stopped"));
    }
    if (!failure.empty() && parts_.on_status) {
        parts_.on_status(status());
    }
}

Node::Node(NodeParts parts) : impl_(std::make_unique<Impl>(std::move(parts))) {}

Node::~Node() = default;

void Node::submit(std::string command, Done done) {
    impl_->submit(std::move(command), std::move(done));
}

std::future<Reply> Node::submit(std::string command) {
    return future_of([&](Done done) { submit(std::move(command), std::move(done)); });
}

void Node::propose(std::string command, Done done) {
    std::string entry = replica::encode_command({}, encode_batch({&command, 1}));
    const std::size_t bytes = entry.size();
    impl_->ask(
        bytes,
        [done = std::move(done)](const Reply& reply) { done(replies_of(reply, 1).front()); },
        [&entry](replica::RequestToken token) {
            return replica::ClientInput{token, replica::Proposal{std::move(entry)}};
        });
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
    impl_->ask(sizeof(MemberChange), std::move(done), [&](replica::RequestToken token) {
        return replica::MembersInput{token, std::move(changes)};
    });
}

std::future<Reply> Node::change_members(std::vector<MemberChange> changes) {
    return future_of([&](Done done) { change_members(std::move(changes), std::move(done)); });
}

void Node::change_settings(Settings settings, Done done) {
    impl_->ask(sizeof(Settings), std::move(done), [&](replica::RequestToken token) {
        return replica::MembersInput{token, {}, std::move(settings)};
    });
}

NodeStatus Node::status() const {
    return impl_->status();
}

void Node::stop() {
    impl_->stop();
}

}  // namespace squall::raft::api
