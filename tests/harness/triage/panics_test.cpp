// Crashes are grouped by their cause, and keep the names that quarantine entries may use.
#include <gtest/gtest.h>

#include "checker/progress.hpp"
#include "harness/run/rust_panic.hpp"
#include "harness/verdict/triage/symptom.hpp"

namespace squall::harness::triage {
namespace {

Symptom symptom_of_exit(const std::string& log, const std::string& how = "exit code 101") {
    const std::vector<checker::CrashFinding> exits{{.node = 1, .how = how, .last_words = log}};
    Results results;
    results.checks = {checker::crash_check(exits)};
    return symptoms_of(results, {}, {}).at(0);
}

TEST(Panics, AGroupHasTheMessageAndTheLineInEveryFormatOfRust) {
    for (const char* log :
         {"INFO started\nthread 'main' panicked at /home/a/raft-0.7.0/src/log.rs:81:9:\nindex 7 is "
          "gone\nnote",
          "thread 'worker' (12) panicked at src/log.rs:81:9:\r\nindex 8 is gone\r\n",
          "panicked at raft/src/log.rs:81:9: index 9 is gone",
          "thread 'main' panicked at 'index 7 is gone', /a/src/log.rs:81:9\nnote"}) {
        EXPECT_EQ(symptom_of_exit(log).group, "no-crash: index _ is gone, at src/log.rs:81") << log;
    }
}

TEST(Panics, TwoLinesAreTwoGroupsExceptAcrossBuilds) {
    const Symptom first = symptom_of_exit("panicked at src/log.rs:81:9:\nunreachable");
    const Symptom second = symptom_of_exit("panicked at src/log.rs:95:9:\nunreachable");

    EXPECT_NE(first.group, second.group);
    EXPECT_NE(signature(first.evidence), signature(second.evidence));
    EXPECT_EQ(without_line(first.group), without_line(second.group));
    EXPECT_EQ(without_line("no-crash: exit code 7"), "no-crash: exit code 7");
    EXPECT_NE(to_json(first.evidence).find("no-crash: panicked at src/log.rs:_:_:"),
              std::string::npos);
}

TEST(Panics, AGroupOfAGoHostHasTheLineAndKeepsItsEarlierName) {
    const Symptom symptom = symptom_of_exit("index 7 is gone, at log.go:81", "a panic");

    EXPECT_EQ(symptom.group, "no-crash: index _ is gone, at log.go:81");
    EXPECT_EQ(without_line(symptom.group), "no-crash: index _ is gone, at log.go");
    EXPECT_NE(to_json(symptom.evidence).find(R"("no-crash: index _ is gone")"), std::string::npos);
    EXPECT_EQ(symptom_of_exit("gone, at index 81", "a panic").group, "no-crash: gone, at index _");
}

TEST(Panics, AGroupOfAGoProcessHasTheLineOfItsOwnCodeAndKeepsItsEarlierName) {
    const std::string head = "started\npanic: index 7 is gone\n\ngoroutine 9 [running]:\n";
    const std::string logger = "log.(*Logger).Panicf(0xc0)\n\t/go/src/log/log.go:3 +0x5\n";
    const std::string own = "raft.(*raftLog).commitTo(0xc0)\n\t/a b/raft@v3/log.go:81 +0x1f\n";

    const Symptom symptom = symptom_of_exit(head + logger + own);

    EXPECT_EQ(symptom.group, "no-crash: panic: index _ is gone, at log.go:81");
    EXPECT_NE(to_json(symptom.evidence).find(R"("no-crash: panic: index _ is gone")"),
              std::string::npos);
    const std::vector incomplete{head,
                                 "panic: index 7 is gone\n...\ngoroutine 2 [select]:\n" + own,
                                 head + logger + "\ngoroutine 1 [select]:\n" + own};
    for (const std::string& cut : incomplete) {
        EXPECT_EQ(symptom_of_exit(cut).group, "no-crash: panic: index _ is gone");
    }
}

TEST(Panics, AnIncompleteReportIsNoPanic) {
    for (const char* log :
         {"", "panicked at ", "panicked at '", "panicked at 'a', ", "panic: a.rs:1"}) {
        EXPECT_FALSE(rust_panic_in(log)) << log;
    }
}

TEST(Panics, HangsAreOneGroupWhateverWasLoggedLast) {
    const std::string how = "in step 3 of n1, the host did not finish its response within 1 s";

    EXPECT_EQ(symptom_of_exit("TRACE dialing", how).group, "no-crash: a step does not finish");
    EXPECT_EQ(symptom_of_exit("TRACE polling", how).group, "no-crash: a step does not finish");
}

}  // namespace
}  // namespace squall::harness::triage
