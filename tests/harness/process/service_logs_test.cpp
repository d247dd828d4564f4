#include "harness/drivers/process/service/service_logs.hpp"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "checker/trace/trace.hpp"
#include "harness/drivers/process/node/node_logs.hpp"
#include "support.hpp"

namespace squall::harness::process::test {

namespace {

class Logs : public ::testing::Test {
  protected:
    ServiceLogs watched(std::map<std::string, std::string> role_lines,
                        const std::string& failure = "") {
        services::Description service;
        if (!failure.empty()) {
            service.failure_lines.emplace_back(failure, Pattern(failure));
        }
        service.role_lines = std::move(role_lines);
        ServiceLogs logs(service);
        for (const history::NodeId node : {1U, 2U}) {
            std::filesystem::create_directories(folder(node) + "/trace");
            logs.watch(node, folder(node));
            logs.begin_life(node);
        }
        return logs;
    }

    [[nodiscard]] std::string folder(history::NodeId node) const {
        return directory / std::to_string(node);
    }

    void say(history::NodeId node, const std::string& line) const {
        std::ofstream(folder(node) + "/log", std::ios::app) << line << "\n";
    }

    /// "leader 3", for each event of a trace.
    [[nodiscard]] std::vector<std::string> traced(history::NodeId node) const {
        std::vector<std::string> roles;
        for (const auto& record : checker::load_traces(folder(node) + "/trace").records) {
            if (const auto* role = std::get_if<checker::TraceRole>(&record.body)) {
                roles.push_back(role->role + " " + std::to_string(role->term));
            }
        }
        return roles;
    }

    TemporaryDirectory directory;
};

}  // namespace

TEST_F(Logs, TellRolesAndKeepThemAsTraces) {
    ServiceLogs logs = watched({{"leader", "leads term (\\d+)"},
                                {"follower", "follows"},
                                {"candidate", "stands in term (\\d+)"}});
    EXPECT_EQ(logs.role(1).name, "unknown");

    say(1, "stands in term 3");
    say(1, "something else");
    say(2, "follows");
    logs.look();
    EXPECT_EQ(logs.role(1).name, "candidate");
    EXPECT_EQ(logs.role(2).name, "follower");
    say(1, "leads term 3");
    logs.look();
    EXPECT_EQ(logs.role(1).name, "leader");
    EXPECT_EQ(logs.role(1).term, 3U);
    say(1, "follows");
    logs.look();

    EXPECT_EQ(traced(1),
              (std::vector<std::string>{"follower 0", "candidate 3", "leader 3", "follower 3"}));
}

TEST_F(Logs, WhoeverLedBeforeDoesNotLeadAnyMore) {
    ServiceLogs logs = watched({{"leader", "I lead"}});
    say(1, "I lead");
    logs.look();
    EXPECT_EQ(logs.role(1).name, "leader");

    say(2, "I lead");
    logs.look();
    EXPECT_EQ(logs.role(1).name, "unknown");
    EXPECT_EQ(logs.role(2).name, "leader");

    logs.end_life(2);
    EXPECT_EQ(logs.role(2).name, "unknown");
    // Without terms, two leaders prove nothing: the checks never hear of them.
    EXPECT_FALSE(logs.keep_traces());
    EXPECT_TRUE(traced(1).empty());
}

TEST_F(Logs, AFailureAtTheEndOfALongLineIsShown) {
    ServiceLogs logs = watched({}, "panic: x$");
    say(1, std::string(100'000, '.'));
    logs.end_life(1);
    EXPECT_EQ(logs.checks().at(0).verdict, checker::Verdict::valid);

    say(1, std::string(100'000, '.') + "\x1b[31mpanic:\x1b[0m x\r");
    logs.drain();

    EXPECT_EQ(logs.checks().at(0).verdict, checker::Verdict::invalid);
    EXPECT_TRUE(logs.checks().at(0).reason.ends_with("..panic: x"));
}

TEST_F(Logs, ALineEndsWithItsWriterAndACutTermIsNoClaim) {
    ServiceLogs logs = watched({{"leader", "^leads (\\d+)"}});
    std::ofstream(folder(1) + "/log") << "leads 1";
    logs.end_life(1);
    say(1, "leads 13");
    logs.drain();

    EXPECT_EQ(traced(1), (std::vector<std::string>{"follower 0", "leader 13"}));
    EXPECT_TRUE(logs.checks().empty());
}

TEST_F(Logs, AnExhaustedPatternMakesTheCheckUnknown) {
    ServiceLogs logs = watched({}, "^(?=.*panic)");
    say(1, std::string(1'000'000, '.'));
    logs.drain();

    EXPECT_EQ(logs.checks().at(0).verdict, checker::Verdict::unknown);
}

TEST_F(Logs, AnUnreadRestMakesTheCheckUnknown) {
    ServiceLogs logs = watched({{"leader", "leads (\\d+)"}});
    say(1, std::string(10'000, '.'));
    logs.reader(1)->drain([](std::string_view, bool) {}, {});

    EXPECT_EQ(logs.checks().at(0).verdict, checker::Verdict::unknown);
}

TEST_F(Logs, UnreadLinesOutliveTheSizeLimitWithinABound) {
    for (const std::size_t flood : {2'000U, 20'000U}) {
        ServiceLogs logs = watched({}, "^panic");
        boost::asio::io_context io;
        NodeLogs files(io, 1000);
        files.add(1, folder(1) + "/log", logs.reader(1));
        say(1, "panic\n" + std::string(flood, '.'));
        files.watch();
        logs.drain();

        EXPECT_EQ(logs.checks().at(0).verdict,
                  flood < 8000 ? checker::Verdict::invalid : checker::Verdict::unknown);
    }
}

}  // namespace squall::harness::process::test
