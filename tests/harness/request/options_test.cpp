// Walks the option table on every kind of system, tier and command.
#include <array>
#include <fstream>
#include <map>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "history/random.hpp"
#include "plans.hpp"

namespace squall::harness::request {
namespace {

struct Sample {
    std::string flag;       ///< The words after the flag.
    std::string key = {};   ///< The same value in TOML.
    std::string with = {};  ///< Other flags, without which the option is an error.
};

/// Every option needs one, except those that choose the system or a stored plan.
const Sample* sample_of(const Option& option) {
    static const std::map<std::string_view, Sample> samples{
        {"swarm", {""}},
        {"seed", {"2"}},
        {"nodes", {"4", "4"}},
        {"node-count", {"4"}},
        {"workload", {"append", "'append'"}},
        {"consistency-model", {"sequential", "'sequential'"}},
        {"time-limit", {"4500ms", "4.5"}},
        {"min-ok", {"70", "70"}},
        {"rate", {"77", "77"}},
        {"write-once-rate", {"9", "9"}},
        {"concurrency", {"4n", "4"}},
        {"keys", {"7", "7"}},
        {"value-bytes", {"300", "300"}},
        {"snapshot-interval", {"33", "33"}},
        {"faults", {"pause,power", "['pause', 'power']"}},
        {"interval", {"0.7", "'700ms'"}},
        {"heal", {"quorum", "'quorum'"}},
        {"bug", {"stale-read", "'stale-read'"}},
        {"set", {"'mode=c d'", "['mode=c d']"}},
        {"vary", {"BATCH=9,1", "['BATCH=9,1']"}},
        {"network", {"loopback", "'loopback'"}},
        {"strict-names", {"", "true", "--faults power"}},
        {"latency", {"0.2s", "200"}},
        {"election-timeout", {"0.7", "0.7"}},
        {"operation-timeout", {"3", "'3s'"}},
        {"init-timeout", {"1m", "60"}},
        {"leader-pattern", {R"('leads (\d+)')", R"('leads (\d+)')"}},
        {"message-mapping", {"DIR/mapping.toml", "'mapping.toml'"}},
        {"version-command", {"'echo 1'", "'echo 1'"}},
        {"recovery-bound", {"50", "50"}},
        {"availability", {"0.01", "0.01"}},
        {"upgrade-from", {"/bin/false", "['/bin/false']"}},
        {"rollback", {"full", "'full'", "--upgrade-from /bin/false"}},
        {"ignore-check", {"term-growth,progress", "['term-growth', 'progress']"}},
        {"variant", {"reads_through_log", "['reads_through_log']"}},
        {"limit", {"minority_restarts", "['minority_restarts']"}},
        {"model-program",
         {R"x("sed -u 'c{"'"state":0,"states":[0]'"}'")x",
          R"(['sed', '-u', 'c{"state":0,"states":[0]}'])"}},
        {"arguments", {"--fast 'a b'"}}};
    constexpr std::array choosing{
        "system", "bin", "library", "library-version", "like", "plan", "emulate"};
    return std::ranges::count(choosing, option.name) > 0 ? nullptr : &samples.at(option.name);
}

std::string flag_of(const Option& option) {
    return fmt::format(
        " --{} {}", option.name == "arguments" ? "" : option.name, sample_of(option)->flag);
}

/// Returns nothing if the line is refused.
std::string accepted(Plans& plans, const std::string& line) {
    try {
        return plans.of(line);
    } catch (const UsageError&) {
        return "";
    } catch (const CLI::ParseError&) {
        return "";
    }
}

/// Returns the number of options that changed the plan.
int walk_options(Plans& plans, const std::string& command) {
    int changed = 0;
    for (const Option& option : options()) {
        if (sample_of(option) == nullptr || command.ends_with(option.name)) {
            continue;
        }
        // In compare it is the default unless --nodes is given; hosts_test.py covers that case.
        if (option.name == "swarm" && command.starts_with("compare")) {
            continue;
        }
        std::string base = command + " " + sample_of(option)->with;
        base = accepted(plans, base).empty() ? command : base;
        const std::string line = base + flag_of(option);
        const std::string before =
            accepted(plans, option.name == "heal" ? base + " --heal all" : base);
        const std::string after = accepted(plans, line);
        if (!after.empty()) {
            const bool warned =
                plans.warnings.find(fmt::format("--{}", option.name)) != std::string::npos;
            EXPECT_TRUE(after != before || warned) << "dropped silently: " << line;
            const std::string printed = plans.printed;
            EXPECT_TRUE(plans.of(printed) == after) << line << " prints " << printed;
            changed += after != before ? 1 : 0;
        }
    }
    return changed;
}

struct Column {
    const char* run;
    const char* compare;
    const char* program;  ///< In a suite file.
};

constexpr std::array columns{
    Column{"sim", "--tier sim --base a --patch b", "system = 'raft-node'"},
    Column{"run", "--base a --patch b", "system = 'raft-node'"},
    Column{"run --bin /bin/true", "--bin /bin/true", "bin = '/bin/true'"},
    Column{"run --system DIR/service.toml", "--system DIR/service.toml", "system = 'service.toml'"},
    Column{
        "sim --bin DIR/host.py", "--tier sim --bin DIR/host.py", "bin = 'host.py'\nhost = true"}};

/// A suite of one cell, with a further line in some of its tables.
std::string one_cell(const Column& column, std::map<std::string, std::string> lines = {}) {
    return fmt::format(
        "[suite]\nname = "
        "'a'\n[program.p]\n{}\n{}\n[profile.'pause+power']\n{}\n{}\n[configuration.c]\n{}\n"
        "[[matrix]]\ntiers = '{}'\nsystems = 'p'\nprofiles = 'pause+power'\nconfigurations = "
        "'c'\n{}\n",
        column.program,
        lines["program"],
        lines["profile"].starts_with("faults") ? "" : "faults = 'all'",
        lines["profile"],
        lines["configuration"],
        *column.run == 's' ? "sim" : "process",
        lines["matrix"]);
}

TEST(OptionTable, EachOptionChangesThePlanOrIsReportedAndSurvivesPrinting) {
    const os::ScratchDirectory scratch("");
    const std::string stored = scratch.path() + "/plan.json";
    Plans plans;
    for (const Column& column : columns) {
        const std::string run = column.run;
        SCOPED_TRACE(run);
        EXPECT_GE(walk_options(plans, run), 18);
        EXPECT_GE(walk_options(plans, run + " --swarm"), 3);
        EXPECT_GE(walk_options(plans, std::string("compare ") + column.compare), 17);
        plans.suite_text = one_cell(column);
        EXPECT_GE(walk_options(plans, "suite"), 15);
        std::ofstream(stored) << plans.of(run + " --faults kill");
        EXPECT_GE(walk_options(plans, run.substr(0, 3) + " --plan " + stored), 1);
        EXPECT_GE(walk_options(plans, run.substr(0, 3) + " --like " + stored), 2);
    }
}

TEST(OptionTable, AFlagAndItsKeyGiveTheSamePlan) {
    Plans plans;
    for (const Option& option : options()) {
        if (option.key.empty() || sample_of(option) == nullptr) {
            continue;
        }
        const Sample& sample = *sample_of(option);
        const std::size_t dot = option.key.find('.');
        const std::string base =
            "suite " + (option.name == "upgrade-from" ? "--faults upgrade" : sample.with);
        int compared = 0;
        for (const Column& column : columns) {
            plans.suite_text =
                one_cell(column,
                         {{std::string(option.key.substr(0, dot)),
                           fmt::format("{} = {}", option.key.substr(dot + 1), sample.key)}});
            const std::string by_key = accepted(plans, base);
            const bool reported =
                by_key.empty() || plans.warnings.find("s.toml:") != std::string::npos;
            plans.suite_text = one_cell(column);
            const std::string by_flag = accepted(plans, base + flag_of(option));
            const bool applies = !by_flag.empty() && plans.warnings.find(fmt::format(
                                                         "--{}", option.name)) == std::string::npos;
            EXPECT_NE(applies, reported) << option.key << " for " << column.run;
            EXPECT_TRUE(!applies || by_key == by_flag) << option.key << " for " << column.run;
            compared += applies ? 1 : 0;
        }
        EXPECT_GT(compared, 0) << option.key;
    }
}

TEST(OptionTable, TheUsualValueIsTheDefault) {
    Plans plans;
    for (const Option& option : options()) {
        if (!option.usual.empty()) {
            EXPECT_EQ(plans.of(fmt::format("run --{} {}", option.name, option.usual)),
                      plans.of("run"));
        }
    }
}

TEST(OptionTable, EachOptionOfTheSimulatorRunsToValid) {
    Plans plans;
    campaign::Simulator simulator;
    int runs = 0;
    for (const Option& option : options()) {
        if (sample_of(option) == nullptr || option.name == "bug") {
            continue;
        }
        const bool long_run = option.name == "swarm" || option.name == "time-limit";
        for (const char* system : {"", "--nodes 1 --rate 30 --bin DIR/host.py"}) {
            const std::string line = fmt::format("sim {} {} {}{}",
                                                 system,
                                                 long_run ? "" : "--time-limit 10",
                                                 sample_of(option)->with,
                                                 flag_of(option));
            const std::string json = accepted(plans, line);
            if (!json.empty() && plans.warnings.empty()) {
                Plan plan = plan_from_json(json, line);
                std::ranges::replace(
                    plan.program, std::string("DIR/host.py"), plans.folder + "/host.py");
                EXPECT_STREQ(to_string(simulator.run(plan, {}).results().verdict), "valid") << line;
                ++runs;
                break;
            }
        }
    }
    EXPECT_GE(runs, 24);
}

/// Each line has a digest and a command. A change of the generators of faults changes them too.
TEST(RecordedPlans, AreUnchanged) {
    Plans plans;
    std::ifstream recorded(plans.folder + "/recorded.txt");
    std::string current;
    std::string expected;
    for (std::string line; std::getline(recorded, line);) {
        const std::string command = line.substr(line.find(' ') + 1);
        const std::string json = accepted(plans, command);
        current += fmt::format(
            "{} {}\n",
            json.empty() ? "refused" : fmt::format("{:016x}", history::stream_hash(json)),
            command);
        expected += line + "\n";
    }
    ASSERT_FALSE(expected.empty());
    if (current != expected) {
        std::ofstream("recorded.new") << current;
        FAIL() << "compare recorded.txt with recorded.new in the test's working directory";
    }
}

TEST(PrintedCommand, KeepsTheFaultsBeyondAll) {
    Plans plans;
    const std::string plan =
        plans.of("run --bin /bin/true --faults all,power,disk,member,transfer");
    EXPECT_EQ(plan_from_json(plan, "").fault_classes.size(), 10U);
    EXPECT_EQ(plans.printed,
              "run --seed 1 --faults all,power,disk,member,transfer --bin /bin/true "
              "--election-timeout 1");
}

TEST(PrintedCommand, GivesTheSamePlanOnABetterMachine) {
    Plans poor;
    poor.machine.obstacle_to_mounts = [] { return std::string("there is no /dev/fuse"); };
    const std::string plan = poor.of("run");
    EXPECT_NE(Plans().of("run"), plan);
    EXPECT_EQ(Plans().of(poor.printed), plan);
}

TEST(Request, AFlagPrecedesTheFileAndThatTheDefinition) {
    Plans plans;
    const auto timeout = [&plans](const char* flags) {
        const std::string cell = plans.of(std::string("suite ") + flags);
        return history::to_seconds(
            plan_from_json(cell.substr(cell.find('{')), "").operation_timeout);
    };
    plans.suite_text = one_cell(columns[3], {{"program", "operation_timeout = 7"}});
    EXPECT_EQ(timeout(""), 7);
    EXPECT_EQ(timeout("--operation-timeout 8"), 8);
}

TEST(Request, ASampledTimeoutSetsTheTimingUnlessAnOptionDoes) {
    const auto timeouts = [](const std::string& flags) {
        const Plan plan =
            plan_from_json(Plans().of("run --seed 1 --system DIR/sampled.toml " + flags), "plan");
        return plan.program.back() + " " +
               std::to_string(plan.timing.election_max / std::chrono::milliseconds(1));
    };

    EXPECT_EQ(timeouts(""), "1000 2000");
    EXPECT_EQ(timeouts("--swarm"), "150 300");
    EXPECT_EQ(timeouts("--swarm --set election_ms=400"), "400 800");
    EXPECT_EQ(timeouts("--swarm --election-timeout 3"), "150 3000");
}

TEST(Request, NodesMayBeNamed) {
    Plans plans;
    const std::string run = "run --bin /bin/true ";
    EXPECT_EQ(plans.of(run + "--nodes n0,n1"), plans.of(run + "--node-count 2"));
    const std::string three = plans.of(run + "--nodes n1,n2,n3");
    EXPECT_EQ(plans.warnings, "");
    EXPECT_EQ(plans.of(run + "--nodes 3"), three);
    EXPECT_EQ(plans.of(run + "--nodes a,b,c"), three);
    EXPECT_EQ(plans.warnings, "--nodes: the nodes are called n1,n2,n3\n");
    for (const char* wrong : {"n1,,n2", "n1,", "three", "3,5", "a,b,c,d,e,f,g,h,i,j", "''"}) {
        EXPECT_EQ(accepted(plans, run + "--nodes " + wrong), "") << wrong;
    }
}

/// Has processes, but neither links nor clocks.
class FifthKind final : public systems::System {
  public:
    [[nodiscard]] std::string_view name() const override { return "fifth"; }

