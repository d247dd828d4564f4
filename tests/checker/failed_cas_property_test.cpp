// Cas that did not apply and do not say what they found, against every order. The rules by which
// the engines leave out choices are easily wrong in one of a million histories: scripts/measure
// tries ten millions. SQUALL_PROPERTY_CASES says how many, SQUALL_PROPERTY_SEED where they begin.
#include <array>
#include <cstdlib>
#include <random>

#include <gtest/gtest.h>

#include "checker/linearizability.hpp"
#include "checker/search/search.hpp"
#include "checker/zones/once.hpp"
#include "checker/zones/zones.hpp"
#include "tests/checker/property_cases.hpp"
#include "tests/checker/small_register.hpp"
#include "tests/checker/support/simulated_history.hpp"

namespace squall::checker {
namespace {

using history::CompactHistory;
using testing::listing;
using testing::SmallRegister;
using testing::SmallShape;

std::uint64_t first_seed() {
    const char* asked = std::getenv("SQUALL_PROPERTY_SEED");
    return asked != nullptr ? std::strtoull(asked, nullptr, 10) : 1;
}

const Model& model() {
    static const Model& found = *find_model("cas-register");
    return found;
}

template <typename Judge>
EngineResult judge(const CompactHistory& history, const Judge& engine) {
    const auto parts = history.by_key();
    return engine(KeyProblem{history, parts.parts().front(), model(), *history.initial});
}

EngineResult by_zones(const KeyProblem& problem) {
    return judge_by_zones(problem, Budget{});
}

EngineResult cas_by_search(const KeyProblem& problem) {
    return search(problem, Budget{});
}

/// Makes `cases` histories by `make` and hands each with its number to `check`.
template <typename Make, typename Check>
void each(std::uint64_t cases, const Make& make, const Check& check) {
    std::mt19937_64 random(first_seed());
    for (std::uint64_t i = 0; i < cases && !::testing::Test::HasFatalFailure(); ++i) {
        SCOPED_TRACE(::testing::Message() << "case " << i << " of seed " << first_seed());
        const SmallRegister operations = make(random, i);
        if (!operations.empty()) {
            check(operations, i);
        }
    }
}

TEST(FailedCas, ValuesThatAreWrittenOnceAreJudgedAsByEveryOrder) {
    std::array<std::uint64_t, 2> seen{};
    std::uint64_t undecided = 0;

    each(
        testing::property_cases(60'000),
        [](std::mt19937_64& random, std::uint64_t /*i*/) {
            return testing::random_register(random, {});
        },
        [&](const SmallRegister& operations, std::uint64_t /*i*/) {
            const bool valid = testing::some_order_explains(operations);
            ++seen[valid ? 1 : 0];

            const EngineResult result = judge(testing::compact(operations), by_zones);

            undecided += result.verdict ? 0U : 1U;
            ASSERT_FALSE(result.reason.starts_with(zones_disagree)) << listing(operations);
            ASSERT_EQ(result.verdict.value_or(valid ? Verdict::valid : Verdict::invalid),
                      valid ? Verdict::valid : Verdict::invalid)
                << listing(operations);
        });

    EXPECT_GT(seen[0], (seen[0] + seen[1]) / 10);
    EXPECT_GT(seen[1], (seen[0] + seen[1]) / 10);
    EXPECT_EQ(undecided, 0U);
}

TEST(FailedCas, ValuesThatRepeatAreRefutedOnlyWhereNoOrderExplainsThem) {
    std::uint64_t invalid = 0;
    std::uint64_t refuted = 0;

    each(
        testing::property_cases(40'000),
        [](std::mt19937_64& random, std::uint64_t i) {
            const SmallShape shape{.clients = 3, .unique = i % 3 == 0};
            return i % 2 == 0 ? testing::random_register(random, shape)
                              : testing::working_register(random, shape);
        },
        [&](const SmallRegister& operations, std::uint64_t i) {
            const bool valid = testing::some_order_explains(operations);
            const CompactHistory history = testing::compact(operations);

            const EngineResult once = judge(history, judge_by_once);

            invalid += valid ? 0U : 1U;
            refuted += once.verdict ? 1U : 0U;
            ASSERT_TRUE(!once.verdict || (once.verdict == Verdict::invalid && !valid))
                << listing(operations);
            if (i % 8 == 0) {
                ASSERT_EQ(judge(history, cas_by_search).verdict,
                          valid ? Verdict::valid : Verdict::invalid)
                    << listing(operations);
            }
        });

    EXPECT_GT(refuted, invalid / 2);
}

TEST(FailedCas, WhatARegisterThatWorksDidIsValid) {
    each(
        testing::property_cases(20'000) / 10,
        [](std::mt19937_64& random, std::uint64_t i) {
            const std::size_t most = i % 100 == 0 ? 3000 : 80;
            return testing::working_register(random, {.operations = most, .clients = 7});
        },
        [&](const SmallRegister& operations, std::uint64_t /*i*/) {
            const EngineResult result = judge(testing::compact(operations), by_zones);

            ASSERT_EQ(result.verdict, Verdict::valid)
                << operations.size() << " operations: " << result.reason
                << (operations.size() < 30 ? listing(operations) : "");
        });
}

TEST(FailedCas, TheWholeCheckExplainsWhatItRefuses) {
    each(
        testing::property_cases(6'000) / 10,
        [](std::mt19937_64& random, std::uint64_t i) {
            return testing::random_register(random, {.operations = 8, .unique = i % 2 == 0});
        },
        [&](const SmallRegister& operations, std::uint64_t /*i*/) {
            const bool valid = testing::some_order_explains(operations);

            const auto result = check_linearizable(testing::compact(operations), model(), {});

            ASSERT_EQ(result.verdict, valid ? Verdict::valid : Verdict::invalid)
                << result.reason << "\n"
                << listing(operations);
            ASSERT_EQ(result.counterexample.has_value(), !valid);
        });
}

// Explaining once took all the steps, and what was known to be invalid became *unknown*.
TEST(FailedCas, OneThatNothingExplainsIsShownWithoutTheRest) {
    testing::SimulatedShape shape{.seed = 1, .operations = 30'000, .clients = 20};
    shape.refusals_untold = true;
    CompactHistory history = testing::simulate(shape);
    const auto add = [&](const char* function, bool refused) {
        history::CompactOperation added;
        added.invoked = static_cast<history::EventIndex>(4 * history.operations.size());
        added.completed = added.invoked + 1;
        added.function = static_cast<history::FunctionId>(history.functions.intern(function));
        added.argument = history.values.intern_number(99'999'999);
        added.pair = refused;
        added.second = refused ? history.values.intern_number(5) : history::null_value;
        added.any_result = refused;
        added.applied = refused ? history::Applied::no : history::Applied::unsaid;
        added.outcome = history::Outcome::ok;
        history.operations.push_back(added);
        history.clients.push_back(1'000'000);
        history.nodes.push_back(1);
    };
    add("write", false);
    add("cas", true);

    const auto result = check_linearizable(history, model(), {});

    ASSERT_EQ(result.verdict, Verdict::invalid) << result.reason;
    EXPECT_EQ(result.counterexample->core.size(), 2U);
    EXPECT_EQ(result.counterexample->anomaly, Anomaly::wrongly_refused) << result.reason;
}

}  // namespace
}  // namespace squall::checker
