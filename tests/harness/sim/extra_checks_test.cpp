// The checks of Plan::extra_checks, with broken systems and their correct twins.
#include <algorithm>

#include <gtest/gtest.h>

#include "harness/drivers/sim/extra/input_rules.hpp"
#include "harness/drivers/sim/extra/storage_rules.hpp"
#include "harness/drivers/sim/extra/virtual_kernel.hpp"
#include "harness/drivers/sim/simulate.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/search/short_plan.hpp"
#include "harness/support/failure.hpp"
#include "raft/storage/posix_disk.hpp"

namespace squall::harness::sim {
namespace {

/// Returns the rules, reasons and deviations of the named check over some seeds of a calm cluster.
std::string findings(const std::string& name, const std::string& bug) {
    std::string reasons;
    bool judged = false;
    for (std::uint64_t seed = 1; seed <= 24; ++seed) {
        Plan plan;
        plan.seed = seed;
        plan.nodes = 3;
        plan.rate = 20;
        plan.time_limit = std::chrono::seconds(2);
        plan.snapshot_interval = 10;
        plan.followers_serve = seed % 2 == 0;
        plan.bug = bug;
        plan.extra_checks = {name};
        for (const checker::Check& check : simulate(plan).record.trace_checks) {
            judged = judged || (check.name == name && !check.idle);
            reasons += check.name == name ? check.rule + check.reason : "";
            for (const std::string& deviation : check.deviations) {
                reasons += deviation;
            }
        }
    }
    return judged ? reasons : "never judged";
}

TEST(ExtraChecks, TheCorrectBuildPassesEach) {
    for (const std::string_view name : extra_check_names) {
        EXPECT_EQ(findings(std::string(name), ""), "") << name;
    }
}

// A deliberate change of policy must also update the condition that describes it.
TEST(ExtraChecks, TheCorrectBuildFollowsItsPoliciesUnderFaults) {
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        Plan plan = search::short_plan(swarm_plan(seed), {});
        plan.extra_checks = {extra_check_names.begin(), extra_check_names.end()};
        for (const checker::Check& check : simulate(plan).record.trace_checks) {
            EXPECT_EQ(check.rule, "") << seed << ": " << check.reason;
            EXPECT_EQ(check.deviations, std::vector<std::string>()) << seed;
        }
    }
}

TEST(ExtraChecks, InjectedBugsFailWithoutAnyFault) {
    if (!raft::zoo::Bugs::compiled_in) {
        GTEST_SKIP();
    }
    EXPECT_NE(findings("features", "no-dedup").find("repeated-request"), std::string::npos);
    EXPECT_NE(findings("storage-rules", "term-not-persisted").find("different term or vote"),
              std::string::npos);
}

TEST(ExtraChecks, APlanKeepsThemAndRejectsUnknownNames) {
    Plan plan;
    EXPECT_EQ(to_json(plan).find("extra_checks"), std::string::npos);
    plan.extra_checks = {"features"};
    EXPECT_EQ(plan_from_json(to_json(plan), "plan").extra_checks, plan.extra_checks);
    plan.extra_checks = {"feature"};
    EXPECT_THROW(static_cast<void>(plan_from_json(to_json(plan), "plan")), Failure);
}

TEST(VirtualKernel, EveryFailedCallStopsTheDiskAndLeaksNothing) {
    std::uint64_t failures = 0;
    for (bool failed = true; failed; ++failures) {
        raft::storage::MemoryDisk memory;
        VirtualKernel kernel(memory, 5);
        kernel.fail_call(failures);
        failed = false;
        try {
            raft::storage::PosixDisk disk(VirtualKernel::directory, kernel);
            const auto file = disk.open("a", true);
            file->allocate(100);
            file->write(3, "hello");
            file->sync_data();
            disk.rename("a", "b");
            disk.sync_directory();
            EXPECT_EQ(file->read(3, 5), "hello");
            EXPECT_EQ(disk.list(), (std::vector<std::string>{"b", "lock"}));
        } catch (const raft::storage::DiskError&) {
            failed = true;
        }
        EXPECT_EQ(failed, kernel.failed() != nullptr) << failures;
        EXPECT_EQ(kernel.misuse(), "");
    }
    EXPECT_GT(failures, 15U);
}

TEST(VirtualKernel, ReportsLeakedAndTwiceClosedDescriptors) {
    raft::storage::MemoryDisk memory;
    VirtualKernel kernel(memory, 5);
    {
        const raft::storage::PosixDisk disk(VirtualKernel::directory, kernel);
        EXPECT_EQ(kernel.misuse(), "left a file descriptor open");
    }
    kernel.close(1);
    EXPECT_EQ(kernel.misuse(), "closed a file descriptor that was not open");
}

TEST(VirtualKernel, TellsItsOwnLimitsFromMistakes) {
    raft::storage::MemoryDisk memory;
    VirtualKernel kernel(memory, 5);
    const std::string bad = "fsync: " + std::generic_category().message(EBADF);
    EXPECT_TRUE(kernel.is_beyond_model(bad));
    EXPECT_FALSE(kernel.is_beyond_model("fsync: " + std::generic_category().message(EIO)));
    EXPECT_EQ(kernel.fsync(7), -1);
    EXPECT_FALSE(kernel.is_beyond_model(bad));
}

TEST(StorageRules, ASpareSegmentIsOnlyADeviation) {
    for (const bool removed : {true, false}) {
        raft::storage::MemoryDisk disk;
        for (const char* name : {"wal-1", "wal-2"}) {
            disk.open(name, true)->write(8, "\1");
        }
        StorageRules rules(1);
        std::array<raft::Persist, 1> batch;
        batch[0].snapshot.emplace();
        batch[0].compact_to = 5;
        rules.after_write(disk, batch, {});
        if (removed) {
            disk.remove("wal-1");
        }
        rules.after_write(disk, batch, {});

        EXPECT_EQ(rules.check().verdict, checker::Verdict::valid);
        EXPECT_EQ(rules.check().deviations.empty(), removed);
    }
}

TEST(InputRules, AnInvalidMessageMustChangeNothing) {
    const auto reason = [](bool counted, raft::Index last, bool answered) {
        raft::Status after;
        after.refusals.bad_content = counted ? 1 : 0;
        after.last = last;
        raft::replica::Output output;
        output.messages.resize(answered ? 1 : 0, {2, 1, raft::HeartbeatReply{1, 0}});
        InputRules rules(1);
        rules.delivered({{1, 2, raft::Heartbeat{}}, "a defect"}, {}, after, output, {});
        EXPECT_EQ(rules.check().deviations.empty(), counted);
        return rules.check().reason;
    };

    EXPECT_EQ(reason(true, 0, false), "");
    EXPECT_EQ(reason(false, 0, false), "");
    EXPECT_NE(reason(true, 1, false).find("a heartbeat with a defect"), std::string::npos);
    EXPECT_NE(reason(true, 0, true).find("acted on"), std::string::npos);
}

}  // namespace
}  // namespace squall::harness::sim
