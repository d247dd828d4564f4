#include "harness/drivers/lockstep/transcript.hpp"

#include <gtest/gtest.h>

namespace squall::harness::lockstep {

namespace {

Transcript transcript_ending_with(const char* last, const Transcript::Limits& limits) {
    Transcript transcript(limits);
    for (const char* line : {"first", "second", last}) {
        transcript.begin_step(1, {}, "input\n", true);
        transcript.add_line(line);
        transcript.add_errors(line);
    }
    return transcript;
}

}  // namespace

TEST(Transcripts, KeepEverythingWithinTheirLimits) {
    const Transcript transcript = transcript_ending_with("last", {});

    EXPECT_FALSE(transcript.cut());
    EXPECT_EQ(transcript.files("").at("nodes/1/log"),
              "t=0.000000 first\nt=0.000000 second\nt=0.000000 last\n");
}

TEST(Transcripts, StateTheCutAndKeepTheEndOfTheLog) {
    const Transcript transcript = transcript_ending_with("last", {8, 8});

    EXPECT_NE(transcript.cut().value().find("before step 2 of n1"), std::string::npos);
    EXPECT_EQ(transcript.files("").at("nodes/1/log"),
              "squall: the first 11 bytes of this log were dropped\nt=0.000000 last\n");
    EXPECT_NE(transcript.digest(), transcript_ending_with("else", {8, 8}).digest());
}

}  // namespace squall::harness::lockstep
