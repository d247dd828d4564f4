// squall is killed, at any moment and whichever of its processes it is: nothing is left of it but
// the directory of the run, whose history can be checked.
#include <algorithm>
#include <array>
#include <filesystem>
#include <netinet/in.h>
#include <random>
#include <signal.h>
#include <string>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "storm.hpp"
#include "tests/test_settings.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

class Killed : public Storm {
  protected:
    /// What the processes of this test hold. Other programs on the machine are not looked at.
    struct Resources {
        std::set<std::string> sockets;
        std::set<std::string> shared_memory;
    };

    [[nodiscard]] Resources resources() const {
        const std::vector<FoundProcess> alive = running();
        return {listening(alive), shared_memory_of(alive)};
    }

    [[nodiscard]] bool a_node_is_stopped() const {
        return std::ranges::any_of(running(), [](const auto& each) { return each.state == 'T'; });
    }

    [[nodiscard]] bool reached(const std::string& event) const {
        return eventually([&] { return history().find(event) != std::string::npos; });
    }

    /// Has it, though nobody has reaped it? Then its id is still its own.
    [[nodiscard]] static bool ended(pid_t pid) {
        siginfo_t info{};
        waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOHANG | WNOWAIT);
        return info.si_pid == pid;
    }

    void expect_nothing_left(const Resources& held) const {
        EXPECT_TRUE(nothing_left()) << to_string(running());
        // A process that exits loses its environment before its sockets.
        for (const std::string& socket : held.sockets) {
            EXPECT_TRUE(eventually([&] { return !listening().contains(socket); })) << socket;
        }
        for (const std::string& path : held.shared_memory) {
            EXPECT_FALSE(fs::exists(path)) << path;
        }
        EXPECT_TRUE(fs::is_empty(directory_ + "/tmp"));
    }
};

/// The detector itself: it finds a stopped process in a session of its own, and its socket.
TEST_F(Killed, LeftoversAreFound) {
    const pid_t leftover = fork();
    if (leftover == 0) {
        setsid();
        setenv("SQUALL_TEST_MARK", directory_.c_str(), 1);
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        const int listener = socket(AF_INET, SOCK_STREAM, 0);
        const bool listens =
            bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0 &&
            listen(listener, 1) == 0;
        if (listens) {
            execlp("sh", "sh", "-c", "kill -STOP $$", nullptr);
        }
        _exit(127);
    }
    const bool found =
        eventually([&] { return running().size() == 1 && running().front().state == 'T'; });
    const std::size_t sockets = listening(running()).size();

    kill(leftover, SIGKILL);
    static_cast<void>(exit_code(leftover));
    EXPECT_TRUE(found);
    EXPECT_EQ(sockets, 1U);
    EXPECT_TRUE(running().empty());
}

/// Where in the course of a run it is killed, and how much later at most.
struct Landmark {
    const char* name;
    const char* event;  ///< In the history, or the name of a file of the run; nullptr: the start.
    int later_ms_max;
    bool after_main = false;  ///< The run may end by itself before the signal arrives.
};

TEST_F(Killed, LeavesNothingAtAnyMoment) {
    constexpr Landmark set_up{"set-up", nullptr, 300};
    constexpr Landmark starting{"nodes starting", "/nodes/3/log", 150};
    constexpr Landmark main{"main", "phase: main", 900};
    constexpr Landmark paused{"paused", "\"pause\",\"phase\":\"begin\"", 30};
    constexpr Landmark faulty{"faulty", "\"phase\":\"begin\"", 200};
    constexpr Landmark settle{"settle", "phase: settle", 500, true};
    constexpr Landmark final_reads{"final reads", "phase: final", 60, true};
    constexpr Landmark teardown{"teardown", "phase: done", 60, true};
    constexpr Landmark judging{"judging", "/realised.json", 20, true};
    constexpr std::array landmarks = {
        set_up, starting, main, paused, faulty, settle, final_reads, teardown, judging, set_up};
    const std::size_t moments = test_settings::long_tests() ? 50 : landmarks.size();
    std::mt19937_64 random(test_settings::seed());

    for (std::size_t i = 0; i < moments && !HasFailure(); ++i) {
        const Landmark& landmark = landmarks[i % landmarks.size()];
        const auto later =
            static_cast<unsigned>(random()) % static_cast<unsigned>(landmark.later_ms_max * 1000);
        SCOPED_TRACE(std::string(landmark.name) + " and " + std::to_string(later) + " us");
        const int length_ms = landmark.after_main ? 1000 : 120'000;
        const std::string plan = WrittenPlan(std::chrono::milliseconds(length_ms))
                                     .kill(1, {200, 100})
                                     .pause(2, {400, length_ms - 500})
                                     .save(directory_);
        const pid_t squall = start({"run", "--plan", plan, "--out", run_});
        const std::string event = landmark.event == nullptr ? "" : landmark.event;
        ASSERT_TRUE(eventually([&] {
            return event.starts_with('/') ? fs::exists(run_ + event)
                                          : history().find(event) != std::string::npos;
        })) << log();
        if (landmark.name == paused.name) {
            ASSERT_TRUE(eventually([&] { return a_node_is_stopped(); })) << log();
        }
        usleep(later);
        const Resources held = resources();
        EXPECT_TRUE(landmark.after_main || !ended(squall)) << log();

        kill(squall, SIGKILL);
        waitpid(squall, nullptr, 0);

        expect_nothing_left(held);
        std::error_code ignored;
        fs::remove_all(run_, ignored);
    }
}

