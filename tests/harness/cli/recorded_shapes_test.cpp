// `squall check` infers the object from the shape of a history, and says what it could not check.
// Every broken history has a correct twin.
#include <array>
#include <map>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/harness/cli/command.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::cli {
namespace {

std::string edn_event(std::string_view process,
                      std::string_view type,
                      std::string_view function,
                      std::string_view value) {
    return fmt::format(
        "{{:process {}, :type :{}, :f :{}, :value {}}}\n", process, type, function, value);
}

/// An operation that overlaps no other.
std::string edn_call(std::string_view function,
                     std::string_view argument,
                     std::string_view result,
                     std::string_view type = "ok",
                     std::string_view process = "0") {
    return edn_event(process, "invoke", function, argument) +
           edn_event(process, type, function, result);
}

std::string edn_put(std::string_view function, std::string_view argument) {
    return edn_call(function, argument, argument);
}

std::string edn_get(std::string_view function, std::string_view result) {
    return edn_call(function, "nil", result);
}

class RecordedShapes : public Command {
  protected:
    [[nodiscard]] Outcome check(const std::string& history, const std::string& flags = "") const {
        write("h", history);
        return squall("check h " + flags);
    }

    /// `history` has one `?`, in whose place `correct` is valid and `broken` is not.
    void expect_twins(const std::string& history,
                      std::string_view correct,
                      std::string_view broken,
                      const std::string& flags = "") const {
        const std::size_t place = history.find('?');
        expect_refused(0, check(std::string(history).replace(place, 1, correct), flags));
        expect_refused(1, check(std::string(history).replace(place, 1, broken), flags));
    }
};

TEST_F(RecordedShapes, NamedProcessesAreClients) {
    const std::string nemesis = edn_call("kill", "nil", "nil", "info", ":nemesis");

    expect_twins(nemesis + edn_call("txn", "[[:append :x 1]]", "[[:append :x 1]]", "ok", ":a") +
                     edn_call("txn", "[[:r :x nil]]", "[[:r :x [?]]]", "ok", ":b"),
                 "1",
                 "7");
    expect_twins(nemesis + edn_call("write", "1", "1", "info", "\"a\"") +
                     edn_call("read", "nil", "?", "ok", "\"a\""),
                 "1",
                 "7");
    expect_twins(
        ":a\t:invoke\t:write\t1\n:a\t:ok\t:write\t1\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t?\n",
        "1",
        "nil");
    expect_refused(
        2, check(nemesis + edn_call("leap", "1", "1", "ok", ":a")), "4 other events were skipped");
}

TEST_F(RecordedShapes, WithoutObservationsOnlyRegistersAreValid) {
    const std::string failed_read = edn_call("read", "nil", "nil", "fail");

    expect_refused(0, check(failed_read), "warning: h: no operation succeeded");
    expect_refused(0, check(failed_read, "--consistency-model causal"), "no operation succeeded");
    expect_refused(2, check(edn_put("add", "1") + failed_read), "no read succeeded");
    expect_refused(2, check(edn_put("enqueue", "1")), "no read succeeded");
    expect_refused(2, check(edn_call("generate", "nil", "nil", "fail")));
    expect_refused(
        2, check(edn_call("txn", "[[:w :x 1]]", "nil", "info")), "no transaction committed");
    expect_refused(0, check(edn_put("txn", "[[:w :x 1]]")), "no write was verified");
    expect_refused(0,
                   check(edn_put("add", "1") + edn_get("read", "#{1}") + edn_put("add", "2")),
                   "1 acknowledged write was not verified");
    EXPECT_EQ(check(edn_put("add", "1") + edn_get("read", "#{1}")).output.find("warning"),
              std::string::npos);
}

TEST_F(RecordedShapes, ValuesDecideTheModel) {
    const std::string long_fork =
        edn_put("write", "[[:w 0 1]]") + edn_put("write", "[[:w 1 1]]") +
        edn_call("read", "[[:r 0 nil] [:r 1 nil]]", "[[:r 0 ?] [:r 1 1]]");
    const std::string comments =
        edn_put("write", "1") + edn_put("write", "2") + edn_get("read", "#{? 2}");

    expect_twins(long_fork, "1", "nil");
    expect_twins(long_fork, "1", "nil", "--model rw-register");
    expect_twins(comments, "1", "");
    expect_twins(comments, "1", "", "--model set");
    expect_twins(edn_put("write", "[1 2]") + edn_get("read", "[? 2]"), "1", "");
    expect_twins(edn_get("read", "{0 5, 1 5}") + edn_get("read", "{0 4, 1 ?}"), "6", "5");
    expect_twins(edn_put("enqueue", "[:k 1]") + edn_call("drain", "[:k nil]", "[:k [?]]"), "1", "");
    expect_twins(edn_put("add", "[:k 1]") + edn_call("read", "[:k nil]", "[?]"), "1", "");
    expect_twins(edn_get("generate", "#uuid \"a\"") + edn_get("generate", "#uuid \"?\""), "b", "a");
    expect_twins(edn_put("write", "[[:w 0 1]]") + edn_get("read", "[[:w 0 ?]]"),
                 "1",
                 "2",
                 "--model cas-register");
}

TEST_F(RecordedShapes, KeysThatShowLateAreNotMisread) {
    std::string history;
    for (int element = 0; element < 5001; ++element) {
        history += edn_put("add", fmt::format("[0 {}]", element));
    }
    history += edn_call("read", "[1 nil]", "[1 #{}]");

    expect_usage_error(check(history), "h:10003: value: ", "--keyed yes");
    expect_refused(0, check(history, "--keyed yes"));
}

TEST_F(RecordedShapes, BalancesAreNumbersWithTheFirstOrTheGivenTotal) {
    const std::string start = edn_get("read", "{0 5, 1 5}");
    const std::string lost = edn_get("read", "{0 1, 1 5}");
    const std::string overdrawn = start + edn_get("read", "{0 -2, 1 12}");

    expect_refused(
        1, check(start + lost + lost), "0=1, 1=5, which adds up to 6 in place of 10 (#2)");
    expect_refused(0, check(lost), "the total of 6 is that of the first read (#0)");
    expect_refused(1, check(lost, "--init 10"), "6 in place of 10");
    expect_refused(0, check(lost, "--init 6"));
    expect_usage_error(check(lost, "--init nil"), "give the total");
    expect_refused(1, check(start + edn_get("read", "{0 10, 1 nil}")), "1=nil");
    expect_refused(1, check(overdrawn), "negative balance 0=-2 (#2)", "--allow-negative-balances");
    expect_refused(1, check(overdrawn + lost), "6 in place of 10");
    expect_refused(0, check(overdrawn, "--allow-negative-balances"));
}

TEST_F(RecordedShapes, ALargeBankIsAbridged) {
    std::string balances;
    for (int account = 0; account < 5000; ++account) {
        balances += fmt::format("{} 1 ", account);
    }

    const Outcome outcome = check(edn_get("read", "{" + balances + "}"), "--init 7");

    expect_refused(1, outcome, "and 4984 more accounts, which adds up to 5000");
    EXPECT_LT(outcome.output.size(), 1000U);
}

TEST_F(RecordedShapes, DrainsKeepTheirOrderAndTheirNumbers) {
    const std::string three =
        edn_put("enqueue", "1") + edn_put("enqueue", "2") + edn_put("enqueue", "3");
    const std::string concurrent = edn_event("1", "invoke", "enqueue", "1") +
                                   edn_put("enqueue", "2") + edn_event("1", "ok", "enqueue", "1");

    for (const char* engine : {"--engine auto", "--engine search"}) {
        expect_twins(three + edn_get("drain", "[?]"), "1 2 3", "1 3", engine);
    }
    expect_refused(1,
                   check(three + edn_get("drain", "[1 3 2]")),
                   "drained 3 before 2 (#6)",
                   "--model unordered-queue");
    expect_refused(0, check(three + edn_get("drain", "[3 2 1]"), "--model unordered-queue"));
    expect_refused(0, check(concurrent + edn_get("drain", "[2 1]")));
    expect_refused(
        1, check(three + edn_get("drain", "[1 2 3]") + edn_get("dequeue", "9")), "#8..#9");
    write("h", three + edn_get("drain", "[2 1 3]"));
    ASSERT_EQ(squall("convert h --to jsonl -o h.jsonl").code, 0);
    expect_refused(1, squall("check h.jsonl"), "drained 2 before 1");
}

TEST_F(RecordedShapes, TheSearchBacktracksThroughADrain) {
    std::string history;
    for (int pair = 0; pair < 4; ++pair) {
        const std::string first = std::to_string(2 * pair + 1);
        history += edn_event("1", "invoke", "enqueue", first) +
                   edn_put("enqueue", std::to_string(2 * pair + 2)) +
                   edn_event("1", "ok", "enqueue", first);
    }

    expect_twins(history + edn_get("drain", "[2 1 4 3 6 5 ? 7]"), "8", "", "--engine search");
}

TEST_F(RecordedShapes, AnElementIsLostIfTheQueueEndsEmptyWithoutIt) {
    const std::string two =
        edn_put("enqueue", "1") + edn_put("enqueue", "2") + edn_get("dequeue", "1");
    const std::string empty = edn_call("dequeue", "nil", "nil, :error :empty", "fail");

    expect_refused(1, check(two + empty));
    expect_refused(1, check(two + edn_call("dequeue", "nil", ":exhausted", "fail")));
    expect_refused(0, check(two + empty + edn_get("dequeue", "2") + empty));
    expect_refused(0, check(two + edn_call("dequeue", "nil", "nil", "info", "1") + empty));
    expect_refused(0,
                   check(two + edn_call("dequeue", "nil", "nil, :error :timeout", "fail")),
                   "1 acknowledged write was not verified");
}

TEST_F(RecordedShapes, ASetListsAnElementOnce) {
    expect_refused(
        1, check(edn_put("add", "1") + edn_get("read", "[1 1]")), "1 occurs 2 times (#2)");
    expect_twins(edn_put("add", "1") + edn_put("add", "1") + edn_get("read", "[1 1 ?]"), "", "1");
}

TEST_F(RecordedShapes, JepsensJsonIsRead) {
    const std::string objects =
        R"({"type":"invoke","f":"write","process":0,"value":"a\/\ud83d\ude00"},
{"type":"info","f":"kill","process":"nemesis","value":{"n1":1.5}},
{"type":"ok","f":"write","process":0},
{"type":"invoke","f":"read","process":1,"value":null},
{"type" : "ok", "f" : "read", "process" : 1, "value" : "a/?"})";

