// A failed assertion of Squall makes the run void in every build, and is never a finding.
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <future>

#include <gtest/gtest.h>
#include <pthread.h>

#include "checker/rules/rules.hpp"
#include "harness/cli/crash_signal.hpp"
#include "harness/jobs/compare/recorded_run.hpp"
#include "harness/jobs/compare/work/runner.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/reaper.hpp"
#include "history/assert.hpp"

namespace squall::harness::cli {

// Its header defines Command, which is also the name of this program's fixture.
int run_command_line(int argc, char** argv);

namespace {

constexpr const char* false_assertion_message =
    "squall: void: .*checker/rules/rules.cpp:[0-9]+: `!missing.empty..` is false";

void fail_assertion_of_rules() {
    checker::rules::RuleChecker(checker::rules::Setup{.voters = {1}}).suspend("");
}

TEST(Assertions, ATrueConditionIsEvaluatedOnce) {
    int evaluations = 0;
    SQUALL_ASSERT(++evaluations == 1);
    EXPECT_EQ(evaluations, 1);
}

TEST(Assertions, AFailureInASimulatingThreadIsVoid) {
    const auto simulate = [] {
        watch_for_aborts();
        // The future would swallow an exception.
        std::async(std::launch::async, fail_assertion_of_rules).wait();
    };
    EXPECT_EXIT(simulate(), ::testing::ExitedWithCode(3), false_assertion_message);
}

TEST(Assertions, AFailureUnderTheReaperIsVoid) {
    const auto work = [] {
        os::live_under_a_reaper();
        fail_assertion_of_rules();
    };
    EXPECT_EXIT(work(), ::testing::ExitedWithCode(3), false_assertion_message);
}

TEST(Assertions, AFailureInAWorkerOfCheckIsVoid) {
    const auto check_history = [] {
        ::pthread_atfork(nullptr, nullptr, fail_assertion_of_rules);
        std::array<std::string, 3> words{
            "squall", "check", STORED_FORMATS "/0.1.0/run/history.jsonl"};
        std::array arguments{words[0].data(), words[1].data(), words[2].data()};
        std::_Exit(run_command_line(3, arguments.data()));
    };
    EXPECT_EXIT(check_history(), ::testing::ExitedWithCode(3), false_assertion_message);
}

TEST(Assertions, CompareDoesNotBlameThePatch) {
    const auto exit_after = [](const std::string& output) {
        const os::ScratchDirectory scratch("");
        const std::string script = scratch.path() + "/runner";
        std::ofstream(script) << "#!/bin/sh\necho '{\"squall_runner\":" << compare::runner_version
                              << "}'\necho '" << output << "' >&2\nexit 3\n";
        std::filesystem::permissions(script, std::filesystem::perms::owner_all);
        const std::atomic<int> stops = 0;
        return compare::work::CompareRunner(script, script + ".log", stops).await().died;
    };
    EXPECT_NE(exit_after("assertion failed: a (raft/core.cpp:1 step)"), "");
    EXPECT_THROW(exit_after(std::string(history::assertion_prefix) + "a.cpp:1"), Failure);
}

}  // namespace
}  // namespace squall::harness::cli
