#include "raft/api/submissions.hpp"

#include <chrono>
#include <utility>

#include <gtest/gtest.h>

namespace squall::raft::api {
namespace {

TEST(SubmissionRetries, BackOffOnlyAfterAttemptsThatWereSent) {
    using replica::ReplyStatus;
    Submissions submissions(1);
    Time now{};
    const auto pause_ms_after = [&](ReplyStatus status) {
        EXPECT_TRUE(submissions.next(now));
        replica::Reply reply;
        reply.status = status;
        submissions.settle(now, reply);
        const Time failed_at = std::exchange(now, submissions.next_deadline());
        return (now - failed_at) / std::chrono::milliseconds(1);
    };
    submissions.add("command", [](const replica::Reply&) {});

    for (const int expected : {20, 40, 80, 160, 320, 640, 640}) {
        EXPECT_EQ(pause_ms_after(ReplyStatus::unknown), expected);
        EXPECT_EQ(pause_ms_after(ReplyStatus::not_leader), 20);
    }
}

}  // namespace
}  // namespace squall::raft::api
