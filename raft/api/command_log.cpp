#include "raft/api/command_log.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "raft/api/drawn.hpp"
#include "raft/api/monotonic_clock.hpp"
#include "raft/api/payload_bytes.hpp"
#include "raft/runtime/raft_loop.hpp"

namespace squall::raft::api::commands {

CommandLog::CommandLog(Config config)
    : config_(std::move(config)),
      kept_(config_.keep),
      core_(start(config_.log.recover())),
      deliveries_(config_.first),
      inbox_(std::make_unique<runtime::Inbox>()) {
    deliveries_.offer(kept_);
    config_.transport.start([this](Envelope message) {
        const std::size_t bytes = payload_bytes(message.message);
        // A message that finds no room is lost, as on any network.
        static_cast<void>(inbox_->push_peer(std::move(message), bytes));
    });
    loop_ = std::make_unique<runtime::RaftLoop>(
        runtime::RaftLoop::Parts{.inbox = *inbox_,
                                 .step = std::bind_front(&CommandLog::step, this),
                                 .next_deadline = std::bind_front(&Core::next_deadline, &core_),
                                 .deliver = std::bind_front(&CommandLog::deliver, this),
                                 .stopped = std::bind_front(&CommandLog::give_up, this),
                                 .write = std::bind_front(&LogStore::write, &config_.log)});
}

CommandLog::~CommandLog() {
    stop();
}

Core CommandLog::start(Recovered recovered) {
    if (recovered.snapshot) {
        if (!kept_.decode(*recovered.snapshot->data)) {
            throw std::runtime_error(
                "the recovered snapshot holds no commands: another program wrote this log");
        }
        applied_ = recovered.snapshot->last;
        snapshot_index_ = applied_.index;
    }
    CoreConfig core = config_.core;
    core.seed = core.seed == 0 ? drawn() : core.seed;
    core.disk = config_.log.disk();
    core.begins_at = newest_level;
    core.traces = false;
    core.usable_snapshot = [keep = config_.keep](const Snapshot& snapshot) {
        return KeptMessages(keep).decode(*snapshot.data);
    };
    return {core, std::move(recovered), 0, monotonic_now()};
}

void CommandLog::stop() {
    config_.transport.stop();
    loop_->stop();
}

// ---- on any thread

std::future<AppendResponse> CommandLog::append(std::string command, Until until) {
    Append append{std::move(command), until, {}};
    std::future<AppendResponse> answer = append.answer.get_future();
    const std::scoped_lock lock(mutex_);
    if (stopping_) {
        append.answer.set_value(Error{"the node has stopped"});
    } else {
        new_appends_.push_back(std::move(append));
        inbox_->wake();
    }
    return answer;
}

std::future<CurrentResponse> CommandLog::current() {
    Question question;
    std::future<CurrentResponse> answer = question.get_future();
    const std::scoped_lock lock(mutex_);
    if (stopping_) {
        question.set_value(Error{"the node has stopped"});
    } else {
        new_questions_.push_back(std::move(question));
        inbox_->wake();
    }
    return answer;
}

Status CommandLog::status() const {
    const std::scoped_lock lock(mutex_);
    return status_;
}

// ---- on the node's thread

replica::Output CommandLog::step(Time now, std::vector<replica::Input> inputs) {
    for (replica::Input& input : inputs) {
        if (auto* peer = std::get_if<replica::PeerInput>(&input)) {
            core_.step(now, std::move(peer->envelope));
        } else if (const auto* persisted = std::get_if<replica::PersistedInput>(&input)) {
            durable_ = persisted->id;
            core_.on_persisted(now, durable_);
        }
    }
    core_.tick(now);
    take_requests();
    replica::Output output;
    do {
        carry_out(core_.take_ready(), output);
    } while (take_snapshot());
    return output;
}

void CommandLog::take_requests() {
    // A leader appends only between writes. `append_cmd` does not wait for the commit, so its
    // callers would otherwise outrun the disk and be refused.
    const bool writing = core_.standing().role == Role::leader && durable_ < last_write_;
    std::unique_lock lock(mutex_);
    std::vector<Append> appends = writing ? std::vector<Append>() : std::exchange(new_appends_, {});
    std::vector<Question> questions = std::exchange(new_questions_, {});
    lock.unlock();
    append(std::move(appends));
    for (Question& question : questions) {
        ask(std::move(question));
    }
}

void CommandLog::append(std::vector<Append> appends) {
    for (Append& append : appends) {
        LogId entry;
        const std::optional<ProposeError> error =
            core_.propose(monotonic_now(), {std::move(append.command)}, &entry);
        if (error == ProposeError::not_leader) {
            append.answer.set_value(not_leader());
        } else if (error) {
            append.answer.set_value(Error{
                "too many commands are not committed yet, or leadership is being handed over: "
                "try again later"});
        } else if (append.until == Until::appended) {
            append.answer.set_value(Appended{entry.index});
        } else {
            commits_.emplace(entry, std::move(append.answer));
        }
    }
}

void CommandLog::ask(Question question) {
    if (const std::optional<ReadId> read = core_.read_index(monotonic_now(), true)) {
        questions_.emplace(*read, std::move(question));
    } else {
        question.set_value(not_leader());
    }
}

NotLeader CommandLog::not_leader() const {
    const auto address = config_.addresses.find(core_.status().leader);
    return {address == config_.addresses.end() ? std::nullopt : std::optional(address->second)};
}

void CommandLog::carry_out(Ready ready, replica::Output& output) {
    last_write_ = ready.persist.empty() ? last_write_ : ready.persist.back().id;
    std::ranges::move(ready.persist, std::back_inserter(output.persist));
    std::ranges::move(ready.messages, std::back_inserter(output.messages));
    if (ready.restore) {
        restore(*ready.restore);
    }
    apply(ready.committed);
    // The channel has everything before anybody is told that it is committed.
    deliveries_.offer(kept_);
    settle_commits(ready.committed);
    settle_questions(ready.reads);
}

void CommandLog::restore(const Snapshot& snapshot) {
    // `usable_snapshot` has approved of it.
    static_cast<void>(kept_.decode(*snapshot.data));
    applied_ = snapshot.last;
    snapshot_index_ = applied_.index;
    while (!commits_.empty() && commits_.begin()->first <= applied_) {
        commits_.begin()->second.set_value(Error{
            "another node leads now, and this one cannot tell what became of the command", true});
        commits_.erase(commits_.begin());
    }
}

void CommandLog::apply(const std::vector<Entry>& committed) {
    for (const Entry& entry : committed) {
        if (entry.kind == EntryKind::command) {
            kept_.add(entry.index, entry.data);
            bytes_since_snapshot_ += entry.data.size();
        }
        applied_ = entry.id();
    }
}

void CommandLog::settle_commits(const std::vector<Entry>& committed) {
    for (const Entry& entry : committed) {
        // Terms never decrease along the log. So an entry of an earlier term that is not committed
        // by now never will be, whatever its index (§5.4).
        while (!commits_.empty() && commits_.begin()->first <= entry.id()) {
            if (commits_.begin()->first == entry.id()) {
                commits_.begin()->second.set_value(Appended{entry.index});
            } else {
                commits_.begin()->second.set_value(
                    Error{"another leader has dropped the command: append it again"});
            }
            commits_.erase(commits_.begin());
        }
    }
}

void CommandLog::settle_questions(const std::vector<ReadState>& reads) {
    for (const ReadState& read : reads) {
        auto question = questions_.extract(read.id);
        if (read.confirmed) {
            confirmed_.emplace(read.index, std::move(question.mapped()));
        } else {
            question.mapped().set_value(Error{"the leader has changed: ask again"});
        }
    }
    while (!confirmed_.empty() && confirmed_.begin()->first <= applied_.index) {
        confirmed_.begin()->second.set_value(kept_.last());
        confirmed_.erase(confirmed_.begin());
    }
}

bool CommandLog::take_snapshot() {
    const bool many = applied_.index >= snapshot_index_ + config_.snapshot_interval;
    const bool large =
        bytes_since_snapshot_ >= std::max(limits::snapshot_after_bytes, snapshot_bytes_);
    if (!many && !large) {
        return false;
    }
    Membership members = core_.members_at(applied_.index);
    if (members.voters.empty()) {
        return false;
    }
    auto data = std::make_shared<const std::string>(kept_.encode());
    snapshot_index_ = applied_.index;
    snapshot_bytes_ = data->size();
    bytes_since_snapshot_ = 0;
    core_.on_snapshot_taken(monotonic_now(), {applied_, std::move(members), std::move(data)}, 0);
    return true;
}

void CommandLog::deliver(const replica::Output& output) {
    for (const Envelope& message : output.messages) {
        config_.transport.send(message);
    }
    if (core_.members() != members_) {
        members_ = core_.members();
        config_.transport.know(members_);
    }
    const std::scoped_lock lock(mutex_);
    status_ = core_.status();
}

void CommandLog::give_up(const std::string& failure) {
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;  // From here on, no other thread touches the new requests.
    }
    for (Append& append : new_appends_) {
        append.answer.set_value(Error{"the node has stopped"});
    }
    for (auto& [entry, answer] : commits_) {
        answer.set_value(Error{"the node has stopped", true});
    }
    for (Question& question : new_questions_) {
        question.set_value(Error{"the node has stopped"});
    }
    for (auto& [read, question] : questions_) {
        question.set_value(Error{"the node has stopped"});
    }
    for (auto& [index, question] : confirmed_) {
        question.set_value(Error{"the node has stopped"});
    }
    deliveries_.end(failure);
}

}  // namespace squall::raft::api::commands
