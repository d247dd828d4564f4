// Each check of squall::testing finds a defect in a state machine that passes without it.
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <string>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "harness/support/os/files.hpp"
#include "harness/testing/gtest.hpp"
#include "raft/replica/streaming_state_machine.hpp"
#include "tests/test_settings.hpp"

namespace {

namespace fs = std::filesystem;
using squall::raft::replica::Outcome;
using squall::raft::replica::StateMachine;
using squall::testing::check;
using squall::testing::StateMachineTest;
using testing::HasSubstr;
using testing::Not;

enum class Defect : std::uint8_t {
    none,
    shared_response,
    shared_state,
    one_wrong_response,
    rare_wrong_response,
    count_not_saved,
    restore_appends,
    restore_refuses,
    part_loses_state,
    query_counts,
    query_erases,
    stale_cache,
    rejection_counts,
    empty_copy,
    live_copy,
    apply_throws,
    query_throws,
    snapshot_throws,
};

/// Appends commands to a text, and responds with their number. It rejects the empty command.
class Journal final : public StateMachine {
  public:
    /// All instances share `calls`.
    Journal(Defect defect, int& calls) : defect_(defect), calls_(&calls) {}

    std::optional<Outcome> apply(std::string_view command) override {
        if (command.empty()) {
            count_ += has(Defect::rejection_counts) ? 1 : 0;
            return std::nullopt;
        }
        if (has(Defect::apply_throws) && count_ == 2) {
            throw std::runtime_error("full\xff");
        }
        ++*calls_;
        text_ += has(Defect::shared_state) ? std::to_string(*calls_) : std::string(command);
        ++count_;
        const bool wrong = has(Defect::shared_response) ||
                           (has(Defect::one_wrong_response) && *calls_ == 5) ||
                           (has(Defect::rare_wrong_response) && *calls_ % 97 == 0);
        return Outcome{true, std::to_string(wrong ? -*calls_ : count_) + std::string(command)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view /*question*/) const override {
        if (has(Defect::query_throws)) {
            throw 1;
        }
        if (has(Defect::query_erases)) {
            text_.clear();
        }
        if (!has(Defect::stale_cache) || !cache_) {
            cache_ = has(Defect::query_counts) ? std::to_string(++queries_) : text_;
        }
        return cache_;
    }

    [[nodiscard]] std::string snapshot() const override {
        if (has(Defect::snapshot_throws)) {
            throw std::runtime_error("no snapshot");
        }
        const Journal& source = original_ == nullptr ? *this : *original_;
        return std::to_string(has(Defect::count_not_saved) ? 0 : count_) + " " + source.text_;
    }

    bool restore(std::string_view bytes) override {
        count_ = std::stoi(std::string(bytes));
        text_.resize(has(Defect::restore_appends) ? text_.size() : 0);
        text_ += bytes.substr(bytes.find(' ') + 1);
        return !has(Defect::restore_refuses);
    }

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        auto copied = std::make_unique<Journal>(*this);
        copied->text_.resize(has(Defect::empty_copy) ? 0 : text_.size());
        copied->original_ = has(Defect::live_copy) ? this : nullptr;
        return copied;
    }

    /// Only nodes call it, so only the comparison of replicas can find its defect.
    void read_part(squall::raft::ByteReader& reader) override {
        StateMachine::read_part(reader);
        text_.resize(has(Defect::part_loses_state) ? 0 : text_.size());
    }

  private:
    [[nodiscard]] bool has(Defect defect) const { return defect_ == defect; }

    Defect defect_;
    int* calls_;
    const Journal* original_ = nullptr;
    int count_ = 0;
    mutable std::string text_;
    mutable std::optional<std::string> cache_;
    mutable int queries_ = 0;
};

class JournalModel final : public squall::testing::Model {
  public:
    explicit JournalModel(int step) : step_(step) {}

    std::optional<Outcome> apply(std::string_view command) override {
        if (command.empty()) {
            return std::nullopt;
        }
        text_ += command;
        count_ += step_;
        return Outcome{true, std::to_string(count_) + std::string(command)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view /*question*/) const override {
        return text_;
    }

  private:
    int step_;
    int count_ = 0;
    std::string text_;
};

std::string read_file(const fs::path& path) {
    std::ifstream file(path);
    return {std::istreambuf_iterator<char>(file), {}};
}

/// Runs each test in a directory of its own, because reports go to the current one.
class StateMachineTesting : public testing::Test {
  protected:
    void SetUp() override {
        ::unsetenv("SQUALL_SEED");
        fs::current_path(scratch_.path());
    }

    void TearDown() override { fs::current_path(before_); }

