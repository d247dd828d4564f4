// The node behind `run` (raft/api/commands.hpp). It drives a `Core` and no `Replica`, because its
// entries and snapshots have an encoding of their own, without sessions. The state is nothing but
// the last commands themselves.
#pragma once

#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "raft/api/commands.hpp"
#include "raft/api/exclusive_use.hpp"
#include "raft/api/kept_messages.hpp"
#include "raft/api/member_changes.hpp"
#include "raft/api/node.hpp"
#include "raft/replica/replica.hpp"

namespace squall::raft::runtime {
class Inbox;
class RaftLoop;
class TraceWriter;
}  // namespace squall::raft::runtime

namespace squall::raft::api::commands {

class CommandLog {
  public:
    /// Throws as `run` does. `owned` holds the store and the transport of a node that was started
    /// from addresses, and is released by `stop`.
    explicit CommandLog(Config config, std::shared_ptr<void> owned = {});
    ~CommandLog();
    CommandLog(const CommandLog&) = delete;
    CommandLog& operator=(const CommandLog&) = delete;

    enum class Until : std::uint8_t { appended, committed };

    // Each of these implements the function of `Client` with the same purpose, under its contract.
    // A future has no timeout, but is ready at the latest when the node has stopped.

    [[nodiscard]] std::future<AppendResponse> append(std::string command, Until until);
    [[nodiscard]] std::future<CurrentResponse> current();
    [[nodiscard]] std::future<MembersResponse> change_members(std::vector<MemberChange> changes,
                                                              Time deadline);
    [[nodiscard]] Membership members() const;
    [[nodiscard]] Status status() const;
    [[nodiscard]] std::string failure() const;

    /// Throws std::logic_error on the node's threads, where a future would never become ready.
    void require_other_thread() const;

    [[nodiscard]] Deliveries& deliveries() { return deliveries_; }

    void stop();

  private:
    struct Append {
        std::string command;
        Until until = Until::appended;
        std::promise<AppendResponse> answer;
    };

    using Question = std::promise<CurrentResponse>;

    /// Unless the request is refused through `response`, calls `add` under the mutex.
    template <typename Response, typename Add>
    [[nodiscard]] std::future<Response> enqueue(std::promise<Response>& response,
                                                std::size_t bytes,
                                                const Add& add);

    [[nodiscard]] replica::Output step(Time now, std::vector<replica::Input> inputs);
    void take_requests();
    void append(std::vector<Append> appends);
    void ask(Question question);
    void carry_out(Ready ready, replica::Output& output);
    void restore(const Snapshot& snapshot);
    void apply(const std::vector<Entry>& committed, replica::Output& output);
    [[nodiscard]] std::uint64_t applied_hash() const;
    void settle_commits(const std::vector<Entry>& committed);
    void settle_questions(const std::vector<ReadState>& reads);
    [[nodiscard]] bool take_snapshot();
    void deliver(const replica::Output& output);
    void publish_status();
    void give_up(const std::string& failure);
    void fail_requests(const std::string& text);
    [[nodiscard]] NotLeader not_leader() const;
    [[nodiscard]] Core start(Recovered recovered);

    std::shared_ptr<void> owned_;  ///< Under the mutex.
    /// Clients reach a node where its peers do, so the membership has its address, too.
    const bool one_address_;
    Config config_;
    ExclusiveUse log_use_{&config_.log, "log store"};
    ExclusiveUse transport_use_{&config_.transport, "transport"};
    std::unique_ptr<runtime::TraceWriter> trace_;  ///< Null: no trace.
    KeptMessages kept_;
    LogId applied_;
    Index snapshot_index_ = 0;
    std::size_t snapshot_bytes_ = 0;        ///< Of the last one.
    std::size_t bytes_since_snapshot_ = 0;  ///< Of commands.
    Core core_;
    PersistId last_write_ = 0;
    PersistId durable_ = 0;
    Membership members_;         ///< As the transport knows them.
    std::vector<DiskId> disks_;  ///< Likewise.
    /// Appended here. No two entries have the same id.
    std::map<LogId, std::promise<AppendResponse>> commits_;
    std::map<ReadId, Question> questions_;
    /// By the index that has to be applied before the answer.
    std::multimap<Index, Question> confirmed_;
    MemberChanges member_changes_;
    Deliveries deliveries_;
    std::unique_ptr<runtime::Inbox> inbox_;

    mutable std::mutex mutex_;
    std::vector<Append> new_appends_;  ///< Under the mutex, as what follows.
    std::vector<Question> new_questions_;
    std::vector<MemberChanges::Request> new_changes_;
    std::size_t new_bytes_ = 0;  ///< Of all three.
    NodeStatus status_;
    std::unique_ptr<runtime::RaftLoop> loop_;  ///< Last: uses all of the above.
};

}  // namespace squall::raft::api::commands
