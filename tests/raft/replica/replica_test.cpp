// A replica of a state machine that knows nothing of copies: the least that somebody may write.
#include "raft/replica/replica.hpp"

#include <charconv>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "raft/replica/command.hpp"
#include "raft/replica/streaming_state_machine.hpp"

namespace squall::raft::replica {
namespace {

class Sum : public StateMachine {
  public:
    std::optional<Outcome> apply(std::string_view command) override {
        int number = 0;
        const char* end = command.data() + command.size();
        if (std::from_chars(command.data(), end, number).ptr != end || command.empty()) {
            return std::nullopt;
        }
        sum_ += number;
        return Outcome{number != 0, std::to_string(sum_)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override {
        return question == "sum" ? std::optional(std::to_string(sum_)) : std::nullopt;
    }

    [[nodiscard]] std::string snapshot() const override { return std::to_string(sum_); }

    bool restore(std::string_view bytes) override {
        sum_ = 0;
        return apply(bytes).has_value();
    }

  private:
    int sum_ = 0;
};

std::unique_ptr<StateMachine> make_sum() {
    return std::make_unique<Sum>();
}

class CopiedSum final : public Sum {
  public:
    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        return std::make_unique<CopiedSum>(*this);
    }
};

/// The only member of its cluster, whose disk is this object. It never finishes a snapshot from a
/// copy.
class Alone {
  public:
    Alone(Index snapshot_interval, MakeStateMachine make, ReplicaConfig config = {})
        : make_(std::move(make)), config_(std::move(config)) {
        config_.core.id = 1;
        config_.core.voters = {1};
        config_.core.compaction_margin = 0;
        config_.snapshot_interval = snapshot_interval;
        config_.snapshots_aside = true;
        start();
    }

    void start() {
        replica_.emplace(config_, make_, disk_, now_);
        while (replica_->status().role != Role::leader) {
            now_ = replica_->next_deadline();
            settle({TickInput{}});
        }
    }

    Reply ask(std::variant<Proposal, Question, Malformed> request, std::size_t room = 1000) {
        replies_.clear();
        settle({ClientInput{1, std::move(request)}}, room);
        EXPECT_EQ(replies_.size(), 1U);
        return replies_.empty() ? Reply{} : replies_.front().reply;
    }

    Reply add(const std::string& number, CommandId id = {}) {
        return ask(Proposal{encode_command(id, number)});
    }

    /// Commits `count` batches of a thousand commands with 256 bytes each.
    void write_thousands(int count) {
        for (int i = 0; i < count; ++i) {
            const Proposal proposal{encode_command({}, std::string(256, 'x'))};
            settle(std::vector<Input>(1000, ClientInput{1, proposal}));
            replies_.clear();
        }
    }

    [[nodiscard]] const Recovered& disk() const { return disk_; }

    void wait_election_timeouts(int count) { now_ += count * config_.core.election_timeout_max; }

    bool log_exceeded_its_bound = false;
    std::size_t snapshots_written = 0;

  private:
    void settle(std::vector<Input> inputs, std::size_t room = 1000) {
        while (!inputs.empty()) {
            Output output = replica_->step(now_, std::exchange(inputs, {}), room);
            for (const Persist& persist : output.persist) {
                keep(persist);
                inputs.emplace_back(PersistedInput{persist.id});
            }
            for (const TraceEvent& event : output.trace) {
                const auto* bound = std::get_if<BoundTrace>(&event);
                log_exceeded_its_bound |= bound != nullptr && bound->value > bound->limit &&
                                          std::string_view(bound->what) == "log_entries";
            }
            for (ClientReply& reply : output.replies) {
                replies_.push_back(std::move(reply));
            }
        }
    }

    void keep(const Persist& persist) {
        if (persist.snapshot) {
            ++snapshots_written;
            disk_.snapshot = persist.snapshot;
            std::erase_if(disk_.entries, [&](const Entry& entry) {
                return entry.index <= persist.snapshot->last.index;
            });
        }
        disk_.hard_state = persist.hard_state.value_or(disk_.hard_state);
        disk_.entries.insert(disk_.entries.end(), persist.append.begin(), persist.append.end());
    }

