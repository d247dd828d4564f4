#include "harness/jobs/compare/real_programs.hpp"

#include <gtest/gtest.h>

namespace squall::harness::compare {
namespace {

TEST(RealPrograms, DependOnTheChangedFiles) {
    EXPECT_EQ(api_programs_for({{"raft/api/mailbox.cpp"}}).front(), "mailbox_register");
    EXPECT_FALSE(api_programs_for({{"raft/maelstrom/base64.cpp"}}).empty());
    EXPECT_TRUE(api_programs_for({{"raft/api/README.md"}, {"raft/log.cpp"}}).empty());
    EXPECT_TRUE(needs_disk_faults({{"raft/runtime/raft_loop.cpp"}}));
    EXPECT_FALSE(needs_disk_faults({{"raft/election.cpp"}}));
}

TEST(RealPrograms, ThatReachTheChangeArePreferred) {
    const std::vector<std::string> names{"a", "b", "c"};
    const std::vector<ChangedFile> api{{"raft/api/node.cpp"}};
    Decider decider;
    for (const char* name : {"a", "b"}) {
        PairOutcome pair{.tier = Tier::processes, .profile = name};
        pair.base.judged = pair.patch.judged = true;
        pair.reached = pair.profile == "b";
        decider.add(pair);
    }

    EXPECT_EQ(next_api_program(names, api, decider, false, 3), "b");
    EXPECT_EQ(next_api_program(names, api, decider, false, 5), "c");
    EXPECT_EQ(next_api_program(names, api, decider, true, 3), "c");
    EXPECT_EQ(next_api_program(names, {api[0], {"raft/log.cpp"}}, decider, true, 3), "");
}

}  // namespace
}  // namespace squall::harness::compare