    expect_twins("[" + objects + "]", "\xF0\x9F\x98\x80", "\\ud83d\\ude01");
    expect_twins(R"({"type":"invoke","process":0,"value":[["append",1,1],["r",1]]}
{"type":"ok","process":0,"value":[["append",1,1],["r",1,[?]]]}
)",
                 "1",
                 "");
    expect_usage_error(check("[" + objects), "h:5: ", "is it complete?");
    expect_usage_error(check(R"([{"type":"ok","process":None}])"), "h:1: not JSON: None");
}

TEST_F(RecordedShapes, TransactionsMayOmitWhatElleDoesNotNeed) {
    expect_twins(
        "{:process 0 :type :invoke :value [[:append x 1] [:r x]]}\n"
        "{:process 0 :type :ok :value [[:append x 1] [:r x [?]]]}\n",
        "1",
        "2");
    expect_twins(
        "{:type :invoke :f :read}\n{:type :invoke :f :write :value 1}\n"
        "{:type :ok :f :write :value 1}\n{:type :ok :f :read :value ?}\n",
        "nil",
        "2");
    expect_usage_error(
        check(
            "{:type :invoke :f :read}\n{:type :invoke :f :read}\n{:type :ok :f :read :value 1}\n"),
        "h:3: process: missing");
    expect_usage_error(check(edn_put("txn", "[[:r :x]]")), "h:2: value: a step without its value");
}