TEST_F(Killed, HistoryUpToThenIsCheckable) {
    const std::string plan = WrittenPlan(std::chrono::minutes(2))
                                 .set("nodes", 5)
                                 .pause(2, {1000, 100'000})
                                 .save(directory_);
    const pid_t squall = start({"run", "--plan", plan, "--out", run_});
    ASSERT_TRUE(reached(R"("phase":"begin")")) << log();
    ASSERT_TRUE(reached(R"("type":"ok")")) << log();
    EXPECT_EQ(naming(running(), "/nodes/").size(), 5U) << to_string(running());

    kill(squall, SIGKILL);
    static_cast<void>(exit_code(squall));

    EXPECT_TRUE(nothing_left()) << to_string(running());
    EXPECT_EQ(check(run_), 0) << log();
}

/// Nodes whose real program hides: in the background, in a session of its own.
TEST_F(Killed, ChildrenOfNodesAreEndedToo) {
    const std::string script = node_script("setsid \"$node\" \"$@\" & exec sleep 1000");
    const pid_t squall =
        start({"run", "--faults", "none", "--seed", "1", "--node-binary", script, "--out", run_});
    ASSERT_TRUE(reached("phase: main")) << log();
    const std::vector<FoundProcess> alive = running();
    ASSERT_EQ(naming(alive, "sleep 1000").size(), 5U) << to_string(alive);
    ASSERT_EQ(naming(alive, RAFT_NODE).size(), 5U) << to_string(alive);
    const Resources held = resources();

    kill(squall, SIGKILL);
    static_cast<void>(exit_code(squall));

    expect_nothing_left(held);
}

TEST_F(Killed, ChildrenOfNodesDoNotOutliveANormalEndEither) {
    const std::string script = node_script("setsid sleep 1000 & exec \"$node\" \"$@\"");
    const std::string plan = WrittenPlan(std::chrono::seconds(4)).save(directory_);

    const int code =
        exit_code(start({"run", "--plan", plan, "--node-binary", script, "--out", run_}));

    EXPECT_EQ(code, 0) << log();
    EXPECT_TRUE(running().empty()) << to_string(running());
}

TEST_F(Killed, WhatWasRunningBeforeIsLeftAlone) {
    // The shell's own child becomes squall's when the shell becomes squall.
    const pid_t shell = fork();
    if (shell == 0) {
        setenv("SQUALL_TEST_MARK", directory_.c_str(), 1);
        const std::string line = "sleep 1000 & exec " SQUALL_PROGRAM
                                 " run --nodes 3 --time-limit 4 --faults none --seed 1 --out " +
                                 run_ + " > " + directory_ + "/squall.log 2>&1";
        execl("/bin/sh", "sh", "-c", line.c_str(), nullptr);
        _exit(127);
    }

    EXPECT_EQ(exit_code(shell), 0) << log();

    const std::vector<FoundProcess> alive = running();
    ASSERT_EQ(alive.size(), 1U) << to_string(alive);
    EXPECT_EQ(naming(alive, "sleep 1000").size(), 1U);
}

/// Of squall's three processes those two that are not the one that the user started.
class KilledInside : public Killed, public ::testing::WithParamInterface<const char*> {};

TEST_P(KilledInside, IsVoidAndLeavesNothing) {
    const std::string script = node_script("setsid \"$node\" \"$@\" & wait");
    const pid_t squall =
        start({"run", "--faults", "none", "--seed", "1", "--node-binary", script, "--out", run_});
    ASSERT_TRUE(reached("phase: main")) << log();
    const std::vector<FoundProcess> alive = running();
    const std::string name = GetParam();
    const auto victim = std::find_if(alive.begin(), alive.end(), [&](const auto& process) {
        return process.id != squall &&
               content_of("/proc/" + std::to_string(process.id) + "/comm") == name + "\n";
    });
    ASSERT_NE(victim, alive.end()) << to_string(alive);

    const Resources held = resources();
    kill(victim->id, SIGKILL);

    EXPECT_EQ(exit_code(squall), 3) << log();
    EXPECT_NE(log().find("ended by signal 9"), std::string::npos) << log();
    if (name == "reaper") {
        // Without it only what stays in its session can be found.
        for (const FoundProcess& process : naming(running(), RAFT_NODE)) {
            kill(process.id, SIGKILL);
        }
    }
    expect_nothing_left(held);
}

INSTANTIATE_TEST_SUITE_P(Processes,
                         KilledInside,
                         ::testing::Values("squall", "reaper"),
                         [](const auto& parameters) { return std::string(parameters.param); });

}  // namespace
}  // namespace squall::harness::cli
