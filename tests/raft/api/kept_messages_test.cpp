// What a replicated order keeps, and how a consumer takes it.
#include "raft/api/kept_messages.hpp"

#include <stdexcept>

#include <gtest/gtest.h>

#include "raft/api/deliveries.hpp"

namespace squall::raft::api {
namespace {

KeptMessages messages_up_to(KeepLimits limits, Position last) {
    KeptMessages messages(limits);
    for (Position position = messages.last() + 1; position <= last; ++position) {
        messages.add(position, std::to_string(position));
    }
    return messages;
}

TEST(KeptMessages, ForgetTheOldestBeyondEitherLimit) {
    const KeptMessages three = messages_up_to({.messages = 3}, 9);
    const KeptMessages four_bytes = messages_up_to({.bytes = 4}, 9);

    EXPECT_EQ(three.forgotten(), 6U);
    EXPECT_EQ(four_bytes.forgotten(), 5U);
    EXPECT_EQ(four_bytes.last(), 9U);
}

TEST(KeptMessages, TheNewestStaysHoweverLongItIs) {
    KeptMessages messages({.messages = 0, .bytes = 1});

    messages.add(7, "long");

    ASSERT_EQ(messages.all().size(), 1U);
    EXPECT_EQ(*messages.all().front().bytes, "long");
}

TEST(KeptMessages, AreTheSameAfterASnapshot) {
    const KeptMessages original = messages_up_to({.messages = 3}, 9);
    KeptMessages restored({});

    ASSERT_TRUE(restored.decode(original.encode()));

    EXPECT_EQ(restored.encode(), original.encode());
    EXPECT_EQ(restored.forgotten(), 6U);
}

TEST(KeptMessages, BytesThatAreNoSnapshotAreRefused) {
    const std::string whole = messages_up_to({}, 3).encode();
    KeptMessages messages({});

    for (std::size_t size = 0; size < whole.size(); ++size) {
        const bool ends_behind_a_message = size >= 8 && (size - 8) % 13 == 0;
        EXPECT_EQ(messages.decode(whole.substr(0, size)), ends_behind_a_message) << size;
    }
    EXPECT_FALSE(messages.decode(whole + whole.substr(8))) << "positions that do not ascend";
}

TEST(Deliveries, GiveEachMessageOnceHoweverOftenItIsOffered) {
    Deliveries deliveries(2);

    deliveries.offer(messages_up_to({}, 2));
    deliveries.offer(messages_up_to({}, 2));
    deliveries.offer(messages_up_to({}, 3));

    EXPECT_EQ(deliveries.next({})->bytes, "2");
    EXPECT_EQ(deliveries.next({})->position, 3U);
    EXPECT_FALSE(deliveries.next({}));
}

TEST(Deliveries, SayWhichMessagesAreLeftWhenSomeAreForgotten) {
    Deliveries deliveries(1);
    deliveries.offer(messages_up_to({}, 2));
    EXPECT_EQ(deliveries.next({})->position, 1U);
    deliveries.offer(messages_up_to({.messages = 2}, 9));

    try {
        static_cast<void>(deliveries.next({}));
        FAIL() << "message 2 was neither delivered nor reported";
    } catch (const Forgotten& forgotten) {
        EXPECT_EQ(forgotten.first_left(), 8U);
        EXPECT_NE(std::string(forgotten.what()).find("position 2 is no longer kept"),
                  std::string::npos);
    }
    EXPECT_THROW(static_cast<void>(deliveries.next({})), Forgotten);

    deliveries.skip_to(9);
    EXPECT_EQ(deliveries.next({})->position, 9U);
}

TEST(Deliveries, GiveWhatIsLeftBeforeTheyTellOfTheEnd) {
    Deliveries deliveries(1);
    deliveries.offer(messages_up_to({}, 1));
    deliveries.end("the disk is gone");

    EXPECT_EQ(deliveries.next({})->position, 1U);
    EXPECT_THROW(static_cast<void>(deliveries.next({})), std::runtime_error);
}

}  // namespace
}  // namespace squall::raft::api
