#include "harness/systems/services/trial.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "tests/harness/services/shipped.hpp"

namespace squall::harness::services {
namespace {

using history::Operation;
using history::Outcome;
using history::Value;

/// The trial's operations as a service without faults answers them.
std::vector<Operation> right_answers(const Description& service) {
    std::vector<Operation> operations;
    Value::List appended;
    for (const PlannedOperation& planned : trial_operations(service, 3)) {
        Operation operation;
        operation.node = planned.node;
        operation.function = planned.request.function;
        operation.key = planned.request.key;
        operation.argument = planned.request.value;
        operation.outcome = Outcome::ok;
        if (operation.function.ends_with("read") && planned.pinned) {
            operation.result = Value(7);
        }
        if (operation.function == "watch") {
            // A list of one list: without its name, compilers differ in what the braces mean.
            operation.result = Value(Value::List{Value(Value::List{4, 7})});
        }
        if (operation.function == "range") {
            operation.result = Value(Value::List{Value(Value::List{operation.key + "0", 7})});
        }
        if (operation.function == "txn") {
            Value::List steps = *operation.argument.as_list();
            steps.front() = Value::List{std::string("r"), std::string(), appended};
            if (steps.size() > 1) {
                appended.push_back(steps.back().as_list()->back());
            }
            operation.result = steps;
        }
        operations.push_back(operation);
    }
    const auto first = [&](const char* function) {
        return std::ranges::find(operations, function, &Operation::function);
    };
    if (service.cas) {
        first("cas")->outcome = Outcome::fail;
    }
    if (service.queue) {
        first("dequeue")->result = Value(7);
    }
    return operations;
}

std::vector<std::string> wrong_lines(const Description& service,
                                     const std::vector<Operation>& operations) {
    std::vector<std::string> wrong;
    for (const TrialLine& line : read_trial(service,
                                            {.nodes = 3,
                                            .operations = operations,
                                            .leader_was_told = true,
                                            .logged_roles = {"candidate", "follower", "leader"}})) {
        if (!line.good) {
            wrong.push_back(line.what);
        }
    }
    return wrong;
}

using Lines = std::vector<std::string>;

TEST(Trial, ARightDescriptionHasNothingToMend) {
    const Description etcd = test::shipped("etcd.toml");
    EXPECT_EQ(wrong_lines(etcd, right_answers(etcd)), Lines{});
}

TEST(Trial, EachMistakeIsNamed) {
    const Description etcd = test::shipped("etcd.toml");
    const auto with = [&](const std::string& function, const auto& change) {
        std::vector<Operation> operations = right_answers(etcd);
        for (Operation& operation : operations) {
            if (operation.function == function) {
                change(operation);
            }
        }
        return wrong_lines(etcd, operations);
    };

    EXPECT_EQ(with("write", [](Operation& one) { one.outcome = Outcome::info; }), Lines{"write"});
    EXPECT_EQ(with("read", [](Operation& one) { one.result = Value("{}"); }),
              (Lines{"read", "missing key"}));
    EXPECT_EQ(with("cas", [](Operation& one) { one.outcome = Outcome::ok; }), Lines{"cas"});
    EXPECT_EQ(with("cas", [](Operation& one) { one.outcome = Outcome::fail; }), Lines{"cas"});
    EXPECT_EQ(with("release", [](Operation& one) { one.outcome = Outcome::info; }), Lines{"lock"});
    EXPECT_EQ(with("txn", [](Operation& one) { one.outcome = Outcome::fail; }),
              Lines{"transaction"});
    EXPECT_EQ(with("txn",
                   [](Operation& one) {
                       one.result = Value::List{
                           Value(Value::List{std::string("r"), std::string(), Value()})};
                   }),
              Lines{"transaction"});
    EXPECT_EQ(with("range", [](Operation& one) { one.result = Value(); }), Lines{"range"});
    EXPECT_EQ(with("delete", [](Operation& one) { one.applied = true; }), Lines{"delete"});
    EXPECT_EQ(with("watch", [](Operation& one) { one.result = Value(); }), Lines{"watch"});
}

TEST(Trial, AQueueReturnsEachElementOnce) {
    const Description rabbit = test::shipped("rabbitmq.toml");
    std::vector<Operation> operations = right_answers(rabbit);
    EXPECT_EQ(wrong_lines(rabbit, operations), Lines{});

    operations.back().result = Value(7);
    EXPECT_EQ(wrong_lines(rabbit, operations), Lines{"queue"});
    for (const std::size_t each : {0U, 1U}) {
        operations = right_answers(rabbit);
        operations.at(each).outcome = Outcome::info;
        EXPECT_EQ(wrong_lines(rabbit, operations), Lines{"queue"}) << each;
    }
}

TEST(Trial, ATransactionThatNobodyDisturbsSucceeds) {
    const Description etcd = test::shipped("etcd.toml");
    std::vector<Operation> operations = right_answers(etcd);
    std::vector<Operation*> transactions;
    for (Operation& operation : operations) {
        if (operation.function == "txn") {
            transactions.push_back(&operation);
        }
    }
    Value::List kept = *transactions.back()->result.as_list()->front().as_list()->back().as_list();
    kept.pop_back();
    transactions.back()->result =
        Value::List{Value(Value::List{std::string("r"), std::string(), std::move(kept)})};
    transactions.at(transactions.size() - 2)->outcome = Outcome::fail;

    EXPECT_EQ(wrong_lines(etcd, operations), Lines{"transaction"});
}

// Where the results of writes or comparisons are taken for those of reads, every run would accuse
// the service.
TEST(Trial, ATransactionThatWritesSaysWhatItRead) {
    const Description etcd = test::shipped("etcd.toml");
    std::vector<Operation> operations = right_answers(etcd);
    const auto writes = std::ranges::find_if(operations, [](const Operation& one) {
        const Value::List* steps = one.function == "txn" ? one.result.as_list() : nullptr;
        return steps != nullptr && steps->size() > 1 &&
               !steps->front().as_list()->back().as_list()->empty();
    });
    ASSERT_NE(writes, operations.end());
    Value::List steps = *writes->result.as_list();
    steps.front() = Value::List{std::string("r"), std::string(), Value()};
    writes->result = steps;

    EXPECT_EQ(wrong_lines(etcd, operations), Lines{"transaction"});
}

TEST(Trial, NodesThatServeNoReadsAreNoMistake) {
    const Description etcd = test::shipped("etcd.toml");
    std::vector<Operation> operations = right_answers(etcd);
    for (Operation& operation : operations) {
        if (operation.function == "read" && operation.node == 3) {
            operation.outcome = Outcome::fail;
        }
    }
    EXPECT_EQ(wrong_lines(etcd, operations), Lines{});
}

TEST(Trial, WithoutAnswersEverythingIsWrong) {
    const Description etcd = test::shipped("etcd.toml");
    const auto lines = read_trial(etcd, {.nodes = 3});
    EXPECT_FALSE(can_be_tested(lines));
}

}  // namespace
}  // namespace squall::harness::services