    [[nodiscard]] std::string_view description() const override { return "a kind of a test"; }

    [[nodiscard]] Abilities abilities() const override {
        return {Ability::processes, Ability::program, Ability::command};
    }

    [[nodiscard]] std::span<const std::string_view> workloads() const override {
        static constexpr std::array<std::string_view, 1> names{"counter"};
        return names;
    }
};

void plan_for_fifth_kind() {
    static const FifthKind kind;
    systems::add_system(kind);
    Plans plans;
    plans.suite_text = one_cell({"run", "", "system = 'fifth'\nbin = '/bin/true'"});
    for (const char* line :
         {"run --system fifth --bin /bin/true",
          "suite",
          "compare --system fifth --base-cmd /bin/true --patch-cmd /bin/false --faults all,kill"}) {
        const std::string json = plans.of(line);
        const Plan plan = plan_from_json(json.substr(json.find('{')), line);
        EXPECT_EQ(plan.system, "fifth");
        EXPECT_EQ(plan.workload, "counter");
        EXPECT_EQ(std::set(plan.fault_classes.begin(), plan.fault_classes.end()),
                  (std::set<std::string>{"kill", "pause"}));
    }
    EXPECT_EQ(accepted(plans, "run --system fifth --bin /bin/true --faults partition"), "");
    std::_Exit(::testing::Test::HasFailure() ? 1 : 0);
}

// In a process of its own, because a kind stays registered.
TEST(KindOfSystem, NeedsOnlyItsRegistration) {
    EXPECT_EXIT(plan_for_fifth_kind(), ::testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace squall::harness::request