    /// Commands, queries and responses are arbitrary bytes.
    StateMachineTest journal(Defect defect) {
        return {.machine = [this, defect] { return std::make_unique<Journal>(defect, calls_); },
                .commands = rc::gen::arbitrary<std::string>(),
                .queries = rc::gen::element<std::string>("", "state", "\"\xff"),
                .seed = squall::test_settings::seed(),
                .runs = static_cast<std::uint32_t>(squall::test_settings::cases(40)),
                .operations = 60,
                .time_limit = std::chrono::minutes(2)};
    }

    static std::string failure_of(const StateMachineTest& test) {
        const testing::AssertionResult result = check(test);
        return result ? "passed" : result.message();
    }

  private:
    fs::path before_ = fs::current_path();
    squall::harness::os::ScratchDirectory scratch_{""};
    int calls_ = 0;
};

struct Broken {
    const char* name;
    Defect defect;
    const char* message;
};

class BrokenStateMachine : public StateMachineTesting,
                           public testing::WithParamInterface<Broken> {};

void PrintTo(const Broken& broken, std::ostream* out) {  // NOLINT(readability-identifier-naming)
    *out << broken.name;
}

TEST_P(BrokenStateMachine, IsFoundAndNamed) {
    const std::string message = failure_of(journal(GetParam().defect));

    EXPECT_THAT(message, HasSubstr(GetParam().message));
    EXPECT_THAT(message, HasSubstr("/report.html\n"));
}

INSTANTIATE_TEST_SUITE_P(
    Defects,
    BrokenStateMachine,
    testing::Values(
        Broken{"SharedResponse", Defect::shared_response, "not deterministic: the response"},
        Broken{"SharedState", Defect::shared_state, "not deterministic: the snapshot"},
        Broken{"OneWrongResponse", Defect::one_wrong_response, "Replicas differ: the response"},
        Broken{"CountNotSaved", Defect::count_not_saved, "does not restore the state: the resp"},
        Broken{"RestoreAppends", Defect::restore_appends, "restore() keeps old state"},
        Broken{"RestoreRefuses", Defect::restore_refuses, "restore() refused a snapshot"},
        Broken{"PartLosesState", Defect::part_loses_state, "Replicas differ: the snapshot"},
        Broken{"QueryCounts", Defect::query_counts, "when each query is repeated"},
        Broken{"QueryErases", Defect::query_erases, "Reading changes the state"},
        Broken{"StaleCache", Defect::stale_cache, "without earlier queries"},
        Broken{"RejectionCounts", Defect::rejection_counts, "A rejected command changes the state"},
        Broken{"EmptyCopy", Defect::empty_copy, "copy() is not an independent, equal copy"},
        Broken{"LiveCopy", Defect::live_copy, "copy() is not an independent, equal copy"},
        Broken{"ApplyThrows", Defect::apply_throws, "throws: full\\xff"},
        Broken{"QueryThrows", Defect::query_throws, "throws: an exception that is not a"},
        Broken{"SnapshotThrows", Defect::snapshot_throws, "throws: no snapshot"}));

TEST_F(StateMachineTesting, ACorrectMachinePassesWithItsModelAndLeavesNoFiles) {
    StateMachineTest test = journal(Defect::none);
    test.model = [] { return std::make_unique<JournalModel>(1); };

    EXPECT_TRUE(check(test));
    EXPECT_FALSE(fs::exists("runs"));
}

TEST_F(StateMachineTesting, AModelThatDisagreesFails) {
    StateMachineTest test = journal(Defect::none);
    test.model = [] { return std::make_unique<JournalModel>(2); };

    EXPECT_THAT(failure_of(test), HasSubstr("The model disagrees"));
}

TEST_F(StateMachineTesting, ARareDeviationIsNotBlamedOnSnapshotsAndLeavesAnInvalidReport) {
    const std::string message = failure_of(journal(Defect::rare_wrong_response));

    EXPECT_THAT(message,
                testing::AnyOf(HasSubstr("not deterministic"), HasSubstr("Replicas differ")));
    EXPECT_THAT(read_file("runs/latest/results.json"), HasSubstr(R"("verdict": "invalid")"));
}

TEST_F(StateMachineTesting, QueriesAreOptional) {
    StateMachineTest correct = journal(Defect::query_throws);
    StateMachineTest broken = journal(Defect::count_not_saved);
    correct.queries = broken.queries = {};

    EXPECT_TRUE(check(correct));
    EXPECT_THAT(failure_of(broken), HasSubstr("does not restore the state"));
}

TEST_F(StateMachineTesting, RunsWithoutAnAcceptedCommandDoNotPass) {
    StateMachineTest test = journal(Defect::none);
    test.commands = rc::gen::just<std::string>("");

    EXPECT_THAT(failure_of(test), HasSubstr("no command was accepted"));
}

TEST_F(StateMachineTesting, AnIncompleteTestDoesNotPass) {
    StateMachineTest no_runs = journal(Defect::none);
    no_runs.runs = 0;
    StateMachineTest no_machine = journal(Defect::none);
    no_machine.machine = [] { return nullptr; };

    EXPECT_THAT(failure_of({}), HasSubstr("set `machine` and `commands`"));
    EXPECT_THAT(failure_of(no_runs), HasSubstr("`runs` is 0"));
    EXPECT_THAT(failure_of(no_machine), HasSubstr("no factory may return null"));
}

TEST_F(StateMachineTesting, TheTimeLimitEndsATest) {
    StateMachineTest test = journal(Defect::none);
    test.seed = 1;
    test.time_limit = {};

    for (const std::uint32_t runs : {1U, 7U}) {
        test.runs = runs;
        testing::internal::CaptureStderr();
        EXPECT_STREQ(check(test).message(), "1 runs passed, 0 were inconclusive");
        EXPECT_THAT(testing::internal::GetCapturedStderr(),
                    testing::Conditional(runs == 1, "", HasSubstr("only 1 of 7 runs")));
    }
}

/// `habit` names a use of the streams that works only on string streams; empty: none.
class StreamedText final : public squall::raft::replica::StreamingStateMachine {
  public:
    explicit StreamedText(std::string_view habit) : habit_(habit) {}

