#include "harness/systems/maelstrom/breach.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace squall::harness::maelstrom {
namespace {

using checker::Verdict;
using ::testing::HasSubstr;

TEST(BreachLog, WithoutBreachesIsValid) {
    EXPECT_EQ(BreachLog().check(false).verdict, Verdict::valid);
}

TEST(BreachLog, ABreachConvictsAndItsFirstCaseIsShown) {
    BreachLog log;
    log.add(2, Breach::not_a_message, "Traceback \x1b[31m");
    log.add(2, Breach::not_a_message, "and more");
    const checker::Check check = log.check(false);
    EXPECT_EQ(check.verdict, Verdict::invalid);
    EXPECT_THAT(check.reason, HasSubstr("n2 wrote a line that is not a message (2 times)"));
    EXPECT_THAT(check.reason, HasSubstr("Traceback \\x1b[31m"));
}

TEST(BreachLog, WhatMaelstromRefusesConvicts) {
    for (const Breach breach : {Breach::not_a_message,
                                Breach::line_too_long,
                                Breach::no_such_receiver,
                                Breach::no_such_sender,
                                Breach::unexpected_reply,
                                Breach::contradicting_replies}) {
        BreachLog log;
        log.add(1, breach, "");
        EXPECT_EQ(log.check(false).verdict, Verdict::invalid) << static_cast<int>(breach);
    }
}

TEST(BreachLog, WhatItDeliversOrItsClientsIgnoreIsToldAndConvictsNobody) {
    for (const Breach breach : {Breach::message_too_long,
                                Breach::more_on_a_line,
                                Breach::cut_off,
                                Breach::false_sender,
                                Breach::reply_to_nobody,
                                Breach::second_reply,
                                Breach::output_closed,
                                Breach::flood,
                                Breach::input_unread}) {
        BreachLog log;
        log.add(1, breach, "");
        EXPECT_EQ(log.check(false).verdict, Verdict::valid) << static_cast<int>(breach);
        EXPECT_EQ(log.check(false).details.size(), 1U);
    }
}

TEST(BreachLog, ContradictingAnswersMayBeToTwoCopiesOfAMessage) {
    BreachLog log;
    log.add(1, Breach::contradicting_replies, "");
    EXPECT_EQ(log.check(true).verdict, Verdict::valid);
    EXPECT_FALSE(log.check(true).details.empty());
}

TEST(BreachLog, StatesOutputThatWasDroppedUnread) {
    BreachLog log;
    log.add(1, Breach::second_reply, {});
    EXPECT_TRUE(log.remarks().empty());

    log.add(1, Breach::message_too_long, {});

    EXPECT_EQ(log.remarks().size(), 1U);
}

}  // namespace
}  // namespace squall::harness::maelstrom
