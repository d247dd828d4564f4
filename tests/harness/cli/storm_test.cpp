// The two commands of the README, short: a storm that a correct cluster survives, and a bug that is
// convicted. And what is no bug: a machine that is full, crowded or busy.
#include "storm.hpp"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <ostream>
#include <signal.h>
#include <string>
#include <sys/mount.h>
#include <thread>
#include <unistd.h>

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

TEST_F(Storm, CorrectClusterSurvives) {
    const std::string run = directory_ + "/run";

    const int code = exit_code(
        start({"run", "--time-limit", "12", "--min-ok", "100", "--seed", "7", "--out", run}));

    EXPECT_EQ(code, 0) << log();
    EXPECT_NE(content_of(run + "/results.json").find("\"verdict\": \"valid\""), std::string::npos);
    EXPECT_FALSE(content_of(run + "/report.md").empty());
    EXPECT_TRUE(running().empty()) << to_string(running());
    EXPECT_EQ(check(run), 0) << log();
}

TEST_F(Storm, MembersAndLeadersChangeOnRequest) {
    // A transfer to the current leader has no effect, so there are two with different targets.
    const std::string plan = WrittenPlan(std::chrono::seconds(9))
                                 .set("min_ok", 100)
                                 .change_member(1, "leader", {1000, 1500})
                                 .change_member(3, "removed", {2500, 1500})
                                 .change_member(2, "leader", {5000, 1500})
                                 .change_member(1, "learner", {6500, 2000})
                                 .save(directory_);

    const int code = exit_code(start({"run", "--plan", plan, "--out", run_}));

    EXPECT_EQ(code, 0) << log();
    EXPECT_NE(log().find("members changed"), std::string::npos) << log();
}

TEST_F(Storm, OperatorProceduresLeaveTheClusterValid) {
    const std::string plan =
        WrittenPlan(std::chrono::seconds(13))
            .set("min_ok", 100)
            .operate({{"nodes", {2, 3}}, {"way", "joining"}}, {0, 1500})
            .operate({{"nodes", {1}}, {"way", "replaced"}, {"id", "same"}}, {2500, 1500})
            .operate({{"nodes", {2}},
                      {"way", "replaced"},
                      {"id", "new"},
                      {"new_address", true},
                      {"priority", 2}},
                     {4500, 1500})
            .operate({{"nodes", {3}},
                      {"way", "voter"},
                      {"new_address", true},
                      {"absent_joiner", true},
                      {"timing_percent", 120}},
                     {7000, 1500})
            .operate({{"nodes", {3}}, {"way", "wiped"}}, {10000, 1500})
            .save(directory_);

    const int code = exit_code(start({"run", "--plan", plan, "--out", run_}));

    EXPECT_EQ(code, 0) << log();
    EXPECT_NE(content_of(run_ + "/nodes/1/log").find("members index=0 voters=1 "),
              std::string::npos);
}

TEST_F(Storm, OperatorMistakesLeaveTheClusterValid) {
    const auto mistake = [](int node, const char* name, const char* way = "voter") {
        return nlohmann::json{{"nodes", {node}}, {"way", way}, {"mistake", name}, {"choice", 1}};
    };
    const std::string plan = WrittenPlan(std::chrono::seconds(9))
                                 .set("min_ok", 100)
                                 .operate(mistake(1, "old-machine", "replaced"), {1000, 2000})
                                 .operate(mistake(2, "foreign"), {4000, 4000})
                                 .operate(mistake(3, "damage"), {4500, 3500})
                                 .save(directory_);

    EXPECT_EQ(exit_code(start({"run", "--plan", plan, "--out", run_})), 0) << log();
    EXPECT_NE(content_of(run_ + "/results.json").find("stray-machines"), std::string::npos);
}

class StormOfWorkload : public Storm, public ::testing::WithParamInterface<const char*> {};

TEST_P(StormOfWorkload, IsValidOnACorrectCluster) {
    const std::string run = directory_ + "/run";

    const int code = exit_code(start({"run",
                                      "--workload",
                                      GetParam(),
                                      "--faults",
                                      "none",
                                      "--time-limit",
                                      "4",
                                      "--min-ok",
                                      "100",
                                      "--seed",
                                      "1",
                                      "--out",
                                      run}));

    EXPECT_EQ(code, 0) << log();
    EXPECT_NE(content_of(run + "/results.json").find("claimed-order"), std::string::npos);
}

