#include "harness/drivers/disk/faulty_device.hpp"

#include <gtest/gtest.h>

namespace squall::harness::disk {
namespace {

using std::chrono::milliseconds;
using Refusal = FaultyDevice::Refusal;

TEST(FaultyDevice, WithoutARuleEndsSyncsAtOnce) {
    FaultyDevice device(1);

    EXPECT_EQ(device.change(Time{}, true), Refusal::none);
    device.begin_sync(Time{}, 7);

    const auto ended = device.take_ended_syncs(Time{});
    ASSERT_EQ(ended.size(), 1U);
    EXPECT_FALSE(ended[0].failed);
    EXPECT_EQ(device.latest_error(), std::nullopt);
}

TEST(FaultyDevice, DelaysASyncPastTheEndOfTheRule) {
    FaultyDevice device(1);
    device.set_rule({.sync_delay = milliseconds(30)});
    device.begin_sync(milliseconds(10), 1);
    device.set_rule({});

    EXPECT_EQ(device.next_end(), milliseconds(40));
    EXPECT_TRUE(device.take_ended_syncs(milliseconds(39)).empty());
    EXPECT_EQ(device.take_ended_syncs(milliseconds(40)).size(), 1U);
    EXPECT_EQ(device.counters().syncs_delayed, 1);
}

TEST(FaultyDevice, ReleasesASyncWhenNeitherRuleNorHoldBlocksIt) {
    FaultyDevice device(1);
    device.set_rule({.stuck = true});
    device.hold_syncs(true);
    device.begin_sync(Time{}, 1);
    device.begin_sync(Time{}, 2);
    device.abandon_sync(1);

    device.set_rule({});
    EXPECT_EQ(device.next_end(), std::nullopt);
    EXPECT_TRUE(device.take_ended_syncs(std::chrono::hours(1)).empty());
    device.hold_syncs(false);

    const auto ended = device.take_ended_syncs(std::chrono::hours(1));
    ASSERT_EQ(ended.size(), 1U);
    EXPECT_EQ(ended[0].id, 2U);
    EXPECT_EQ(device.counters().syncs_stuck, 2);
    EXPECT_EQ(device.syncs_held(), 2);
}

TEST(FaultyDevice, WhenFullRefusesOnlyChangesThatNeedRoom) {
    FaultyDevice device(1);
    device.set_rule({.full = true});

    EXPECT_EQ(device.change(milliseconds(1), false), Refusal::none);
    EXPECT_EQ(device.change(milliseconds(2), true), Refusal::no_space);
    EXPECT_EQ(device.latest_error(), milliseconds(2));
    device.forget_errors();
    EXPECT_EQ(device.latest_error(), std::nullopt);
}

TEST(FaultyDevice, FailsCallsAsOftenAsTheRuleSays) {
    FaultyDevice device(1);
    device.set_rule({.sync_error = 0.5, .write_error = 0.1});

    for (std::uint64_t i = 0; i < 2000; ++i) {
        static_cast<void>(device.change(Time{}, false));
        device.begin_sync(Time{}, i);
        static_cast<void>(device.take_ended_syncs(Time{}));
    }

    EXPECT_NEAR(static_cast<double>(device.counters().write_errors), 200, 50);
    EXPECT_NEAR(static_cast<double>(device.counters().sync_errors), 1000, 100);
}

}  // namespace
}  // namespace squall::harness::disk
