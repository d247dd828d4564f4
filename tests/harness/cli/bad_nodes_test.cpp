// Programs that are no good nodes, from the first moment to the last: what the run is worth then,
// and what it says.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <signal.h>
#include <string>
#include <sys/wait.h>
#include <unistd.h>

#include "storm.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

class BadNodes : public Storm {
  protected:
    /// Returns squall's exit code.
    [[nodiscard]] int run_with(const std::string& program,
                               const WrittenPlan& plan = WrittenPlan(std::chrono::seconds(1)),
                               const std::vector<std::string>& more = {}) {
        std::vector<std::string> arguments = {
            "run", "--plan", plan.save(directory_), "--node-binary", program, "--out", run_};
        arguments.insert(arguments.end(), more.begin(), more.end());
        const int code = exit_code(start(arguments), &usage_);
        EXPECT_TRUE(running().empty()) << to_string(running());
        return code;
    }

    void expect_said(const std::string& words) const {
        EXPECT_NE(log().find(words), std::string::npos) << "not said: " << words << "\n" << log();
    }

    rusage usage_{};
};

TEST_F(BadNodes, MissingProgramIsVoid) {
    EXPECT_EQ(run_with(directory_ + "/missing"), 3);
    expect_said("/missing: No such file or directory; build it or name another");
}

TEST_F(BadNodes, ProgramThatMayNotBeExecutedIsVoid) {
    std::ofstream(directory_ + "/file") << "text";

    EXPECT_EQ(run_with(directory_ + "/file"), 3);
    expect_said("/file: Permission denied; build it or name another");
}

TEST_F(BadNodes, DirectoryAsAProgramIsVoid) {
    EXPECT_EQ(run_with(directory_), 3);
    expect_said("is not a file");
}

TEST_F(BadNodes, FileThatIsNoProgramIsVoid) {
    std::ofstream(directory_ + "/file") << "text";
    fs::permissions(directory_ + "/file", fs::perms::owner_all);

    EXPECT_EQ(run_with(directory_ + "/file"), 3);
    expect_said("cannot start " + directory_ + "/file");
}

TEST_F(BadNodes, DyingAtStartIsVoidWithTheLastWords) {
    EXPECT_EQ(run_with(node_script("echo no licence >&2; exit 7")), 3);
    expect_said("ended at the start with exit code 7");
    expect_said("no licence");
}

TEST_F(BadNodes, APanicAtTheStartIsACrashUnlessAPortWasTaken) {
    const auto panicking = [this](const std::string& message) {
        fs::remove_all(run_);
        return run_with(
            node_script("printf 'panicked at src/a.rs:7:1:\\n" + message + "\\n' >&2; exit 101"));
    };

    EXPECT_EQ(panicking("no peers"), 1);
    expect_said("panicked at src/a.rs:7: no peers");
    EXPECT_EQ(panicking("Address already in use"), 3);
}

TEST_F(BadNodes, AddressThatSomebodyTookIsVoidAndNamed) {
    // Another program gets the address between our choice and the node's start.
    const std::string script = node_script(R"sh(
        case "$2" in 2)
            python3 -c "
import socket, sys, time
host, port = sys.argv[1].split(':')
taken = socket.socket()
taken.bind((host, int(port)))
taken.listen()
open('$TMPDIR/taken', 'w')
time.sleep(60)" "$8" &
            until [ -e "$TMPDIR/taken" ]; do sleep 0.05; done;;
        esac
        exec "$node" "$@")sh");

    EXPECT_EQ(run_with(script), 3);
    expect_said("ended at the start with exit code 1");
    expect_said("in use");
}