    MakeStateMachine make_;
    ReplicaConfig config_;
    Recovered disk_;
    Time now_{};
    std::optional<Replica> replica_;
    std::vector<ClientReply> replies_;
};

TEST(Replica, AppliesCommandsOfAnyStateMachineAndAnswersItsQuestions) {
    Alone alone(100, make_sum);

    EXPECT_EQ(alone.add("2").value, "2");
    EXPECT_EQ(alone.add("40").value, "42");
    EXPECT_FALSE(alone.add("0").applied);

    EXPECT_EQ(alone.ask(Question{"sum"}).value, "42");
    EXPECT_EQ(alone.ask(Question{"sum", Freshness::stale}).value, "42");
    EXPECT_EQ(alone.ask(Question{"product"}).value, std::nullopt);
}

TEST(Replica, ACommandThatTheStateMachineCannotReadChangesNothing) {
    Alone alone(100, make_sum);

    EXPECT_EQ(alone.add("two").status, ReplyStatus::malformed);
    EXPECT_EQ(alone.ask(Proposal{"no session in front"}).status, ReplyStatus::malformed);
    EXPECT_EQ(alone.ask(Proposal{std::string(max_command_bytes + 1, '1')}).status,
              ReplyStatus::malformed);
    // Its number is free still.
    EXPECT_EQ(alone.add("two", {7, 1}).status, ReplyStatus::malformed);
    EXPECT_EQ(alone.add("2", {7, 1}).value, "2");
}

TEST(Replica, ACommandOfASessionTakesEffectOnce) {
    Alone alone(100, make_sum);

    EXPECT_EQ(alone.add("2", {7, 1}).value, "2");
    EXPECT_EQ(alone.add("2", {7, 1}).value, "2");
    EXPECT_EQ(alone.add("2", {7, 2}).value, "4");
    EXPECT_EQ(alone.add("2", {7, 1}).status, ReplyStatus::session_expired);
}

TEST(Replica, SnapshotsOfWhatCannotBeCopiedAreTakenInPlaceAndRestored) {
    Alone alone(5, make_sum);
    for (int i = 0; i < 20; ++i) {
        EXPECT_EQ(alone.add("1").status, ReplyStatus::ok);
    }
    ASSERT_TRUE(alone.disk().snapshot);
    EXPECT_LT(alone.disk().entries.size(), 6U);

    alone.start();

    EXPECT_EQ(alone.ask(Question{"sum"}).value, "20");
}

/// Answers with what it was told.
class Echo final : public StateMachine {
  public:
    std::optional<Outcome> apply(std::string_view command) override {
        return Outcome{true, std::string(command)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override {
        return std::string(question);
    }

    [[nodiscard]] std::string snapshot() const override { return {}; }

    bool restore(std::string_view bytes) override { return bytes.empty(); }
};

/// A state of a constant size.
class Ballast final : public StreamingStateMachine {
  public:
    explicit Ballast(std::size_t bytes) : bytes_(bytes) {}

    std::optional<Outcome> apply(std::string_view) override { return Outcome{}; }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override { return {}; }

    void save(std::ostream& out) const override { out << std::string(bytes_, 's'); }

    bool load(std::istream&) override { return true; }

  private:
    std::size_t bytes_;
};

class StringSnapshotFile final : public SnapshotSink, public SnapshotSource {
  public:
    void append(std::string_view bytes) override { data_ += bytes; }

    [[nodiscard]] std::shared_ptr<const SnapshotSource> finish() override {
        auto finished = std::make_shared<StringSnapshotFile>();
        finished->data_ = std::move(data_);
        return finished;
    }

    [[nodiscard]] std::uint64_t size() const override { return data_.size(); }

    [[nodiscard]] std::string read(std::uint64_t offset, std::size_t count) const override {
        return data_.substr(offset, count);
    }

  private:
    std::string data_;
};

TEST(Replica, ByDefaultASnapshotWaitsUntilTheLogIsAsLargeAsThePreviousOne) {
    ReplicaConfig streamed;
    streamed.core.open_snapshot_sink = [](LogId, const Membership&) {
        return std::make_unique<StringSnapshotFile>();
    };
    // About 25,000 entries have this size.
    const auto make = [] { return std::make_unique<Ballast>(limits::mib(8)); };
    for (const ReplicaConfig& config : {ReplicaConfig{}, streamed}) {
        Alone alone(config.snapshot_interval, make, config);
        alone.write_thousands(10);
        EXPECT_EQ(alone.snapshots_written, 1U);

        alone.write_thousands(12);
        alone.start();
        alone.write_thousands(10);
        EXPECT_EQ(alone.snapshots_written, 1U);

        alone.write_thousands(6);
        EXPECT_EQ(alone.snapshots_written, 2U);
        EXPECT_FALSE(alone.log_exceeded_its_bound);
    }
}

TEST(Replica, ASmallStateAndAnExplicitIntervalCountOnlyEntries) {
    Alone small(snapshots_by_size, [] { return std::make_unique<Ballast>(100); });
    Alone counted(10000, [] { return std::make_unique<Ballast>(limits::mib(8)); });
    for (Alone* alone : {&small, &counted}) {
        alone->write_thousands(21);
        EXPECT_EQ(alone->snapshots_written, 2U);
    }
}

// "Overloaded" would say that nothing happened.
TEST(Replica, ALogThatGrowsBehindASnapshotExceedsItsBoundOnceTheSnapshotIsOverdue) {
    Alone alone(4, [] { return std::make_unique<CopiedSum>(); });
    const auto add_many = [&alone] {
        for (int i = 0; i < 100; ++i) {
            alone.add("1");
        }
    };

    add_many();
    EXPECT_FALSE(alone.log_exceeded_its_bound);

    alone.wait_election_timeouts(11);
    add_many();
    EXPECT_TRUE(alone.log_exceeded_its_bound);
}

TEST(Replica, ACommandWhoseResultHasNoRoomMayHaveHappened) {
    Alone alone(100, [] { return std::make_unique<Echo>(); });
    const std::string large(limits::small_value_bytes + 1, 'x');

    EXPECT_EQ(alone.ask(Proposal{encode_command({}, large)}, 0).status, ReplyStatus::unknown);
    EXPECT_EQ(alone.ask(Question{large}, 0).status, ReplyStatus::overloaded);
    EXPECT_EQ(alone.ask(Question{large}).value, large);
}

TEST(Replica, OnlyAnIdleSessionGivesWayToANewOne) {
    ReplicaConfig config;
    config.core.disk = 1;
    config.core.raises_level = true;
    config.max_sessions = 2;
    Alone alone(100, make_sum, config);
    alone.add("1", {7, 1});
    alone.add("1", {8, 1});
    alone.wait_election_timeouts(10);
    EXPECT_EQ(alone.add("1", {9, 1}).status, ReplyStatus::session_expired);

    alone.wait_election_timeouts(101);
    EXPECT_EQ(alone.add("1", {9, 1}).value, "3");
    EXPECT_EQ(alone.add("1", {8, 2}).value, "4");
    EXPECT_EQ(alone.add("1", {10, 1}).status, ReplyStatus::session_expired);
    alone.start();
    EXPECT_EQ(alone.ask(Question{"sum"}).value, "4");
    EXPECT_EQ(alone.add("1", {7, 2}).status, ReplyStatus::session_expired);
}

TEST(Replica, RefusesCommandsWhileASnapshotIsFarBehind) {
    Alone alone(2, [] { return std::make_unique<CopiedSum>(); });
    alone.add("1");
    for (int i = 0; i < 8; ++i) {
        EXPECT_EQ(alone.add(std::string(limits::mib(4), 'x')).status, ReplyStatus::malformed);
    }
    EXPECT_EQ(alone.add("1").status, ReplyStatus::overloaded);
    EXPECT_EQ(alone.ask(Question{"sum"}).value, "1");
}

}  // namespace
}  // namespace squall::raft::replica
