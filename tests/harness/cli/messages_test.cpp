// What a command says may have nowhere to go: it does its work all the same, and its exit code
// stays what it was.
#include "command.hpp"

namespace squall::harness::cli {
namespace {

struct Long {
    const char* name;
    const char* arguments;
    int code;
    const char* said;

    friend std::ostream& operator<<(std::ostream& out, const Long& command) {
        return out << command.name;
    }
};

class Messages : public Command {
  protected:
    Messages() {
        write("one.toml",
              "[suite]\nname = \"one\"\nbudget = \"3m\"\nseed = 1\n"
              "[[matrix]]\nprofiles = [\"kill\"]\nnodes = [3]\nseeds = 2\ntime_limit = \"20s\"\n");
    }
};

class MessagesOf : public Messages, public ::testing::WithParamInterface<Long> {};

TEST_P(MessagesOf, ThatCannotBeWrittenEndNothing) {
    const auto& [name, arguments, code, said] = GetParam();

    const Outcome outcome = squall(std::string(arguments) + " 2>/dev/full; echo code $?; true");

    EXPECT_NE(outcome.output.find(said), std::string::npos) << outcome.output;
    EXPECT_NE(outcome.output.find("code " + std::to_string(code)), std::string::npos)
        << outcome.output;
}

INSTANTIATE_TEST_SUITE_P(
    LongCommands,
    MessagesOf,
    ::testing::Values(
        Long{
            "run",
            "run --seeds 2 --seed 1 --nodes 3 --faults none --time-limit 3 --min-ok 100 --rate 300",
            0,
            "2 seeds"},
        Long{"sim", "sim --seeds 3 --seed 1 --time-limit 5 --faults none", 0, "3 seeds"},
        Long{"shrinking", "sim --bug stale-read --seed 844601377", 1, "shrunk: linearizable"},
        Long{"suite", "suite ./one.toml", 0, "VALID: 1 cell,"},
        Long{"zoo", "zoo --bug stale-read --tries 1 --no-alone --no-shrink", 0, "stale-read"},
        Long{"explore", "explore --depth 4", 2, "UNKNOWN"}),
    [](const auto& parameters) { return std::string(parameters.param.name); });

TEST_F(Messages, AReaderThatHadEnoughChangesNoVerdict) {
    const Outcome outcome =
        squall("list >/dev/null; (" SQUALL_PROGRAM
               " sim --faults none --time-limit 5 --seed 7; echo $? >code) | true");

    EXPECT_EQ(read("code"), "0\n") << outcome.output;
}

TEST_F(Messages, ThatNobodyWantsDoNotGoIntoTheFilesOfTheRun) {
    const Outcome closed =
        squall("sim --faults none --time-limit 5 --seed 7 --out run >&- 2>&- <&-; echo code $?");
    const Outcome checked = squall("check run");

    EXPECT_NE(closed.output.find("code 0"), std::string::npos) << closed.output;
    EXPECT_EQ(checked.code, 0) << checked.output;
    EXPECT_EQ(read("run/history.jsonl").find("VALID"), std::string::npos);
}

TEST_F(Messages, ThatAreWhatWasAskedForAreMissed) {
    const Outcome outcome = squall("list >/dev/full 2>said; cat said");

    EXPECT_NE(outcome.output.find("the output could not be written completely"), std::string::npos)
        << outcome.output;
}

TEST_F(Messages, AFullDiskTakesTheFilesOfASimulatedRunNotItsVerdict) {
    // A link to /dev/full stands for the disk.
    fs::create_symlink("/dev/full", directory_ + "/full");
    const Outcome sweep =
        squall("sim --bug stale-read --seed 844601377 --seeds 2 --no-shrink --sweep-summary full");

    EXPECT_EQ(sweep.code, 1) << sweep.output;
    EXPECT_NE(sweep.output.find("--seed 844601377"), std::string::npos) << sweep.output;
}

}  // namespace
}  // namespace squall::harness::cli