TEST_F(BadNodes, FloodOfOutputIsBoundedAndSaid) {
    const std::string script = node_script(
        "case \"$2\" in 2) yes flooding the log of this node >&2 & ;; esac\n"
        "exec \"$node\" \"$@\"");
    std::uintmax_t largest = 0;

    const std::string plan =
        WrittenPlan(std::chrono::seconds(3)).set("min_ok", 100).save(directory_);
    const pid_t squall = start({"run", "--plan", plan, "--node-binary", script, "--out", run_});
    while (waitid(P_PID, static_cast<id_t>(squall), nullptr, WEXITED | WNOHANG | WNOWAIT) == 0 &&
           !running().empty()) {
        std::error_code error;
        const auto size = fs::file_size(run_ + "/nodes/2/log", error);
        largest = error ? largest : std::max(largest, size);
        if (largest > std::uintmax_t{4} << 30U) {
            kill(squall, SIGKILL);
        }
        usleep(20'000);
    }
    const int code = exit_code(squall, &usage_);

    EXPECT_EQ(code, 0) << log();
    expect_said("n2 wrote more than 64 MiB to its log");
    EXPECT_NE(content_of(run_ + "/results.json").find("n2 wrote more than"), std::string::npos);
    EXPECT_LT(largest, std::uintmax_t{2} << 30U);
    EXPECT_LT(fs::file_size(run_ + "/nodes/2/log"), std::uintmax_t{65} << 20U);
    EXPECT_LT(usage_.ru_maxrss, 1 << 20U);  // KiB.
    EXPECT_TRUE(running().empty()) << to_string(running());
}

TEST_F(BadNodes, FlippedBitInTheLogIsAFindingWithTheNodesReason) {
    // The segment is preallocated, so only non-zero bytes show that records follow the damage. The
    // damage is longer than a record's padding, which has no checksum. A kill can interrupt the
    // script, so every start repeats it.
    const std::string script = node_script(R"sh(
        for log in "$TMPDIR/../run/nodes/$2/data"/wal-*; do
            if [ -e "$log" ] && [ "$(head -c 8192 "$log" | tr -d '\0' | wc -c)" -gt 1000 ]; then
                printf flipflipflip | dd of="$log" bs=1 seek=300 conv=notrunc
            fi
        done
        exec "$node" "$@")sh");

    WrittenPlan plan(std::chrono::minutes(2));
    plan.set("snapshot_interval", 100'000).rotate(&WrittenPlan::kill);

    EXPECT_EQ(run_with(script, plan, {"--until-check", "no-crash"}), 1);
    expect_said("ended by itself: exit code 3");
    expect_said("damaged record");
}

TEST_F(BadNodes, CrashDuringTeardownIsAFinding) {
    const std::string script =
        node_script("\"$node\" \"$@\" & trap 'echo lost in shutdown >&2; exit 5' TERM; wait");

    EXPECT_EQ(run_with(script), 1);
    expect_said("ended by itself: exit code 5 during teardown");
    expect_said("lost in shutdown");
}

TEST_F(BadNodes, DeathBySignalDuringTeardownIsAFinding) {
    const std::string script = node_script("\"$node\" \"$@\" & trap 'kill -SEGV $$' TERM; wait");

    EXPECT_EQ(run_with(script), 1);
    expect_said("ended by itself: signal 11 (Segmentation fault) during teardown");
}

TEST_F(BadNodes, DeafnessToSigtermIsSaidAndNoFinding) {
    const std::string script =
        node_script("\"$node\" \"$@\" & trap : TERM; while :; do sleep 0.1; done");

    EXPECT_EQ(run_with(script, WrittenPlan(std::chrono::seconds(4))), 0) << log();
    expect_said("n1 did not end within 1 s of SIGTERM and was killed");
}

TEST_F(BadNodes, WrapperAroundTheNodeIsKilledAndPausedWithIt) {
    const std::string script = node_script("\"$node\" \"$@\" & wait");

    WrittenPlan plan(std::chrono::seconds(5));
    plan.kill(1, {1000, 1000}).pause(2, {3000, 1000});

    EXPECT_EQ(run_with(script, plan), 0) << log();
}

}  // namespace
}  // namespace squall::harness::cli