TEST_F(RecordedShapes, CompletionsAloneKeepOnlyTheOrderOfEachProcess) {
    expect_twins(edn_event("0", "ok", "txn", "[[:append :x 1]]") +
                     edn_event("?", "ok", "txn", "[[:r :x []]]"),
                 "1",
                 "0");
    expect_twins(edn_event("0", "?", "txn", "[[:append :x 1]]") +
                     edn_event("1", "ok", "txn", "[[:r :x [1]]]"),
                 "info",
                 "fail");
}

TEST_F(RecordedShapes, TransactionsMayHaveIndependentKeysAndOtherNeighbours) {
    const std::string plain = edn_put("txn", "[[:append :x 1]]") + edn_get("stats", "{:load 1}") +
                              edn_call("final", "[[:r :x nil]]", "[[:r :x [?]]]");
    const std::string keyed = edn_put("txn", "[7 [[:append :x 1]]]") + edn_get("stats", "3") +
                              edn_put("txn", "[8 [[:append :x 1] [:append :x 2]]]") +
                              edn_call("txn", "[7 [[:r :x nil]]]", "[7 [[:r :x [1 ?]]]]");

    expect_twins(plain, "1", "", "--consistency-models strict-serializable");
    expect_twins(keyed, "", "2");
    expect_refused(0,
                   check(edn_put("txn", "[[:r :x nil]]") + edn_get("stats", "3")),
                   "skipped 1 operation other than transactions, such as stats");
}

