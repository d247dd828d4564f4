#include "raft/api/command_log.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "raft/api/drawn.hpp"
#include "raft/api/monotonic_clock.hpp"
#include "raft/api/node_checks.hpp"
#include "raft/api/own_disks.hpp"
#include "raft/api/payload_bytes.hpp"
#include "raft/crc32c.hpp"
#include "raft/random.hpp"
#include "raft/runtime/raft_loop.hpp"

namespace squall::raft::api::commands {

namespace {

[[nodiscard]] Config with_checked_core(Config config) {
    check_core_config(config.core);
    warn_of_incomplete_store(config.logger, config.core.id, config.log);
    return config;
}

[[nodiscard]] std::string stopped_text(const std::string& failure) {
    return failure.empty() ? "the node has stopped" : "the node has stopped: " + failure;
}

}  // namespace

CommandLog::CommandLog(Config config, std::shared_ptr<void> owned)
    : owned_(std::move(owned)),
      one_address_(owned_ != nullptr),
      config_(with_checked_core(std::move(config))),
      trace_(config_.core.traces ? runtime::TraceWriter::from_environment(config_.core.id)
                                 : nullptr),
      kept_(config_.keep),
      core_(start(config_.log.recover())),
      deliveries_(config_.first),
      inbox_(std::make_unique<runtime::Inbox>()) {
    deliveries_.offer(kept_);
    publish_status();
    config_.transport.start([this](Envelope message) {
        const std::size_t bytes = payload_bytes(message.message);
        // A message that finds no room is lost, as on any network.
        static_cast<void>(inbox_->push_peer(std::move(message), bytes));
    });
    // The first step takes the mutex, so the store and the transport see `loop_` set.
    const std::scoped_lock lock(mutex_);
    loop_ = std::make_unique<runtime::RaftLoop>(runtime::RaftLoop::Parts{
        .inbox = *inbox_,
        .trace = trace_.get(),
        .step = std::bind_front(&CommandLog::step, this),
        .next_deadline = std::bind_front(&Core::next_deadline, &core_),
        .deliver = std::bind_front(&CommandLog::deliver, this),
        .stopped = std::bind_front(&CommandLog::give_up, this),
        .write = std::bind_front(&LogStore::write, &config_.log),
        .writes_inline = config_.log.threading() == LogStore::Threading::serial});
}

CommandLog::~CommandLog() {
    stop();
}

Core CommandLog::start(Recovered recovered) {
    if (recovered.snapshot) {
        if (recovered.snapshot->data == nullptr || !kept_.decode(*recovered.snapshot->data)) {
            throw std::runtime_error(
                "the recovered snapshot holds no commands: another program wrote this log");
        }
        applied_ = recovered.snapshot->last;
        snapshot_index_ = applied_.index;
        snapshot_bytes_ = recovered.snapshot->data->size();
    }
    CoreConfig core = config_.core;
    core.seed = core.seed == 0 ? drawn() : core.seed;
    take_disks(core, config_.log, config_.transport, config_.logger);
    core.begins_at = newest_level;
    core.raises_level = true;
    core.whole_envelopes = core.whole_envelopes || config_.transport.guarantees().whole_envelopes;
    core.traces = trace_ != nullptr;
    core.open_snapshot_sink = nullptr;
    core.usable_snapshot = [keep = config_.keep](const Snapshot& snapshot) {
        return KeptMessages(keep).decode(*snapshot.data);
    };
    return {core, std::move(recovered), applied_hash(), monotonic_now()};
}

void CommandLog::stop() {
    loop_->stop();
    if (!loop_->on_own_thread()) {
        // Every caller returns with the port and the directory free.
        const std::scoped_lock lock(mutex_);
        owned_.reset();
    }
}

// ---- on any thread

template <typename Response, typename Add>
std::future<Response> CommandLog::enqueue(std::promise<Response>& response,
                                          std::size_t bytes,
                                          const Add& add) {
    std::future<Response> future = response.get_future();
    const std::scoped_lock lock(mutex_);
    if (status_.stopped) {
        response.set_value(Error{stopped_text(status_.failure)});
    } else if (new_bytes_ > limits::log_queue_bytes) {
        response.set_value(Error{"too many requests wait for the disk: try again later"});
    } else {
        new_bytes_ += bytes;
        add();
        inbox_->wake();
    }
    return future;
}

std::future<AppendResponse> CommandLog::append(std::string command, Until until) {
    Append append{std::move(command), until, {}};
    return enqueue(append.answer, sizeof(Append) + append.command.size(), [&] {
        new_appends_.push_back(std::move(append));
    });
}

std::future<CurrentResponse> CommandLog::current() {
    Question question;
    return enqueue(
        question, sizeof(Question), [&] { new_questions_.push_back(std::move(question)); });
}

std::future<MembersResponse> CommandLog::change_members(std::vector<MemberChange> changes,
                                                        Time deadline) {
    MemberChanges::Request request{std::move(changes), deadline, {}};
    return enqueue(
        request.response, sizeof(request), [&] { new_changes_.push_back(std::move(request)); });
}

Membership CommandLog::members() const {
    const std::scoped_lock lock(mutex_);
    return status_.members;
}

Status CommandLog::status() const {
    const std::scoped_lock lock(mutex_);
    return status_.core;
}

std::string CommandLog::failure() const {
    const std::scoped_lock lock(mutex_);
    return status_.failure;
}

void CommandLog::require_other_thread() const {
    if (loop_->on_own_thread()) {
        throw std::logic_error(
            "the log store or the transport waits for its own node: make the call on another "
            "thread");
    }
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
    // A caller that gets a response finds the status at least as new.
    publish_status();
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
    std::vector<MemberChanges::Request> changes = std::exchange(new_changes_, {});
    new_bytes_ = new_appends_.empty() ? 0 : new_bytes_;
    lock.unlock();
    for (MemberChanges::Request& change : changes) {
        member_changes_.add(std::move(change));
    }
    member_changes_.advance(core_, monotonic_now(), [this] { return not_leader(); });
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
    const NodeId leader = core_.standing().leader;
    if (const auto& added = core_.members().addresses; one_address_ && added.contains(leader)) {
        return {added.at(leader)};
    }
    const auto address = config_.addresses.find(leader);
    return {address == config_.addresses.end() ? std::nullopt : std::optional(address->second)};
}

void CommandLog::carry_out(Ready ready, replica::Output& output) {
    last_write_ = ready.persist.empty() ? last_write_ : ready.persist.back().id;
    std::ranges::move(ready.persist, std::back_inserter(output.persist));
    std::ranges::move(ready.trace, std::back_inserter(output.trace));
    std::ranges::move(ready.messages, std::back_inserter(output.messages));
    if (ready.restore) {
        restore(*ready.restore);
        output.trace.emplace_back(SnapshotTrace{true, applied_, applied_hash()});
    }
    apply(ready.committed, output);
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
    snapshot_bytes_ = snapshot.data->size();
    bytes_since_snapshot_ = 0;
    while (!commits_.empty() && commits_.begin()->first <= applied_) {
        commits_.begin()->second.set_value(Error{
            "another node leads now, and this one cannot tell what became of the command", true});
        commits_.erase(commits_.begin());
    }
}

/// Snapshots store no running hash, so it covers what they always restore: the last entry's id and
/// the newest command. Nodes compare it after every entry, and so compare every command.
std::uint64_t CommandLog::applied_hash() const {
    if (trace_ == nullptr || applied_.index == 0) {
        return 0;
    }
    const std::uint32_t command = kept_.all().empty() ? 0 : crc32c(*kept_.all().back().bytes);
    return random_bits({applied_.term, applied_.index, kept_.last(), command});
}

void CommandLog::apply(const std::vector<Entry>& committed, replica::Output& output) {
    ApplyTrace trace{applied_.index + 1, {}, {}};
    for (const Entry& entry : committed) {
        if (entry.kind == EntryKind::command) {
            kept_.add(entry.index, entry.data);
            bytes_since_snapshot_ += entry.data.size();
        }
        applied_ = entry.id();
        if (trace_ != nullptr) {
            trace.terms.push_back(entry.term);
            trace.hashes.push_back(applied_hash());
        }
    }
    if (!trace.terms.empty()) {
        output.trace.emplace_back(std::move(trace));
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
    constexpr Index least_by_size = 10000;
    const Index entries = applied_.index - snapshot_index_;
    const bool many = config_.snapshot_interval == replica::snapshots_by_size
                          ? entries >= least_by_size &&
                                bytes_since_snapshot_ + entries * sizeof(Entry) >= snapshot_bytes_
                          : entries >= std::max<Index>(config_.snapshot_interval, 1);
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
    core_.on_snapshot_taken(
        monotonic_now(), {applied_, std::move(members), std::move(data)}, applied_hash());
    return true;
}

void CommandLog::deliver(const replica::Output& output) {
    tell_disks(config_.transport, core_.disks(), disks_);
    // First, so that the transport can reach a new member with the first message.
    if (core_.members() != members_) {
        members_ = core_.members();
        config_.transport.know(members_);
    }
    for (const Envelope& message : output.messages) {
        config_.transport.send(message);
    }
    publish_status();
}

void CommandLog::publish_status() {
    NodeStatus status;
    status.core = core_.status();
    status.members = core_.members();
    if (config_.logger) {
        log_changes(config_.logger, status_, status);  // Only this thread writes the status.
    }
    const std::scoped_lock lock(mutex_);
    status_ = std::move(status);
}

void CommandLog::give_up(const std::string& failure) {
    trace_.reset();  // The next incarnation may start while a handle still exists.
    log_use_.announce_release();
    transport_use_.announce_release();
    {
        const std::scoped_lock lock(mutex_);
        status_.stopped = true;  // From here on, no other thread touches the new requests.
        status_.failure = failure;
        status_.core.role = Role::follower;
        status_.core.leader = no_node;
    }
    if (!failure.empty()) {
        report(config_.logger,
               LogLevel::error,
               fmt::format("node {}: stopped: {}", config_.core.id, failure));
    }
    fail_requests(stopped_text(failure));
    deliveries_.end(failure);
    // Here and only once, because the store and the transport may serve another node afterwards.
    runtime::attempt(*inbox_, [this] { config_.transport.stop(); });
    loop_->finish_writes();
    log_use_.release();
    transport_use_.release();
}

void CommandLog::fail_requests(const std::string& text) {
    for (Append& append : new_appends_) {
        append.answer.set_value(Error{text});
    }
    for (auto& [entry, answer] : commits_) {
        answer.set_value(Error{text, true});
    }
    for (Question& question : new_questions_) {
        question.set_value(Error{text});
    }
    for (auto& [read, question] : questions_) {
        question.set_value(Error{text});
    }
    for (auto& [index, question] : confirmed_) {
        question.set_value(Error{text});
    }
    for (MemberChanges::Request& change : new_changes_) {
        member_changes_.add(std::move(change));
    }
    member_changes_.fail(text);
}

}  // namespace squall::raft::api::commands
