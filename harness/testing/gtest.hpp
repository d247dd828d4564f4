// The entry to squall::testing: tests a state machine on simulated clusters under faults
// (docs/guides/raft-library.md#test-it). The program links GoogleTest and RapidCheck itself.
#pragma once

#include <string>

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "harness/testing/state_machine_test.hpp"

namespace squall::testing {

/// Use it in EXPECT_TRUE. It runs on the calling thread and stops at the first violation, which it
/// shrinks and reports under runs/ in the current directory. It also fails if too few runs count.
[[nodiscard]] inline ::testing::AssertionResult check(const StateMachineTest& test) {
    std::string filter;
    if (const ::testing::TestInfo* info = ::testing::UnitTest::GetInstance()->current_test_info()) {
        filter = std::string("--gtest_filter=") + info->test_suite_name() + "." + info->name();
    }
    const detail::Conclusion conclusion = detail::run(test, filter);
    return ::testing::AssertionResult(conclusion.passed) << conclusion.message;
}

}  // namespace squall::testing
