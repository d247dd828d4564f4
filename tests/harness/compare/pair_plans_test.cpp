#include "harness/jobs/compare/pair_plans.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/jobs/compare/real_programs.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::compare {
namespace {

using ::testing::ElementsAre;

constexpr const char* diff = R"(diff --git a/raft/election.cpp b/raft/election.cpp
index 1..2 100644
--- a/raft/election.cpp
+++ b/raft/election.cpp
@@ -12,0 +13,2 @@ void Core::Impl::campaign() {
+    ++ term;
+++ b/raft/not_a_file.cpp
@@ -40 +43 @@ bool Core::Impl::up_to_date(LogId last) const {
-    return a;
--- a/raft/nor_this.cpp
@@ -50 +53 @@ bool Core::Impl::up_to_date(LogId last) const {
-x
+y
diff --git a/raft/gone.cpp b/raft/gone.cpp
deleted file mode 100644
--- a/raft/gone.cpp
+++ /dev/null
@@ -1,2 +0,0 @@
-a
-b
)";

TEST(Changes, NamesFilesAndFunctionsOnce) {
    const std::vector<ChangedFile> changes = changes_in(diff);

    ASSERT_EQ(changes.size(), 2U);
    EXPECT_EQ(changes[0].path, "raft/election.cpp");
    EXPECT_THAT(changes[0].functions,
                ElementsAre("void Core::Impl::campaign() {",
                            "bool Core::Impl::up_to_date(LogId last) const {"));
    EXPECT_EQ(changes[0].lines, 6U);
    EXPECT_EQ(changes[1].path, "raft/gone.cpp");
    EXPECT_EQ(changes[1].lines, 2U);
}

TEST(Changes, BearAnything) {
    EXPECT_TRUE(changes_in("").empty());
    EXPECT_TRUE(changes_in("@@ -1 +1 @@ f\n+++\n--- \n+++ /dev/null\n@@").empty());
    EXPECT_EQ(changes_in("+++ b/x\n@@ -1,99999999999999999999 +1 @@ f\n+a\n").size(), 1U);
    EXPECT_EQ(changes_in(std::string("+++ b/x\n@@ -") + std::string(100'000, '9')).size(), 1U);
    std::string many;
    for (std::size_t i = 0; i <= changed_files_max; ++i) {
        many += "+++ b/x\n";
    }
    EXPECT_THROW(static_cast<void>(changes_in(many)), Failure);
}

TEST(Changes, WhatIsOutsideOfTheRaftIsTold) {
    EXPECT_THAT(outside_raft({"raft/core.cpp", "raftish/a", "harness/verdict/judge/judge.cpp"}),
                ElementsAre("raftish/a", "harness/verdict/judge/judge.cpp"));
}

TEST(Budget, GoesToProcessesIfTheSimulatorRunsNoChangedFile) {
    EXPECT_TRUE(needs_only_processes({{"raft/node/node.cpp", {}, 1}, {"raft/README.md", {}, 1}}));
    EXPECT_FALSE(needs_only_processes({{"raft/node/node.cpp", {}, 1}, {"raft/core.cpp", {}, 1}}));
    EXPECT_FALSE(needs_only_processes({}));
}

TEST(Mixes, ThoseOfTheFirstReleaseAreRefusedWithARemedy) {
    for (const char* mix : {"elections", "transactions", "near no-uptodate"}) {
        EXPECT_THAT([&] { return plan_of_mix(mix, 1, {}).has_value(); },
                    ::testing::ThrowsMessage<UsageError>(::testing::HasSubstr("--plan")));
    }
}

TEST(Mixes, GiveReadablePlans) {
    for (const char* mix : {"general", "short", "short-elections", "short-leases"}) {
        for (std::uint64_t seed = 1; seed <= 20; ++seed) {
            const std::string text = to_json(plan_of_mix(mix, seed, {}).value());
            EXPECT_EQ(to_json(plan_from_json(text, "plan")), text) << mix << seed;
        }
    }
    EXPECT_FALSE(plan_of_mix("branch", 1, {}));
}

TEST(Neighbours, KeepTheFaults) {
    const Plan plan = plan_of_mix("short", 7, {}).value();
    const Plan other = neighbour(plan, 1);
    EXPECT_NE(other.seed, plan.seed);
    EXPECT_NE(neighbour(plan, 2).seed, other.seed);
    ASSERT_EQ(other.faults.size(), plan.faults.size());
    EXPECT_EQ(other.nodes, plan.nodes);
}

}  // namespace
}  // namespace squall::harness::compare
