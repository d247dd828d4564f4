#include "harness/run/telling_line.hpp"

#include <gtest/gtest.h>

#include "harness/run/root_cause.hpp"

namespace squall::harness {
namespace {

TEST(TellingLine, IsTheReasonInWhateverLanguage) {
    EXPECT_EQ(telling_line("t=1 n1 leader\nassertion failed: a == b (core.cpp:38)\nend"),
              "assertion failed: a == b (core.cpp:38)");
    EXPECT_EQ(telling_line("panic: no space\n\ngoroutine 1 [running]:\n\t/main.go:3"),
              "panic: no space");
    EXPECT_EQ(
        telling_line("thread 'main' panicked at src/log.rs:7:5:\nnote: run with RUST_BACKTRACE"),
        "thread 'main' panicked at src/log.rs:7:5:");
    EXPECT_EQ(telling_line("Traceback (most recent call last):\n  x()\nKeyError: 'n1'\n"),
              "KeyError: 'n1'");
    EXPECT_EQ(telling_line(""), "");
}

TEST(TellingLine, IsThatOfTheNodeThatIsNamedFirst) {
    checker::Check crash;
    crash.details = {"n2: signal 6 (Aborted)", "ready\nassertion failed: x", "n3: exit code 1"};
    EXPECT_EQ(why_ended(crash), "assertion failed: x");

    crash.details = {"n2: signal 9 (Killed)", "n3: exit code 1", "no room"};
    EXPECT_EQ(why_ended(crash), "");
    crash.details = {"n2: signal 9 (Killed)"};
    EXPECT_EQ(why_ended(crash), "");
}

TEST(RootCause, IsTheInnermostExceptionOfAStackTrace) {
    EXPECT_EQ(
        root_cause("Exception in thread \"main\" A: outer\n\tat a\nCaused by: B: middle\n\tat b\n"
                   "Caused by: C: inner\n\tat c\n\tSuppressed: D\n\tCaused by: E\nFATAL leaving"),
        "C: inner");
    EXPECT_EQ(root_cause("Old: handled\n\tat a\njava.lang.Error: last\n\tat b\nleaving"),
              "java.lang.Error: last");
    EXPECT_EQ(root_cause("Traceback (most recent call last):\n  x()\nKeyError: 'n1'\nbye"),
              "KeyError: 'n1'");
    EXPECT_EQ(root_cause("Traceback (most recent call last):\n  x()\nOSError: full\n\n"
                         "The above exception was the direct cause of the following exception:\n\n"
                         "Traceback (most recent call last):\n  y()\nRuntimeError: no log\n"),
              "RuntimeError: no log, caused by OSError: full");
    EXPECT_EQ(root_cause("Error: no log\n\nCaused by:\n    0: open\n    1: full\n"), "1: full");
}

TEST(RootCause, IsTheMessageOfAPanicOrAssertion) {
    EXPECT_EQ(root_cause("panic: no space\n\ngoroutine 1 [running]:\nmain.main()\n\t/main.go:3"),
              "panic: no space");
    EXPECT_EQ(root_cause("thread 'main' panicked at a.rs:7:5:\nlog is empty\nnote: run with"),
              "panicked at a.rs:7: log is empty");
    EXPECT_EQ(root_cause("terminate called after throwing an instance of 'E'\n  what():  hole"),
              "terminate called after throwing an instance of 'E': hole");
    EXPECT_EQ(root_cause("Old: handled\n\tat a\nassertion failed: x"), "assertion failed: x");
}

TEST(RootCause, IsNoExceptionThatTheProgramSurvived) {
    EXPECT_EQ(root_cause("Caused by: B: handled\n\tat b\n1\n2\n3\n4\n5\n6\n"), "");
    EXPECT_EQ(root_cause("became follower"), "");
    EXPECT_EQ(root_cause(""), "");
}

}  // namespace
}  // namespace squall::harness
