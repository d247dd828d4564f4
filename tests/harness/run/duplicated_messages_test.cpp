#include "harness/verdict/judge/duplicated_messages.hpp"

#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/verdict/judge/judge.hpp"

namespace squall::harness {
namespace {

using history::Event;
using history::EventType;
using std::chrono::milliseconds;
using ::testing::HasSubstr;

/// n2 answers a read at 1.1 s with what nobody wrote, and a fault goes on from 1 s until `healed`.
class Told {
  public:
    explicit Told(milliseconds healed, std::int64_t copies) {
        operation(EventType::invoke, milliseconds(100));
        operation(EventType::ok, milliseconds(200));
        fault(history::FaultPhase::begin, milliseconds(1000), 0);
        operation(EventType::invoke, milliseconds(1050));
        operation(EventType::ok, milliseconds(1100));
        fault(history::FaultPhase::end, healed, copies);
        record.plan.workload = "lin-kv";
    }

    RunRecord record;

  private:
    Event& event(EventType type, milliseconds time) {
        Event& added = record.events.emplace_back();
        added.index = record.events.size() - 1;
        added.type = type;
        added.time = time;
        return added;
    }

    void operation(EventType type, milliseconds time) {
        Event& added = event(type, time);
        added.client = 0;
        added.node = 2;
        added.function = "read";
        added.key = "1";
        if (type == EventType::ok && time > std::chrono::seconds(1)) {
            added.value = time.count();
        }
    }

    void fault(history::FaultPhase phase, milliseconds time, std::int64_t copies) {
        history::FaultRecord fault;
        fault.id = 1;
        fault.name = "duplicate";
        fault.phase = phase;
        if (phase == history::FaultPhase::end) {
            fault.effect["messages_duplicated"] = copies;
        }
        event(EventType::fault, time).fault = fault;
    }
};

TEST(DuplicatedMessages, AreNamedWhereTheyOverlapTheEvidence) {
    const Told run(milliseconds(1500), 17);
    const std::vector<std::uint64_t> during{3, 4};
    EXPECT_THAT(duplicated_meanwhile(run.record.events, during),
                HasSubstr("duplicate from 1.000 to 1.500 s (17)"));
    const std::vector<std::uint64_t> before{0, 1};
    EXPECT_EQ(duplicated_meanwhile(run.record.events, before), "");
    EXPECT_EQ(duplicated_meanwhile(run.record.events, {}), "");
}

TEST(DuplicatedMessages, AreNotNamedWhereNoneWereSentTwice) {
    const Told run(milliseconds(1500), 0);
    EXPECT_EQ(duplicated_meanwhile(run.record.events, std::vector<std::uint64_t>{3, 4}), "");
}

TEST(DuplicatedMessages, StandInTheCounterexampleOfAProgramOfOnesOwn) {
    const auto named = [](const RunRecord& record) {
        for (const checker::Check& check : judge(record, {}).checks) {
            for (const std::string& detail : check.details) {
                if (check.name == "linearizable" && detail.starts_with("meanwhile messages")) {
                    EXPECT_EQ(check.verdict, checker::Verdict::invalid);
                    return true;
                }
            }
        }
        return false;
    };
    Told run(milliseconds(1500), 17);
    EXPECT_FALSE(named(run.record));
    run.record.plan.program = {"my-raft"};
    EXPECT_TRUE(named(run.record));
}

}  // namespace
}  // namespace squall::harness
