// What becomes of each message that Squall carries, with the time as an argument.
#include "harness/process/stdio/carried_messages.hpp"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace squall::harness::process {
namespace {

using std::chrono::milliseconds;

constexpr nemesis::Link there{.from = 1, .to = 2};

CarriedMessages::Instant at(int ms) {
    return CarriedMessages::Instant(milliseconds(1000 + ms));
}

TEST(CarriedMessages, TellWhatBecameOfThem) {
    CarriedMessages carried;
    carried.sent(there, "before the run", Fate::under_way, at(-5));
    carried.handed_over(there, 1, Fate::arrived, at(-4));
    carried.sent(there, "append", Fate::under_way, at(1));
    carried.sent(there, "append", Fate::dropped, at(2));
    carried.sent(there, "vote", Fate::under_way, at(3));
    carried.handed_over(there, 1, Fate::arrived, at(7));
    carried.cut(there);
    carried.sent({.from = 2, .to = 1}, "", Fate::under_way, at(8));

    const std::vector<NodeMessage> messages = carried.messages(milliseconds(1000));

    ASSERT_EQ(messages.size(), 4U);
    EXPECT_EQ(messages[0].name, "append");
    EXPECT_EQ(messages[0].fate, Fate::arrived);
    EXPECT_EQ(messages[0].sent, milliseconds(1));
    EXPECT_EQ(messages[0].received, milliseconds(7));
    EXPECT_EQ(messages[1].fate, Fate::dropped);
    EXPECT_EQ(messages[2].fate, Fate::cut);
    EXPECT_EQ(messages[3].fate, Fate::under_way);
    EXPECT_EQ(messages[3].name, "other");
}

TEST(CarriedMessages, OnlyTheLatestAreKeptAndFewTypes) {
    CarriedMessages carried;
    for (std::size_t i = 0; i < messages_max + 1000; ++i) {
        carried.sent(there, std::to_string(i), Fate::under_way, at(1));
    }
    carried.handed_over(there, messages_max + 1000, Fate::arrived, at(2));

    const std::vector<NodeMessage> messages = carried.messages(milliseconds(1000));

    ASSERT_EQ(messages.size(), messages_max);
    EXPECT_EQ(messages.back().name, "other");
    EXPECT_EQ(messages.front().fate, Fate::arrived);
}

}  // namespace
}  // namespace squall::harness::process
