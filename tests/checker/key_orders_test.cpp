// The order that readers are shown for a key: all of it where there is one, else up to where it
// stops.
#include "checker/key_orders.hpp"

#include <gtest/gtest.h>

#include "checker/models/register.hpp"
#include "register_history.hpp"

namespace squall::checker {
namespace {

using testing::RegisterHistory;

std::vector<PartialLinearization> orders(const RegisterHistory& history,
                                         const KeyOrderLimits& limits = {}) {
    return key_orders(history::compact(history.operations()), RegisterModel(), limits);
}

std::vector<std::uint64_t> ordered_operations(const PartialLinearization& order) {
    std::vector<std::uint64_t> operations;
    operations.reserve(order.steps.size());
    for (const LinearizedStep& step : order.steps) {
        operations.push_back(step.operation);
    }
    return operations;
}

TEST(KeyOrders, ExplainEveryOperationOfAGoodKey) {
    // The write begins first, but the read that runs beside it does not see it.
    const auto found =
        orders(RegisterHistory{}.write(1, 5).read(2).ok(2, {}).ok(1).read(2).ok(2, 5));

    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(ordered_operations(found[0]), (std::vector<std::uint64_t>{1, 0, 4}));
    EXPECT_EQ(found[0].steps.back().state, "5");
    EXPECT_TRUE(found[0].blocked.empty());
}

TEST(KeyOrders, StopWhereNoOrderGoesOn) {
    const auto found = orders(
        RegisterHistory{}.write(1, 5).ok(1).write(1, 6).ok(1).read(2).ok(2, 5).read(2).ok(2, 6));

    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(ordered_operations(found[0]), (std::vector<std::uint64_t>{0, 2}));
    ASSERT_EQ(found[0].blocked.size(), 1U);
    EXPECT_EQ(found[0].blocked[0], (Blocked{4, "returned 5, but the state is 6"}));
}

TEST(KeyOrders, StopBeforeTheFirstOperationIfThatIsWrong) {
    const auto found = orders(RegisterHistory{}.read(1).ok(1, 7));

    ASSERT_EQ(found.size(), 1U);
    EXPECT_TRUE(found[0].steps.empty());
    EXPECT_EQ(found[0].blocked[0].operation, 0U);
}

TEST(KeyOrders, LeaveOutKeysBeyondTheLimits) {
    EXPECT_TRUE(
        orders(RegisterHistory{}.write(1, 5).ok(1).read(1).ok(1, 5), {.operations = 1}).empty());
    EXPECT_TRUE(orders(RegisterHistory{}.write(1, 5).ok(1).read(1).ok(1, 5), {.steps = 0}).empty());
}

}  // namespace
}  // namespace squall::checker
