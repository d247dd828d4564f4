// SIGINT and SIGTERM, in every phase of a run: the first heals, stops, judges what there is and
// reports; the second stops at once. Neither leaves anything running.
#include <atomic>
#include <cstdio>
#include <ostream>
#include <signal.h>
#include <string>
#include <string_view>
#include <sys/wait.h>
#include <thread>
#include <tuple>

#include "harness/cli/stop_signals.hpp"
#include "storm.hpp"

namespace squall::harness::cli {
namespace {

/// When the signal comes, and what the run is then worth.
struct Moment {
    const char* name;
    const char* event;  ///< In the history; a path: a file of the run.
    int code;
    const char* note;  ///< In squall's output or in the history.

    friend std::ostream& operator<<(std::ostream& out, const Moment& moment) {
        return out << moment.name;
    }
};

class Interrupted : public Storm {
  protected:
    [[nodiscard]] std::size_t succeeded() const {
        static constexpr std::string_view ok = "\"type\":\"ok\"";
        const std::string all = history();
        std::size_t count = 0;
        for (std::size_t at = all.find(ok); at != std::string::npos; at = all.find(ok, at + 1)) {
            ++count;
        }
        return count;
    }

    [[nodiscard]] bool reached(const std::string& event) const {
        return eventually([&] {
            return event.front() == '/' ? !content_of(run_ + event).empty()
                                        : history().find(event) != std::string::npos;
        });
    }

    void expect_all_reports() const {
        for (const char* file : {"/results.json", "/report.md", "/report.html", "/junit.xml"}) {
            EXPECT_FALSE(content_of(run_ + file).empty()) << file;
        }
    }
};

class InterruptedAt : public Interrupted,
                      public ::testing::WithParamInterface<std::tuple<int, Moment>> {};

std::string name_of(const ::testing::TestParamInfo<std::tuple<int, Moment>>& parameters) {
    const auto& [number, moment] = parameters.param;
    return std::string(number == SIGINT ? "INT_" : "TERM_") + moment.name;
}

TEST_P(InterruptedAt, JudgesWhatThereIsAndReports) {
    const auto& [number, moment] = GetParam();
    // The set-up and the pause last until the signal comes. Many keys prolong the final reads; a
    // signal that misses them must give the same result.
    const std::string name = moment.name;
    const int length_ms = name == "paused" ? 120'000 : 4000;
    const std::string plan = WrittenPlan(std::chrono::milliseconds(length_ms))
                                 .set("keys", 500)
                                 .set("init_timeout_ms", 120'000)
                                 .pause(1, {200, length_ms / 2})
                                 .save(directory_);
    const std::string node = name == "setup" ? node_script("exec sleep 1000") : RAFT_NODE;
    const pid_t squall = start({"run", "--plan", plan, "--node-binary", node, "--out", run_});
    ASSERT_TRUE(reached(moment.event)) << log();
    if (name == "paused") {  // Enough to judge.
        ASSERT_TRUE(eventually([&] { return succeeded() > 200; }));
    }

    kill(squall, number);

    EXPECT_EQ(exit_code(squall), moment.code) << log();
    EXPECT_NE((log() + history()).find(moment.note), std::string::npos) << log();
    EXPECT_TRUE(running().empty()) << to_string(running());
    expect_all_reports();
}

INSTANTIATE_TEST_SUITE_P(
    Signals,
    InterruptedAt,
    ::testing::Combine(::testing::Values(SIGINT, SIGTERM),
                       ::testing::Values(Moment{"setup", "/plan.json", 3, "interrupted while"},
                                         Moment{
                                             "paused", "\"phase\":\"begin\"", 0, "stop requested"},
                                         Moment{"final_reads", "phase: final", 0, ""},
                                         Moment{"judging", "phase: done", 0, ""})),
    name_of);

TEST_F(Interrupted, TwiceStopsAtOnce) {
    const pid_t squall = start({"run", "--faults", "none", "--seed", "1", "--out", run_});
    ASSERT_TRUE(reached("phase: main")) << log();
    ASSERT_TRUE(eventually([&] { return succeeded() > 500; }));
    // Stopped nodes keep the run from finishing between the two requests.
    for (const FoundProcess& node : naming(running(), "/nodes/")) {
        kill(node.id, SIGSTOP);
    }

    // Signals close together are one request, and a third request would end squall without reports.
    kill(squall, SIGINT);
    ASSERT_TRUE(reached("phase: heal")) << log();
    std::this_thread::sleep_for(std::chrono::milliseconds(one_request_ms + 50));
    kill(squall, SIGINT);

    EXPECT_EQ(exit_code(squall), 3) << log();
    EXPECT_NE(log().find("interrupted twice"), std::string::npos) << log();
    EXPECT_TRUE(running().empty()) << to_string(running());
    expect_all_reports();
}

/// `timeout` signals the process and then its group; systemd, by default, every process of a
/// service.
TEST_F(Interrupted, SignalsToEveryProcessAreOneRequestAndNoCrash) {
    const pid_t squall =
        start({"run", "--faults", "none", "--nodes", "3", "--seed", "1", "--out", run_});
    ASSERT_TRUE(reached("phase: main")) << log();
    ASSERT_TRUE(eventually([&] { return succeeded() > 200; }));

    for (const FoundProcess& process : running()) {
        kill(process.id, SIGTERM);
    }
    kill(squall, SIGTERM);

    const int code = exit_code(squall);
    EXPECT_TRUE(code == 0 || code == 2) << code << log();
    EXPECT_NE(history().find("stopped with the run"), std::string::npos) << log();
    EXPECT_TRUE(running().empty()) << to_string(running());
    expect_all_reports();
}

TEST(StopSignals, SecondOneEndsTheJudging) {
    const auto interrupt_twice = [] {
        const std::atomic<int>& requests = watch_stop_signals();
        only_judging_is_left();
        raise(SIGINT);
        raise(SIGTERM);
        std::fprintf(stderr, "%d seen, still here; ", requests.load());
        for (;;) {
            raise(SIGHUP);  // Until it is another request.
        }
    };

    EXPECT_EXIT(interrupt_twice(), ::testing::ExitedWithCode(3), "1 seen, still here.*interrupted");
}

}  // namespace
}  // namespace squall::harness::cli
