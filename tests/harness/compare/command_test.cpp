// squall compare as a user runs it: what it refuses, what it says of a build that fails, and two
// real programs of which one is wrong.
#include "tests/harness/cli/command.hpp"

#include <nlohmann/json.hpp>

#include "tests/harness/cli/twin_stores.hpp"

namespace squall::harness::cli {
namespace {

constexpr const char* calm_git =
    "git -c init.defaultBranch=main -c user.name=a -c user.email=a@b -c commit.gpgsign=false ";

class Compare : public Command {
  protected:
    Compare() { ::setenv("SQUALL_COMPARE_CACHE", (directory_ + "/cache").c_str(), 1); }

    void shell(const std::string& line) const {
        const std::string whole = "cd " + directory_ + " && ( " + line + " ) >shell.log 2>&1";
        ASSERT_EQ(std::system(whole.c_str()), 0) << line << read("shell.log");
    }

    /// A checkout that looks like this project from afar, and does not compile.
    void make_checkout() const {
        fs::create_directories(directory_ + "/raft");
        fs::create_directories(directory_ + "/harness");
        write("CMakeLists.txt",
              "cmake_minimum_required(VERSION 3.25)\nproject(x NONE)\n"
              "message(FATAL_ERROR \"this cannot be built\")\n");
        write("raft/CMakeLists.txt", "");
        write("raft/core.cpp", "void campaign() {\n    int a;\n}\n");
        write("harness/CMakeLists.txt", "# harness\n");
        write(".gitignore", "cache\nruns\nshell.log\n");
        shell(std::string(calm_git) + "init -q . && " + calm_git + "add -A && " + calm_git +
              "commit -qm one");
    }

    /// A checkout that builds in seconds. Its programs call raft/core.cpp and forward to ours.
    void make_small_project() const {
        make_checkout();
        write("CMakeLists.txt",
              "cmake_minimum_required(VERSION 3.25)\nproject(x CXX)\n"
              "set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)\n"
              "add_library(core OBJECT raft/core.cpp)\nlink_libraries(core)\n"
              "add_executable(raft-node node.cpp)\nadd_executable(squall-runner runner.cpp)\n");
        write("raft/core.cpp",
              "#include <cstdlib>\nint sum;\nvoid step(long n) {\n    sum += 1;\n}\n");
        const std::string head = "#include <cstdio>\n#include <unistd.h>\nvoid step(long);\n";
        write("node.cpp",
              head + "int main(int n, char** words) { step(n); execv(\"" RAFT_NODE "\", words); }");
        write("runner.cpp",
              head + "int main() { FILE* to = popen(\"" SQUALL_RUNNER
                     "\", \"w\"); char b[4096];"
                     "for (long n; (n = read(0, b, sizeof b)) > 0; fflush(to)) {"
                     "step(n); fwrite(b, 1, n, to); } }");
        shell(std::string(calm_git) + "add -A && " + calm_git + "commit -qm two");
    }

