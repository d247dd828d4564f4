#include "harness/support/pattern.hpp"

#include <regex>

#include <gtest/gtest.h>

#include "harness/support/bounded_text.hpp"
#include "harness/support/ecmascript.hpp"

namespace squall::harness {

TEST(Patterns, WarnExactlyWhereBothDialectsHaveAMeaning) {
    // Each pattern comes with a text that only its RE2 meaning matches.
    for (const auto& [source, text] : {std::pair<std::string, std::string>(R"(\Qa [7]\E)", "a [7]"),
                                       {R"(\pL)", "x"},
                                       {R"(\Ax)", "x"},
                                       {R"(x\z)", "x"},
                                       {R"([\pN])", "1"},
                                       {R"(\011)", "\t"},
                                       {"[]x]", "x"},
                                       {"^[é]$", "é"},
                                       {"^é{2}$", "éé"}}) {
        EXPECT_FALSE(Pattern(source).fits(text)) << source;
        EXPECT_NE(dialect_warning(source), "") << source;
        EXPECT_TRUE(Pattern("(?-i)" + source).fits(text)) << source;
        EXPECT_EQ(dialect_warning("(?-i)" + source), "") << source;
    }
    for (const char* same : {"", R"(a\.b\d+\s\[7\])", R"(\\Q[\\p])", "été", R"(a(?!b)\z)"}) {
        EXPECT_EQ(dialect_warning(same), "") << same;
    }
}

TEST(Patterns, KeepTheirEcmascriptMeaning) {
    for (const char* source : {"a.b",
                               R"(a\sb)",
                               "a[^]b",
                               "a[]b]",
                               R"(\u0061\z)",
                               R"([\b])",
                               "^a{02}$",
                               "a{1,2000}b",
                               "a**b",
                               "[[:alpha:]]]",
                               "(a+?)b",
                               R"((a|b)\1)",
                               "a(?!b)",
                               "(?=(a))(.)b",
                               "^..$",
                               "été|était",
                               "a|[aA]"}) {
        const Pattern pattern(source);
        const std::regex reference(source);
        for (const std::string text : {"",
                                       "A",
                                       "aa",
                                       "aab",
                                       "ab",
                                       "a]",
                                       "az",
                                       "a\rb",
                                       "a\vb",
                                       "a\nb",
                                       "a\377b",
                                       "\b",
                                       "é",
                                       "il était"}) {
            std::smatch found;
            EXPECT_EQ(pattern.fits(text), std::regex_search(text, found, reference))
                << source << " on " << text;
            EXPECT_EQ(pattern.group_in(text), found.str(1)) << source << " on " << text;
        }
    }
}

TEST(Patterns, AcceptTheSyntaxOfRe2) {
    EXPECT_TRUE(Pattern("(?i)panic.*x").fits("PANIC \377 X"));
    EXPECT_TRUE(Pattern("(?i)échec").fits("ÉCHEC"));
    EXPECT_FALSE(Pattern("(?i)panic").fits("calm"));
    EXPECT_THROW(Pattern("(?i)panic(?!x)"), BadPattern);
}

TEST(Patterns, SearchLongTextsWithoutBacktracking) {
    const std::string words(100'000, 'a');

    EXPECT_TRUE(Pattern(R"((\w+ ?)+ failed)").fits(words + " failed"));
    EXPECT_FALSE(Pattern(R"((\w+ ?)+ failed)").fits(words));
    EXPECT_FALSE(Pattern(R"((\w+ ?)+ failed(?! over))").fits(words));
}

TEST(Patterns, ReportAnExhaustedBoundAndStillFindEasyMatches) {
    const Pattern pattern("^a+(?=b)");

    EXPECT_THROW(static_cast<void>(pattern.fits(std::string(1'000'000, 'a'))), PatternExhausted);
    EXPECT_TRUE(pattern.fits("aab"));
    EXPECT_FALSE(pattern.fits("aac"));
}

TEST(Patterns, BacktrackForALimitedNumberOfSteps) {
    const std::regex nested("^(a+)+(?=b)");

    EXPECT_TRUE(ecmascript::backtrack(nested, std::string(60, 'a'), 10'000).exhausted);
    EXPECT_FALSE(ecmascript::backtrack(nested, "aaa", 10'000).exhausted);
}

TEST(Patterns, SeeLinesWithAndWithoutColours) {
    const std::string line = "\x1b[1;31mpanic:\x1b(B\x1b[m term \x1b[32m7\x1b[0m\r";

    EXPECT_EQ(Pattern(R"(^panic: term.*?(\d+)$)").find_in_line(line).value().group, "7");
    EXPECT_TRUE(Pattern(R"(31mpanic.*\r$)").find_in_line(line));
    EXPECT_FALSE(Pattern("panic:(?! term)").find_in_line(line));
    EXPECT_FALSE(Pattern(R"(^(?!\x1b).)").find_in_line(line));
}

TEST(Patterns, SeeTheStartOfALineAsATerminalShowsIt) {
    const Pattern pattern("^panic:");
    for (const std::string start : {"\x1b]0;title\a", "\x1b]8;;file\x1b\\", "1%\r2%\r\x1b[K"}) {
        EXPECT_TRUE(pattern.find_in_line(start + "panic: x\r"));
        EXPECT_FALSE(pattern.find_in_line(start + "no panic: x\r"));
    }
}

TEST(BoundedTexts, DifferIfTheirDroppedEndsDiffer) {
    const auto text_of = [](std::string_view first, std::string_view second) {
        BoundedText text(3);
        text.append(first);
        text.append(second);
        return text.text();
    };

    EXPECT_EQ(text_of("a", "bc"), "abc");
    EXPECT_EQ(text_of("ab", "cde"), text_of("abcd", "e"));
    EXPECT_NE(text_of("ab", "cde"), text_of("ab", "cdf"));
}

}  // namespace squall::harness
