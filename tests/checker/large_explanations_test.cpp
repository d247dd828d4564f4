// Large histories get short explanations that name the element. The histories are large enough that
// a quadratic explanation would spend its budget first and name nothing.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checker/explain/abridged.hpp"
#include "checker/linearizability.hpp"

namespace squall::checker {
namespace {

using history::Operation;
using history::Outcome;
using history::Value;
using ::testing::HasSubstr;

constexpr std::int64_t many = 20'000;
constexpr std::int64_t lost = 12'345;

/// One operation after the other.
class LargeHistory {
  public:
    Operation& add(const char* function, Value argument, Value result = {}) {
        Operation& operation = operations_.emplace_back();
        operation.invoked = 2 * (operations_.size() - 1);
        operation.completed = operation.invoked + 1;
        operation.client = 1;
        operation.function = function;
        operation.outcome = Outcome::ok;
        operation.argument = std::move(argument);
        operation.result = std::move(result);
        return operation;
    }

    void add_unknown(const char* function) {
        Operation& operation = add(function, {});
        operation.outcome = Outcome::info;
        operation.completed = history::never;
        operation.client = static_cast<history::ClientId>(operations_.size());
    }

    [[nodiscard]] Check check(const char* model, const Budget& budget = {}) const {
        Check check = linearizability_check(operations_, *find_model(model), budget);
        std::size_t bytes = check.reason.size();
        for (const std::string& line : check.details) {
            bytes += line.size();
        }
        EXPECT_LT(bytes, 3000) << check.reason;
        return check;
    }

  private:
    std::vector<Operation> operations_;
};

/// The read lacks the element `missing`, and ends with `extra` unless that is nil.
LargeHistory grown(const char* function, std::int64_t missing, const Value& extra = {}) {
    LargeHistory history;
    Value::List read;
    for (std::int64_t element = 0; element < many; ++element) {
        history.add(function, element);
        if (element != missing) {
            read.emplace_back(element);
        }
    }
    if (!extra.is_null()) {
        read.push_back(extra);
    }
    history.add("read", {}, std::move(read));
    return history;
}

TEST(LargeExplanation, NamesTheLostElementOfASetOrList) {
    const Check set = grown("add", lost).check("set");

    EXPECT_EQ(set.reason, "c1 did not find 12345 (#40000) after c1 had added it (#24690)");
    EXPECT_THAT(set.evidence, ::testing::ElementsAre(24690, 24691, 40000, 40001));
    EXPECT_THAT(grown("append", lost).check("append-list").reason, HasSubstr("did not find 12345"));
    EXPECT_EQ(grown("add", -1).check("set").verdict, Verdict::valid);
}

TEST(LargeExplanation, NamesTheFirstReadThatMissedAnElement) {
    LargeHistory history;
    Value::List read;
    for (std::int64_t element = 0; element < many; ++element) {
        history.add("add", element);
        if (element != lost) {
            read.emplace_back(element);
        }
        if (element % 5000 == 4999) {
            history.add("read", {}, read);
        }
    }

    // These steps do not suffice to bisect the history.
    EXPECT_EQ(history.check("set", {.steps = 3'000'000}).reason,
              "c1 did not find 12345 (#30004) after c1 had added it (#24694)");
}

TEST(LargeExplanation, NamesTheUnexpectedElementOfASet) {
    EXPECT_THAT(grown("add", -1, -7).check("set").reason, HasSubstr("found -7 (#40000), which no"));
}

/// Some dequeues time out, each of which takes an element.
LargeHistory drained(std::int64_t missing, std::int64_t timeouts) {
    LargeHistory history;
    for (std::int64_t element = 0; element < many; ++element) {
        history.add("enqueue", element);
    }
    for (std::int64_t element = 0; element < many; ++element) {
        if (element < timeouts) {
            history.add_unknown("dequeue");
        } else if (element != missing) {
            history.add("dequeue", {}, element);
        }
    }
    history.add("dequeue", {});
    return history;
}

TEST(LargeExplanation, NamesTheLostElementOfAQueue) {
    for (const char* model : {"queue", "unordered-queue"}) {
        const Check timed_out = drained(lost, 300).check(model);

        EXPECT_THAT(drained(lost, 0).check(model).reason, HasSubstr("had enqueued 12345"));
        EXPECT_EQ(drained(-1, 0).check(model).verdict, Verdict::valid);
        EXPECT_EQ(timed_out.verdict, Verdict::invalid);
        EXPECT_THAT(timed_out.details, ::testing::Contains(HasSubstr("enqueue 12345")));
    }
}

/// Every hundredth release times out, so that no pair of acquires shows a second holder.
LargeHistory locked(bool twice) {
    LargeHistory history;
    for (std::int64_t round = 0; round < many / 4; ++round) {
        history.add("acquire", {});
        if (round % 100 == 0) {
            history.add_unknown("release");
        } else {
            history.add("release", {});
        }
    }
    history.add("acquire", {}).client = 2;
    history.add(twice ? "acquire" : "release", {}).client = 3;
    return history;
}

TEST(LargeExplanation, NamesBothHoldersOfALock) {
    const Check check = locked(true).check("mutex");

    EXPECT_EQ(check.reason,
              "c3's acquire (#20002) got the lock while it was held, and c2's acquire (#20000) had "
              "not been released: "
              "from #0 on, acquire succeeded 5002 times, and release at most 5000");
    EXPECT_EQ(check.anomaly, Anomaly::held_by_two);
    EXPECT_EQ(locked(false).check("mutex").verdict, Verdict::valid);
}

TEST(LargeExplanation, AbridgesValues) {
    const Value list = Value::List(many, Value(123));
    LargeHistory history;
    history.add("read", {}, list);

    EXPECT_THAT(history.check("register").reason, HasSubstr("123, ... 123, "));
    EXPECT_THAT(history.check("set").details.front(), HasSubstr("123] (20000 elements)"));
    EXPECT_EQ(history.check("counter").verdict, Verdict::unknown);
    EXPECT_EQ(abridged(Value::List{1, 2}), "[1, 2]");
}

}  // namespace
}  // namespace squall::checker
