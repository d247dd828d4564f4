#include "checker/locks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace squall::checker {
namespace {

using history::ClientId;
using history::Operation;
using history::Outcome;
using history::Value;
using ::testing::HasSubstr;

/// What clients did with locks, an event after the other.
class Clients {
  public:
    Clients& asks(ClientId client, const char* function, const char* lock = "l1") {
        Operation operation;
        operation.invoked = next_++;
        operation.client = client;
        operation.node = 1;
        operation.function = function;
        operation.key = lock;
        open_[client] = operations_.size();
        operations_.push_back(operation);
        return *this;
    }

    Clients& hears(ClientId client, Outcome outcome, Value token = {}) {
        Operation& operation = operations_.at(open_.at(client));
        operation.outcome = outcome;
        operation.result = std::move(token);
        if (outcome != Outcome::info) {
            operation.completed = next_++;
        }
        return *this;
    }

    Clients& acquires(ClientId client, Value token = {}) {
        return asks(client, "acquire").hears(client, Outcome::ok, std::move(token));
    }

    Clients& releases(ClientId client) {
        return asks(client, "release").hears(client, Outcome::ok);
    }

    [[nodiscard]] Check exclusion() const { return mutual_exclusion_check(operations_); }

    [[nodiscard]] Check fencing() const { return fencing_check(operations_); }

  private:
    std::uint64_t next_ = 0;
    std::vector<Operation> operations_;
    std::map<ClientId, std::size_t> open_;
};

TEST(MutualExclusion, HoldsWhileOneClientFollowsTheOther) {
    const Check check = Clients().acquires(1).releases(1).acquires(2).releases(2).exclusion();
    EXPECT_EQ(check.verdict, Verdict::valid);
    EXPECT_FALSE(check.idle);
}

TEST(MutualExclusion, TwoHoldersAtOnceAreInvalid) {
    const Check check = Clients().acquires(1, 4).acquires(2, 9).releases(1).exclusion();
    EXPECT_EQ(check.verdict, Verdict::invalid);
    EXPECT_EQ(check.reason, "c1 and c2 held lock l1 at the same time");
    EXPECT_EQ(check.evidence, (std::vector<std::uint64_t>{1, 3}));
    EXPECT_THAT(check.details.front(), HasSubstr("with token 4, and kept it until"));
}

TEST(MutualExclusion, LocksAreIndependent) {
    const Check check = Clients()
                            .acquires(1)
                            .asks(2, "acquire", "l2")
                            .hears(2, Outcome::ok)
                            .releases(1)
                            .exclusion();
    EXPECT_EQ(check.verdict, Verdict::valid);
}

// Whoever asks for the release does not use the lock any more, whatever becomes of the request.
TEST(MutualExclusion, AClientThatAsksForTheReleaseIsNoHolder) {
    for (const Outcome outcome : {Outcome::ok, Outcome::fail, Outcome::info}) {
        const Check check =
            Clients().acquires(1).asks(1, "release").acquires(2).hears(1, outcome).exclusion();
        EXPECT_EQ(check.verdict, Verdict::valid);
    }
}

// Shrinking may leave out a release.
TEST(MutualExclusion, WhoeverAsksForALockAgainHasGivenItUp) {
    EXPECT_EQ(Clients().acquires(1).acquires(1).acquires(1).exclusion().verdict, Verdict::valid);
    EXPECT_EQ(Clients().acquires(1).acquires(1).acquires(2).exclusion().verdict, Verdict::invalid);
}

TEST(MutualExclusion, ALockThatNobodyKnowsToHaveIsNotHeld) {
    const Check open = Clients().asks(1, "acquire").acquires(2).hears(1, Outcome::info).exclusion();
    EXPECT_EQ(open.verdict, Verdict::valid);
    const Check refused =
        Clients().asks(1, "acquire").hears(1, Outcome::fail).acquires(2).exclusion();
    EXPECT_EQ(refused.verdict, Verdict::valid);
}

// An operation on another lock may retire the client. Nobody renews its locks then.
TEST(MutualExclusion, ARetiredClientHoldsNothing) {
    const Check check = Clients()
                            .acquires(1)
                            .asks(1, "acquire", "l2")
                            .hears(1, Outcome::info)
                            .acquires(2)
                            .exclusion();
    EXPECT_EQ(check.verdict, Verdict::valid);
}

TEST(Fencing, TokensThatGrowAreValidWhoeverElseBelievesToHoldTheLock) {
    const Check check = Clients().acquires(1, 4).acquires(2, 9).releases(1).fencing();
    EXPECT_EQ(check.verdict, Verdict::valid);
    EXPECT_THAT(check.details.back(), HasSubstr("1 times a client still acted as the holder"));
}

TEST(Fencing, ALaterHolderWithAnOlderTokenIsInvalid) {
    const Check check = Clients().acquires(1, 9).releases(1).acquires(2, 4).fencing();
    EXPECT_EQ(check.verdict, Verdict::invalid);
    EXPECT_THAT(check.reason, HasSubstr("c2 acquired lock l1 with token 4"));
    EXPECT_EQ(Clients().acquires(1, 9).releases(1).acquires(2, 9).fencing().verdict,
              Verdict::invalid);
}

// The first one may have had the lock first, and its answer may have taken longer.
TEST(Fencing, AnswersThatOvertookEachOtherProveNothing) {
    const Check check =
        Clients().asks(1, "acquire").acquires(2, 9).releases(2).hears(1, Outcome::ok, 4).fencing();
    EXPECT_EQ(check.verdict, Verdict::valid);
}

TEST(Fencing, WhoeverReleasesALockOfALaterHolderIsInvalid) {
    const Check check = Clients()
                            .acquires(1, 3)
                            .acquires(2, 4)
                            .asks(1, "release")
                            .hears(1, Outcome::ok, 4)
                            .fencing();
    EXPECT_EQ(check.verdict, Verdict::invalid);
    EXPECT_EQ(check.reason,
              "c1 released lock l1 with token 3, though c2 had acquired it with token 4");
}

TEST(Fencing, WhoeverIsTurnedAwayOrAsksInTimeIsNot) {
    // Some services say *ok* to whoever has no lock any more: they name no token.
    EXPECT_EQ(Clients().acquires(1, 3).acquires(2, 4).releases(1).fencing().verdict,
              Verdict::valid);
    EXPECT_EQ(Clients()
                  .acquires(1, 3)
                  .asks(1, "release")
                  .acquires(2, 4)
                  .hears(1, Outcome::ok, 3)
                  .fencing()
                  .verdict,
              Verdict::valid);
}

TEST(Fencing, WithoutTokensThereIsNothingToJudge) {
    EXPECT_TRUE(Clients().acquires(1).releases(1).fencing().idle);
}

}  // namespace
}  // namespace squall::checker
