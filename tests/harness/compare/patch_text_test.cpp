#include "harness/jobs/compare/patch_text.hpp"

#include <gtest/gtest.h>

namespace squall::harness::compare {
namespace {

const std::string plain =
    "diff --git a/raft/log.cpp b/raft/log.cpp\n"
    "--- a/raft/log.cpp\n"
    "+++ b/raft/log.cpp\n"
    "@@ -1 +1 @@ int main\n"
    "-old\n"
    "+new\n";

TEST(PatchText, APlainPatchStaysAsItIs) {
    const PatchText read = patch_text(plain);

    EXPECT_EQ(read.text, plain);
    EXPECT_TRUE(read.adapted.empty());
    EXPECT_EQ(read.strips.front(), 1);
}

TEST(PatchText, WhatTerminalsAndEditorsAddIsLeftOut) {
    std::string crlf;
    for (const char c : plain) {
        crlf += c == '\n' ? "\r\n" : std::string(1, c);
    }
    const std::string coloured =
        "\x1b[1mdiff --git a/raft/log.cpp b/raft/log.cpp\x1b[m\n"
        "\x1b[1m--- a/raft/log.cpp\x1b[m\n"
        "\x1b[1m+++ b/raft/log.cpp\x1b[m\n"
        "\x1b[36m@@ -1 +1 @@\x1b[m \x1b[mint main\x1b[m\n"
        "\x1b[31m-old\x1b[m\n"
        "\x1b[32m+\x1b[m\x1b[32mnew\x1b[m\n";

    for (const std::string& file :
         {crlf, coloured, "\xEF\xBB\xBF" + plain, plain.substr(0, plain.size() - 1)}) {
        const PatchText read = patch_text(file);

        EXPECT_EQ(read.text, plain);
        EXPECT_EQ(read.adapted.size(), 1U);
    }
}

TEST(PatchText, WhatBelongsToTheSourcesStays) {
    // The patch itself has ordinary line ends; one line of a source has a carriage return and an
    // escape.
    const std::string odd = plain + " a\x1b[31m line\r\n";

    EXPECT_EQ(patch_text(odd).text, odd);
}

TEST(PatchText, PathsWithoutPrefixesAreTakenWhole) {
    EXPECT_EQ(patch_text("diff --git raft/log.cpp raft/log.cpp\n").strips.front(), 0);
    EXPECT_EQ(patch_text("diff --git raft/log.cpp raft/log.cpp\r\n").strips.front(), 0);
    EXPECT_EQ(patch_text("diff --git a/raft/log.cpp b/raft/log.cpp\n").strips.front(), 1);
    EXPECT_EQ(patch_text("").strips.front(), 1);
}

}  // namespace
}  // namespace squall::harness::compare