    std::optional<Outcome> apply(std::string_view command) override {
        text_ += command;
        return Outcome{};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view /*question*/) const override {
        return text_;
    }

    void save(std::ostream& out) const override {
        out << text_;
        if (habit_ == "seekp") {
            out.seekp(0);
        }
    }

    bool load(std::istream& in) override {
        if (habit_ == "seekg") {
            in.seekg(0);
        }
        if (habit_ != "in_avail" || in.rdbuf()->in_avail() > 0) {
            text_.assign(std::istreambuf_iterator<char>(in), {});
        }
        return !in.fail();
    }

  private:
    std::string_view habit_;
    std::string text_ = "start";
};

TEST_F(StateMachineTesting, StreamsAreThoseOfANode) {
    for (const std::string_view habit : {"", "seekp", "seekg", "in_avail"}) {
        StateMachineTest test = journal(Defect::none);
        test.machine = [habit] { return std::make_unique<StreamedText>(habit); };
        test.commands = rc::gen::just(std::string(300, 'x'));
        test.runs = 2;
        test.operations = 20;

        EXPECT_THAT(failure_of(test), HasSubstr(habit.empty() ? "passed" : "cannot seek")) << habit;
    }
}

TEST_F(StateMachineTesting, AFailureIsShrunkAndItsReportsNameTheCommandThatRepeatsIt) {
    StateMachineTest test = journal(Defect::count_not_saved);
    test.commands = rc::gen::just(std::string("\0\xff\"<", 4) + std::string(200, 'x'));
    ::setenv("SQUALL_SEED", "7", 1);

    const std::string message = failure_of(test);

    const std::string repeat = "SQUALL_SEED=7 " + fs::read_symlink("/proc/self/exe").string();
    EXPECT_THAT(message, HasSubstr(repeat));
    EXPECT_THAT(message, HasSubstr(R"(apply("\x00\xff\"<xxx)"));
    EXPECT_THAT(message, HasSubstr("/shrunk/report.html"));
    for (const fs::path directory : {"runs/latest", "runs/latest/shrunk"}) {
        EXPECT_THAT(read_file(directory / "report.md"), HasSubstr(repeat));
        EXPECT_THAT(read_file(directory / "junit.xml"), HasSubstr(repeat));
        EXPECT_THAT(read_file(directory / "report.md"), Not(HasSubstr("--plan")));
        EXPECT_EQ(nlohmann::json::parse(read_file(directory / "results.json"))["verdict"],
                  "invalid");
    }
    const auto plan = nlohmann::json::parse(read_file("runs/latest/shrunk/plan.json"));
    EXPECT_EQ(plan["operations"].size(), 2U);
    EXPECT_EQ(plan["faults"].size(), 0U);
}

TEST_F(StateMachineTesting, AFailureIsDescribedEvenIfNoReportCanBeWritten) {
    std::ofstream("runs") << "a file";

    const std::string message = failure_of(journal(Defect::count_not_saved));

    EXPECT_THAT(message, HasSubstr("does not restore the state"));
    EXPECT_THAT(message, HasSubstr("not written"));
}

TEST_F(StateMachineTesting, AMalformedSeedIsRefused) {
    ::setenv("SQUALL_SEED", "7x", 1);

    EXPECT_THAT(failure_of(journal(Defect::none)), HasSubstr("SQUALL_SEED must be a whole number"));
}

}  // namespace