TEST_F(RecordedShapes, DeepInputIsRefused) {
    std::string discards;
    std::string key;
    for (int i = 0; i < 100'000; ++i) {
        discards += "#_";
        key += "a.";
    }
    write("key.toml", "# . . .\n" + key + "a = 1\n");
    write("table.toml", "x = \"\"\"a\"\"\"\"\n[" + key + "a]\n");
    write("text.toml", "x = '" + key + "' # " + key + "\n");

    expect_usage_error(check(edn_put("txn", "[[:w :x 1]]") + "{:process " + discards + " 1}"),
                       "h:3: nested deeper");
    expect_usage_error(check(R"([{"type":"ok","process":)" + std::string(100'000, '[')),
                       "nested deeper");
    expect_usage_error(squall("suite key.toml --dry-run"), "key.toml:2: a key has more than");
    expect_usage_error(squall("suite table.toml --dry-run"), "table.toml:2: a key has more than");
    EXPECT_EQ(squall("suite text.toml --dry-run").output.find("dotted"), std::string::npos);
}

/// Two calls in Squall's format. Each argument holds the fields of one event.
std::string native_calls(const std::array<const char*, 4>& events) {
    std::string history = "{\"squall_history\":1}\n";
    for (std::size_t i = 0; i < events.size(); ++i) {
        history +=
            fmt::format(R"({{"index":{0},"time":{0},"type":"{1}","client":{2},"key":"k",{3}}})",
                        i,
                        i % 2 == 0 ? "invoke" : "ok",
                        i / 2,
                        events.at(i)) +
            "\n";
    }
    return history;
}

/// Histories of the workloads that the simulator does not serve.
const std::map<std::string, std::string> unsimulated{
    {"lin-kv-create",
     native_calls({R"("f":"cas-or-create","value":[1,5])",
                   R"("applied":true)",
                   R"("f":"read")",
                   R"("value":?)"})},
    {"election",
     native_calls({R"("f":"leader")", R"("value":[5,1])", R"("f":"leader")", R"("value":[?,1])"})},
    {"key-value",
     native_calls({R"("f":"write","value":5)",
                   R"("value":null)",
                   R"("f":"range","value":"l")",
                   R"("value":[["k",?]])"})},
    {"lock",
     native_calls({R"("f":"acquire")",
                   R"("applied":true)",
                   R"("f":"acquire","value":2)",
                   R"("applied":?)"})},
    {"watch",
     native_calls({R"("f":"write","value":5)",
                   R"("value":null)",
                   R"("f":"watch","value":[0,1])",
                   R"("value":[[1,?]])"})}};

TEST_F(RecordedShapes, EveryWorkloadOfSquallIsRead) {
    for (const workloads::Workload* workload : workloads::workloads()) {
        const std::string name(workload->name());
        SCOPED_TRACE(name);
        if (const auto sample = unsimulated.find(name); sample != unsimulated.end()) {
            expect_twins(
                sample->second, name == "lock" ? "false" : "5", name == "lock" ? "true" : "6");
            continue;
        }
        expect_refused(
            0,
            squall(fmt::format("sim --seed 1 --time-limit 2 --faults none --workload {0} --out {0}",
                               name)));

        const Outcome run = squall("check " + name);

        expect_refused(0, run, ": valid");
        EXPECT_EQ(run.output.find("warning"), std::string::npos) << run.output;
        // Without its plan, nothing tells an unordered queue from an ordered one.
        const std::string model = name == "unordered-queue" ? "--model " + name : "";
        expect_refused(0, check(read(name + "/history.jsonl"), model), ": valid");
    }
}

TEST_F(RecordedShapes, LocksOfARunAreCheckedAsItsWorkloadDoes) {
    const std::string overlapping = R"({"squall_history":1}
{"index":0,"time":0,"type":"invoke","client":0,"f":"acquire","key":"l1","value":1}
{"index":1,"time":1,"type":"ok","client":0,"value":5}
{"index":2,"time":2,"type":"invoke","client":1,"f":"acquire","key":"l1","value":2}
{"index":3,"time":3,"type":"ok","client":1,"value":?}
)";

    expect_twins(overlapping, "6", "4");
    expect_refused(
        1,
        check(std::string(overlapping).replace(overlapping.find('?'), 1, "6"), "--model lock"),
        "invalid mutual-exclusion: ");
}

}  // namespace
}  // namespace squall::harness::cli
