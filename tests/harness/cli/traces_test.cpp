// `squall traces` over what a second implementation of the format writes: tests/traces/emit.py
// knows docs/reference/trace-format.md and nothing else of Squall.
#include <fmt/format.h>

#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

class Traces : public Command {
  protected:
    [[nodiscard]] static int emit(const std::string& directory, const std::string& wrong = {}) {
        const std::string option = wrong.empty() ? "" : " --wrong " + wrong;
        const std::string line = "python3 " EMIT_TRACES " " + directory + option;
        return std::system(line.c_str());
    }
};

TEST_F(Traces, OfAClusterThatKeepsThePaperAreValid) {
    ASSERT_EQ(emit(directory_ + "/right"), 0);

    const Outcome outcome = squall("traces right");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_EQ(outcome.output.find("unknown"), std::string::npos) << outcome.output;
    EXPECT_NE(outcome.output.find("exactly-once"), std::string::npos) << outcome.output;
}

TEST_F(Traces, EachContradictionIsFoundByItsInvariant) {
    for (const char* wrong : {"election-safety",
                              "vote-once",
                              "durable-hard-state",
                              "log-matching",
                              "commit-certificate",
                              "applied-hash",
                              "monotone-commit-and-applied",
                              "leader-append-only",
                              "leader-completeness",
                              "exactly-once",
                              "bounded-resources",
                              "term-growth",
                              "truncate-on-conflict",
                              "membership"}) {
        ASSERT_EQ(emit(directory_ + "/" + wrong, wrong), 0);

        const Outcome outcome = squall(fmt::format("traces {}", wrong));

        EXPECT_EQ(outcome.code, 1) << outcome.output;
        EXPECT_NE(outcome.output.find(fmt::format("  {:<28} invalid", wrong)), std::string::npos)
            << outcome.output;
    }
}

TEST_F(Traces, OfARunAreThoseOfItsNodesOnly) {
    ASSERT_EQ(emit(directory_ + "/run/nodes"), 0);
    ASSERT_EQ(emit(directory_ + "/run/shrunk/nodes", "election-safety"), 0);
    write("run/plan.json", "{}\n");
    write("run/shrunk/plan.json", "{}\n");

    EXPECT_EQ(squall("traces run").code, 0);
    EXPECT_EQ(squall("traces .").code, 0);
    EXPECT_EQ(squall("traces run/shrunk").code, 1);
}

TEST_F(Traces, ALifeThatComesTwiceIsRefused) {
    ASSERT_EQ(emit(directory_ + "/runs/a"), 0);
    ASSERT_EQ(emit(directory_ + "/runs/b"), 0);

    for (const char* command : {"traces runs", "traces runs/a runs/b"}) {
        const Outcome outcome = squall(command);
        EXPECT_EQ(outcome.code, 64) << outcome.output;
        EXPECT_NE(outcome.output.find("incarnation 1 of n1 is in both runs/a/n1 and runs/b/n1"),
                  std::string::npos)
            << outcome.output;
    }

    fs::copy_file(directory_ + "/runs/a/n3/trace-2.jsonl",
                  directory_ + "/runs/a/n3/trace-2b.jsonl");
    const Outcome outcome = squall("traces runs/a");
    EXPECT_EQ(outcome.code, 64) << outcome.output;
    EXPECT_NE(outcome.output.find("runs/a/n3/trace-2b.jsonl: incarnation 2 of n3 is already in "
                                  "runs/a/n3/trace-2.jsonl:"),
              std::string::npos)
        << outcome.output;
}

TEST_F(Traces, WhatIsNoneIsRefused) {
    Outcome outcome = squall("traces nowhere");
    EXPECT_EQ(outcome.code, 64) << outcome.output;
    EXPECT_NE(outcome.output.find("nowhere"), std::string::npos) << outcome.output;

    ASSERT_EQ(emit(directory_ + "/bad"), 0);
    write("bad/n2/trace-2.jsonl", "{\"squall_trace\":1,\"node\":2,\"inc\":2}\n{\"seq\":0}\n");
    outcome = squall("traces bad");
    EXPECT_EQ(outcome.code, 64) << outcome.output;
    EXPECT_NE(outcome.output.find("bad/n2/trace-2.jsonl:2: node: missing"), std::string::npos)
        << outcome.output;
}

}  // namespace
}  // namespace squall::harness::cli