    void make_patch(const std::string& name, const std::string& edit) const {
        shell(edit + " && git diff > " + name + " && git checkout -q -- .");
    }
};

TEST_F(Compare, SaysWhichFlagsBelongTogether) {
    expect_usage_error(squall("compare"), "--base REV", "--base-cmd CMD");
    expect_usage_error(squall("compare --base HEAD"), "--patch");
    expect_usage_error(squall("compare --base HEAD --patch x --base-cmd y"), "either");
    expect_usage_error(squall("compare --base-cmd y"), "--patch-cmd");
    expect_usage_error(squall("compare --base-cmd y --patch-cmd y --tier sim"), "as a host");
    expect_usage_error(squall("compare --base-cmd y --patch-cmd y --system host --tier process"),
                       "only in the simulator");
    expect_usage_error(squall("compare --base HEAD --patch x --tier half"), "--tier");
    expect_usage_error(squall("compare --base HEAD --patch x --alpha 7"), "--alpha");
    expect_usage_error(squall("compare --base HEAD --patch x --pair none:1"), "--pair", "MIX:SEED");
    expect_usage_error(squall("compare --base HEAD --patch x --pair reads:x"), "--pair");
    expect_usage_error(squall("compare --base HEAD --patch x --pair reads:1 --tier process"),
                       "--pair",
                       "--tier process");
    expect_usage_error(squall("compare --base HEAD --patch x --nodes 99"), "--nodes", "range");
    expect_usage_error(squall("compare --base HEAD --patch x --nodes 3 --pair reads:1"), "--nodes");
    expect_usage_error(squall("compare --base HEAD --patch x --budget soon"), "--budget");
    expect_usage_error(squall("compare --base-cmd 'a \"b' --patch-cmd a"), "--base-cmd", "quote");
    expect_usage_error(squall("compare --base-cmd ./gone --patch-cmd ./gone"), "./gone");
}

TEST_F(Compare, NeedsACheckoutOfThisProject) {
    expect_usage_error(squall("compare --base HEAD --patch HEAD"), "git checkout", "--base-cmd");
    make_checkout();
    shell("git rm -rq raft && " + std::string(calm_git) + "commit -qm two");
    expect_usage_error(squall("compare --base HEAD --patch HEAD~1"), "raft/CMakeLists.txt");
}

TEST_F(Compare, NamesRevisionsAndFilesThatThereAreNot) {
    make_checkout();
    expect_usage_error(squall("compare --base gone --patch HEAD"), "--base", "\"gone\"");
    expect_usage_error(squall("compare --base HEAD --patch gone"), "--patch", "\"gone\"", "file");
    expect_usage_error(squall("compare --base HEAD --patch gone.patch"), "no file gone.patch");
    expect_usage_error(squall("compare --base --upload-pack=x --patch HEAD"), "--base");
}

TEST_F(Compare, SaysThatAPatchDoesNotApply) {
    make_checkout();
    make_patch("a.patch", "sed -i s/int/long/ raft/core.cpp");
    shell("sed -i s/int/char/ raft/core.cpp && " + std::string(calm_git) + "commit -qam two");
    expect_usage_error(squall("compare --base HEAD --patch a.patch"),
                       "does not apply",
                       "HEAD",
                       "hunk at line 1 of raft/core.cpp");
    write("b.patch", "this is no patch\n");
    expect_usage_error(
        squall("compare --base HEAD --patch b.patch"), "b.patch", "not a patch", "git diff");
    EXPECT_FALSE(fs::exists(directory_ + "/runs") && !fs::is_empty(directory_ + "/runs"));
}

TEST_F(Compare, ReadsPatchesAsPeopleHaveThem) {
    make_checkout();
    // Outside raft/, so that nothing has to be built.
    const std::string edit = "sed -i '$a# x' harness/CMakeLists.txt && git diff ";
    const auto made = [&](const std::string& name, const std::string& how) {
        shell(edit + how + " > " + name + " && git checkout -q -- .");
    };
    made("colour.patch", "--color=always");
    made("crlf.patch", "| sed 's/$/\\r/'");
    made("bare.patch", "--no-prefix");
    made("cut.patch", "| head -c -1");
    made("deep.patch", "--src-prefix=a/squall/ --dst-prefix=b/squall/");
    made("wide.patch", "| iconv -t UTF-16");
    const auto expect_read = [&](const std::string& name, const std::string& remark) {
        const Outcome outcome = squall("compare --base HEAD --patch " + name);
        EXPECT_EQ(outcome.code, 0) << name << ": " << outcome.output;
        EXPECT_NE(outcome.output.find(remark), std::string::npos) << name << outcome.output;
    };

    expect_read("colour.patch", "adapted: its colour codes were removed");
    expect_read("crlf.patch", "its Windows line endings (CRLF) were converted");
    expect_read("bare.patch", "its paths without a/ and b/ were accepted");
    expect_read("cut.patch", "a newline was added after its last line");
    expect_read("deep.patch", "leading directories were removed from its paths");
    expect_usage_error(squall("compare --base HEAD --patch wide.patch"), "wide.patch", "UTF-16");
}

TEST_F(Compare, ABuildThatFailsIsVoidAndSaysWhy) {
    make_checkout();
    make_patch("a.patch",
               "sed -i s/int/long/ raft/core.cpp && sed -i '$a# x' harness/CMakeLists.txt");
    write("raft/core.cpp", "void campaign() { /* mine */ }\n");
    const Outcome outcome = squall("compare --base HEAD --patch a.patch --out out");

    expect_refused(3,
                   outcome,
                   "the base, HEAD, does not build",
                   "this cannot be built",
                   "harness/CMakeLists.txt",
                   "uncommitted changes",
                   "NOT part of this comparison");
    shell("test $(git worktree list | wc -l) = 1");
    EXPECT_EQ(read("raft/core.cpp"), "void campaign() { /* mine */ }\n");
    EXPECT_TRUE(fs::exists(directory_ + "/out/base-build.log"));
    EXPECT_EQ(nlohmann::json::parse(read("out/compare.json"))["exit_code"], 3);
    EXPECT_NE(read("out/junit.xml").find("does-not-build"), std::string::npos);
    EXPECT_NE(read("out/compare.md").find("this cannot be built"), std::string::npos);
    EXPECT_TRUE(fs::is_empty(directory_ + "/cache/work"));
    EXPECT_FALSE(fs::exists(directory_ + "/.git/index.lock"));
}

TEST_F(Compare, APatchThatLeavesTheRaftAloneBuildsNothingOfItsOwn) {
    make_checkout();
    make_patch("a.patch", "sed -i '$a# x' harness/CMakeLists.txt");

    const Outcome outcome = squall("compare --base HEAD --patch a.patch --out out");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_NE(outcome.output.find("does not change raft/"), std::string::npos) << outcome.output;
    EXPECT_FALSE(fs::exists(directory_ + "/out/base-build.log"));
}

TEST_F(Compare, PassesOnlyIfAllChangedCodeRan) {
    make_small_project();
    make_patch("hot.patch", "sed -i 's/sum += 1/sum += 2/' raft/core.cpp");
    make_patch("cold.patch", "sed -i 's/sum += 1;/if (n < 0) { abort(); }/' raft/core.cpp");
    const std::string common =
        "compare --base HEAD --seed 1 --nodes 3 --faults none --time-limit 1 --min-ok 25 ";

    const Outcome hot = squall(common + "--patch hot.patch --tier sim --max-pairs 100 --out hot");
    if (hot.output.find("it needs g++ on x86-64") != std::string::npos) {
        ASSERT_EQ(hot.code, 2) << hot.output;
        GTEST_SKIP() << "the coverage of a patch needs g++ on x86-64";
    }
    const Outcome cold =
        squall(common + "--patch cold.patch --tier process --max-pairs 1 --out cold");

    const auto passed = nlohmann::json::parse(read("hot/compare.json"));
    EXPECT_EQ(hot.code, 0) << hot.output;
    EXPECT_EQ(passed["pairs"][0]["pairs"], 100);
    EXPECT_EQ(passed["pairs"][0]["reached"], passed["pairs"][0]["pairs"]);
    EXPECT_TRUE(passed["coverage"]["gaps"].empty()) << hot.output;
    EXPECT_EQ(read("hot/compare.json").find("processor time"), std::string::npos);
    expect_refused(2, cold, "changed code never ran: raft/core.cpp:4");
    EXPECT_GT(nlohmann::json::parse(
                  read("cold/compare.json"))["coverage"]["lines"][0]["executions"]["processes"],
              0);
    EXPECT_NE(read("cold/compare.md").find("in part: never ran"), std::string::npos);
}

// The comparison ends at its verdict and the shrinking when it has no candidates left. The budgets
// only guard against hanging.
TEST_F(Compare, ConvictsAProgramThatReadsStaleValuesAndShrinksWhatFailed) {
    write_twin_stores(directory_);

    const Outcome outcome = squall(
        "compare --system maelstrom --base-cmd ./correct.py --patch-cmd ./stale.py --faults none "
        "--nodes 3 --time-limit 1 --min-ok 25 --keys 1 --rate 100 --write-once-rate 0 "
        "--election-timeout 0.1 --budget 10m --seed 1 --shrink-budget 3m --out out");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_TRUE(outcome.output.starts_with("squall: comparing")) << outcome.output;
    const auto json = nlohmann::json::parse(read("out/compare.json"));
    EXPECT_EQ(json["verdict"], "patch introduces failures");
    EXPECT_EQ(json["failures"][0]["check"], "linearizable");
    EXPECT_NE(json["command"].get<std::string>().find("--nodes 3 --time-limit 1"),
              std::string::npos);
    EXPECT_EQ(nlohmann::json::parse(read("out/failures/1-patch-linearizable/plan.json"))["nodes"],
              3);
    EXPECT_NE(json["failures"][0]["replay"].get<std::string>().find("--plan out/failures/"),
              std::string::npos);
    EXPECT_TRUE(fs::exists(directory_ + "/out/" +
                           json["failures"][0]["directory"].get<std::string>() + "/report.html"));
    EXPECT_TRUE(fs::exists(directory_ + "/out/junit.xml"));
    EXPECT_NE(json["failures"][0]["shrunk"], "") << outcome.output;
    ASSERT_TRUE(json["failures"][0]["reproduced"].is_object()) << outcome.output;
    EXPECT_GT(json["failures"][0]["reproduced"]["failed"], 0);
    EXPECT_EQ(json["failures"][0]["reproduced"]["base_failed"], 0);
    EXPECT_TRUE(
        fs::exists(directory_ + "/out/failures/1-patch-linearizable/shrunk-on-base/results.json"));
}

TEST_F(Compare, SaysWhyPairsCouldNotBeJudged) {
    const Outcome outcome =
        squall("compare --base-cmd /bin/true --patch-cmd /bin/true --budget 1s --seed 1 --out out");

    EXPECT_EQ(outcome.code, 2) << outcome.output;
    EXPECT_NE(outcome.output.find("inconclusive run is void"), std::string::npos) << outcome.output;
    EXPECT_NE(outcome.output.find("--system maelstrom"), std::string::npos) << outcome.output;
    EXPECT_TRUE(fs::exists(directory_ + "/out/undecided/base/results.json")) << outcome.output;
}

}  // namespace
}  // namespace squall::harness::cli
