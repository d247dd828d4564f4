// `squall check` and `squall convert` with histories of other tools.
#include <gtest/gtest.h>

#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

const std::string stale =
    "INFO  jepsen.util - 0\t:invoke\t:write\t1\n"
    "INFO  jepsen.util - 0\t:ok\t:write\t1\n"
    "INFO  jepsen.util - 0\t:invoke\t:write\t2\n"
    "INFO  jepsen.util - 0\t:ok\t:write\t2\n"
    "INFO  jepsen.util - 1\t:invoke\t:read\tnil\n"
    "INFO  jepsen.util - 1\t:ok\t:read\t1\n";

const std::string good = stale.substr(0, stale.rfind('1')) + "2\n";

class Histories : public Command {};

TEST_F(Histories, ALineAFileAndTheWorstDecides) {
    write("good.log", good);
    write("stale.log", stale);

    const Outcome both = squall("check --jobs 2 good.log stale.log");

    EXPECT_EQ(both.code, 1) << both.output;
    EXPECT_NE(both.output.find("good.log: valid  3 operations, 1 key"), std::string::npos)
        << both.output;
    EXPECT_LT(both.output.find("good.log"), both.output.find("stale.log: invalid"));
    EXPECT_EQ(squall("check good.log").code, 0);
}

TEST_F(Histories, ManySmallFilesKeepTheirOrderAndTheirVerdicts) {
    std::string names;
    for (int file = 0; file < 150; ++file) {
        const std::string name = "h" + std::to_string(file) + ".log";
        write(name, file % 50 == 7 ? stale : good);
        names += " " + name;
    }

    for (const std::string jobs : {"1", "3"}) {
        const Outcome all = squall("check --jobs " + jobs + names);

        EXPECT_EQ(all.code, 1);
        std::size_t last = 0;
        for (int file = 0; file < 150; ++file) {
            const std::string line = "h" + std::to_string(file) +
                                     (file % 50 == 7 ? ".log: invalid  3" : ".log: valid  3");
            const std::size_t place = all.output.find(line);
            ASSERT_NE(place, std::string::npos) << line;
            ASSERT_GE(place, last) << line;
            last = place;
        }
    }
}

TEST_F(Histories, WhatCannotBeReadIsSaidAndTheOthersAreStillJudged) {
    write("good.log", good);
    write("bad.log", "INFO  jepsen.util - 0\t:ok\t:read\t1\n");

    const Outcome outcome = squall("check bad.log good.log");

    expect_usage_error(outcome, "bad.log:1: process", "good.log: valid");
}

TEST_F(Histories, JsonIsAnObjectAFile) {
    write("stale.log", stale);

    const Outcome outcome = squall("check --json stale.log");

    expect_refused(1,
                   outcome,
                   "{\"squall_check\":1,\"file\":\"stale.log\",\"verdict\":\"invalid\"",
                   "\"model\":\"cas-register\"",
                   "\"operations\":3,\"keys\":1");
}

TEST_F(Histories, AFailedCasIsWhatTheFlagSays) {
    write("h.log",
          "INFO  jepsen.util - 0\t:invoke\t:write\t1\n"
          "INFO  jepsen.util - 0\t:ok\t:write\t1\n"
          "INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]\n"
          "INFO  jepsen.util - 0\t:fail\t:cas\t[1 2]\n");

    EXPECT_EQ(squall("check h.log").code, 1);
    EXPECT_EQ(squall("check --failed-cas drop h.log").code, 0);
}

TEST_F(Histories, ComeFromPipesAndFoldersToo) {
    write("good.log", good);
    fs::create_directories(directory_ + "/store/20261001");
    fs::create_directory_symlink("20261001", directory_ + "/store/latest");
    write("store/latest/jepsen.log", stale);

    expect_refused(0, squall("check - <good.log"), "standard input: valid");
    expect_refused(0, squall("check /dev/stdin <good.log"), "valid");
    expect_refused(0, squall("convert - --to edn <good.log"), "{:index 0");
    expect_refused(1, squall("check store/latest"), "store/latest/jepsen.log: invalid");
    expect_refused(1, squall("check store"), "jepsen.log: invalid");
    fs::create_directory(directory_ + "/empty");
    expect_usage_error(squall("check empty"), "empty: there is no history.jsonl");
}

TEST_F(Histories, SayWhatTheyWereTakenFor) {
    write("good.log", good);
    write("zero.edn",
          "{:process 0, :type :invoke, :f :read, :value nil}\n"
          "{:process 0, :type :ok, :f :read, :value 7}\n");

    expect_refused(
        0, squall("check good.log"), "format jepsen-log, model cas-register, initial value nil");
    expect_refused(1, squall("check zero.edn"), "add --init '7'");
    expect_refused(0, squall("check --init 7 zero.edn"), "initial value 7");
    expect_usage_error(squall("check --format hist-v1 --keyed yes good.log"), "--keyed");
}