INSTANTIATE_TEST_SUITE_P(All, StormOfWorkload, ::testing::Values("append", "set", "counter"));

/// A bug, the fault that exposes it, and the check that detects it.
struct Convicted {
    const char* bug;
    WrittenPlan::Fault fault;
    std::string check;

    friend std::ostream& operator<<(std::ostream& out, const Convicted& convicted) {
        return out << convicted.bug;
    }
};

class StormWithBug : public Storm, public ::testing::WithParamInterface<Convicted> {};

// The fault repeats until the check fails, which takes one to three rounds.
TEST_P(StormWithBug, IsConvicted) {
    const Convicted& convicted = GetParam();
    const std::string plan = WrittenPlan(std::chrono::minutes(2))
                                 .set("bug", convicted.bug)
                                 .rotate(convicted.fault)
                                 .save(directory_);

    const int code =
        exit_code(start({"run", "--plan", plan, "--until-check", convicted.check, "--out", run_}));

    EXPECT_EQ(code, 1) << log();
    EXPECT_NE(log().find("ended by a violation"), std::string::npos) << log();
    if (convicted.check == "linearizable") {
        EXPECT_EQ(check(run_), 1) << log();
    }
}

INSTANTIATE_TEST_SUITE_P(
    Zoo,
    StormWithBug,
    ::testing::Values(Convicted{"stale-read", &WrittenPlan::isolate, "linearizable"},
                      Convicted{"ack-before-commit", &WrittenPlan::isolate, "linearizable"},
                      Convicted{"term-not-persisted", &WrittenPlan::kill, "durable-hard-state"}),
    [](const auto& parameters) {
        std::string name = parameters.param.bug;
        std::replace(name.begin(), name.end(), '-', '_');
        return name;
    });

TEST_F(Storm, FullDiskIsVoidNotABug) {
    const std::string disk = directory_ + "/disk";
    fs::create_directory(disk);
    if (mount("tmpfs", disk.c_str(), "tmpfs", 0, "size=96m") != 0) {
        GTEST_SKIP() << "needs root to mount a small disk";
    }
    // Five preallocated logs of 16 MiB leave little for histories and traces.
    const std::string plan =
        WrittenPlan(std::chrono::minutes(4)).set("nodes", 5).set("rate", 0).save(directory_);
    const int code = exit_code(start({"run", "--plan", plan, "--out", disk + "/run"}));
    umount2(disk.c_str(), MNT_DETACH);

    EXPECT_EQ(code, 3) << log();
    EXPECT_NE(log().find("o space left"), std::string::npos) << log();
}

TEST_F(Storm, TwoAtOnceDoNotMeet) {
    const std::string plan = WrittenPlan(std::chrono::seconds(5))
                                 .set("min_ok", 100)
                                 .kill(1, {1000, 1000})
                                 .pause(2, {3000, 1000})
                                 .save(directory_);

    const pid_t one = start({"run", "--plan", plan, "--out", directory_ + "/one"});
    const pid_t other = start({"run", "--plan", plan, "--out", directory_ + "/other"});

    EXPECT_EQ(exit_code(one), 0) << log();
    EXPECT_EQ(exit_code(other), 0) << log();
}

/// A busy machine makes a cluster slow, not wrong. Coverage requires writes in a fifth of the
/// seconds, so within five seconds, the write that the first fault waits for is enough.
TEST_F(Storm, BesideCpuHogsIsNeverInvalid) {
    std::vector<pid_t> hogs;
    for (unsigned i = 0; i < 2 * std::thread::hardware_concurrency(); ++i) {
        hogs.push_back(fork());
        if (hogs.back() == 0) {
            alarm(60);  // Whatever happens to us.
            for (std::atomic<unsigned> spins = 0;; ++spins) {
            }
        }
    }

    const int code = exit_code(start({"run",
                                      "--time-limit",
                                      "5",
                                      "--min-ok",
                                      "100",
                                      "--interval",
                                      "1",
                                      "--seed",
                                      "1",
                                      "--out",
                                      run_}));
    for (const pid_t hog : hogs) {
        kill(hog, SIGKILL);
        static_cast<void>(exit_code(hog));
    }

    EXPECT_EQ(code, 0) << log();
}

}  // namespace
}  // namespace squall::harness::cli