TEST_F(Histories, ABeginningWithZeroExcusesWhatNothingElseExplains) {
    // Both found a 0, of which one was written, if at all.
    const std::string twice =
        "0\t:invoke\t:write\t0\n1\t:invoke\t:cas\t[0 1]\n2\t:invoke\t:cas\t[0 2]\n"
        "1\t:ok\t:cas\t[0 1]\n2\t:ok\t:cas\t[0 2]\n0\t:info\t:write\t0\n";
    write("zero.txt", twice);
    write("nil.txt", "3\t:invoke\t:read\tnil\n3\t:ok\t:read\tnil\n" + twice);

    expect_refused(0, squall("check zero.txt"), "initial value 0");
    expect_refused(1, squall("check nil.txt"), "initial value nil");
    EXPECT_EQ(squall("check --init nil zero.txt").code, 1);
}

TEST_F(Histories, AVerdictThatRestsOnALineWithoutItsEndSaysSo) {
    write("cut.log", stale.substr(0, stale.size() - 1));

    expect_refused(1, squall("check cut.log"), "line 6", "no newline");
}

TEST_F(Histories, NothingThatWasThereIsLostToAnError) {
    write("good.log", good);
    write("kept.edn", "kept");

    expect_usage_error(squall("convert good.log --to csv -o kept.edn"), "--to");
    expect_usage_error(squall("convert nowhere --to edn -o kept.edn"), "nowhere");
    expect_usage_error(squall("check --html good.log good.log"), "--html", "good.log");
    EXPECT_EQ(read("kept.edn"), "kept");
    EXPECT_EQ(read("good.log"), good);

    EXPECT_EQ(squall("convert good.log --to edn -o good.log").code, 0);
    expect_refused(0, squall("check good.log"), "format jepsen-edn", "3 operations");
    EXPECT_EQ(std::distance(fs::directory_iterator(directory_), {}), 2);
}

TEST_F(Histories, ThereIsAModelForTheFunctionsOrItIsNamed) {
    write("h.edn", "{:process 0, :type :invoke, :f :leap, :value nil}\n");

    expect_usage_error(squall("check h.edn"), "h.edn", "leap", "--model");
    expect_usage_error(squall("check --format csv h.edn"), "--format", "csv");
    expect_usage_error(squall("check --engine steam h.edn"), "--engine", "steam");
    expect_usage_error(squall("check --failed-cas maybe h.edn"), "--failed-cas");
    expect_usage_error(squall("check --init '#x 1' h.edn"), "--init");
    expect_usage_error(squall("check --time -1 h.edn"), "--time");
    expect_usage_error(squall("check --jobs 0 h.edn"), "--jobs");
}

TEST_F(Histories, OutOfTimeIsUnknown) {
    std::string text = "#hist-v1 model=cas init=0\n";
    for (int i = 0; i < 400'000; ++i) {
        text += "I\t" + std::to_string(i) + "\twrite\t\t" + std::to_string(i % 3) + "\t\n";
    }
    write("h.hist", text);

    const Outcome outcome = squall("check --time 0.001 h.hist");

    expect_refused(2, outcome, "h.hist: unknown", "--time");
}

TEST_F(Histories, APageShowsWhatIsWrong) {
    write("good.log", good);
    write("stale.log", stale);

    EXPECT_EQ(squall("check --html stale.html stale.log").code, 1);
    EXPECT_EQ(squall("check --html good.html good.log").code, 0);

    const std::string page = read("stale.html");
    EXPECT_NE(page.find("<h1 class=\"verdict invalid\">"), std::string::npos);
    EXPECT_NE(page.find("\"linearization\":[\"nil\",[[0,\"1\"],[2,\"2\"]],[[4,"),
              std::string::npos);
    EXPECT_NE(page.find("scripts/squall check stale.log"), std::string::npos);
    EXPECT_NE(read("good.html").find("<h1 class=\"verdict valid\">"), std::string::npos);
    expect_usage_error(squall("check --html two.html stale.log good.log"), "--html");
    const Outcome nowhere = squall("check --html no/where.html good.log");
    expect_usage_error(nowhere, "no/where.html");
}

TEST_F(Histories, ConvertedHistoriesHaveTheSameVerdict) {
    write("stale.log", stale);
    write("good.log", good);

    for (const std::string to : {"jsonl", "edn"}) {
        ASSERT_EQ(squall("convert stale.log --to " + to + " -o stale." + to).code, 0);
        ASSERT_EQ(squall("convert good.log --to " + to + " -o good." + to).code, 0);
        EXPECT_EQ(squall("check stale." + to).code, 1);
        EXPECT_EQ(squall("check good." + to).code, 0);
    }
    expect_usage_error(squall("convert good.log --to csv"), "--to", "csv");
    expect_usage_error(squall("convert nowhere --to edn"), "nowhere", "no such file");
}

}  // namespace
}  // namespace squall::harness::cli
