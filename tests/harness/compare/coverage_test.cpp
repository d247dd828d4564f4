// From a diff to sites, from assembly to probes, and from counts to gaps.
#include "harness/jobs/compare/coverage.hpp"

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/jobs/compare/coverage_words.hpp"

namespace squall::harness::compare {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

PatchSites sites_in(const std::string& lines, const std::string& path = "raft/a.cpp") {
    return sites_of({read_patched_file(path, "--- a\n+++ b\n@@ -1 +1 @@\n" + lines)});
}

struct Counted {
    SourcePosition at;
    std::uint64_t count = 0;
    ProbeKind kind = ProbeKind::code;
};

Coverage after_run(const std::string& lines,
                   const std::vector<Counted>& code,
                   Tier tier = Tier::simulation) {
    std::vector<Probe> probes;
    std::vector<std::uint64_t> counts;
    for (const Counted& each : code) {
        probes.push_back({.at = each.at, .kind = each.kind});
        counts.push_back(each.count);
    }
    Coverage coverage(std::make_shared<const ProbeMap>(sites_in(lines), probes));
    coverage.add(tier, coverage.map()->of_run(counts));
    return coverage;
}

TEST(Coverage, RequiresTheBodyOfAConditionOnTheSameLine) {
    for (const char* body : {"{ abort(); }", "  abort();"}) {
        const std::string lines = std::string(" void f() {\n+if (x) ") + body + "\n }\n";
        EXPECT_THAT(after_run(lines, {{{2, 1}, 9}, {{2, 15}, 0}}).gaps(),
                    ElementsAre("changed code never ran: raft/a.cpp:2"));
        EXPECT_THAT(after_run(lines, {{{2, 1}, 9}, {{2, 15}, 1}}).gaps(), IsEmpty());
        EXPECT_THAT(after_run(lines, {{{2, 1}, 9}}).gaps(), ElementsAre(HasSubstr("no code")));
    }
}

TEST(Coverage, RequiresNothingOfCommentsIncludesAndLayout) {
    const std::string lines =
        "+#include <map>\n+/* a {\n+ b */\n void f() {\n-g(1'0,\"//\");\n+g(1'0, \"//\");  // c\n "
        "}\n";
    EXPECT_THAT(sites_in(lines).sites, IsEmpty());
    EXPECT_THAT(after_run(lines, {}).gaps(), IsEmpty());
    EXPECT_TRUE(after_run(lines, {}).map()->of_run({}).reached);
    EXPECT_THAT(after_run("+/*\n void f() {}\n+*/\n", {}).gaps(),
                ElementsAre(HasSubstr("comment")));
    EXPECT_THAT(after_run("-/*\n void f() {}\n-*/\n", {}).gaps(),
                ElementsAre(HasSubstr("comment")));
}

TEST(Coverage, LetsALineWithoutCodeFollowItsStatementOrBlock) {
    const std::string lines = " void f() {\n+constexpr int n = 3;\n g(1,\n+n);\n }\n";
    EXPECT_THAT(after_run(lines, {{{3, 2}, 1}}).gaps(), IsEmpty());
    EXPECT_THAT(after_run(lines, {{{3, 2}, 0}}).gaps(),
                ElementsAre("changed code never ran: raft/a.cpp:2, 4"));
}

TEST(Coverage, RejectsATemplateThatIsNeverInstantiated) {
    const std::string lines =
        "+template <class T>\n+auto f(T a) -> T {\n+return a;\n+}\n void g() {}\n";
    EXPECT_THAT(after_run(lines, {{{5, 10}, 1}}).gaps(), ElementsAre(HasSubstr("raft/a.cpp:1-3")));
}

TEST(Coverage, RequiresAUseOfADeclaration) {
    const std::string lines =
        " struct A {\n+std::function<int(int)> most{};\n };\n void f() {\n g(most);\n }\n";
    EXPECT_THAT(after_run(lines, {{{5, 2}, 1}}).gaps(), IsEmpty());
    EXPECT_THAT(after_run(lines, {{{4, 10}, 1}, {{5, 2}, 0}}).gaps(),
                ElementsAre(HasSubstr("declarations ran: raft/a.cpp:2")));
}

TEST(Coverage, RequiresThePlaceOfADeletion) {
    const std::string lines = " void f() {\n if (x) {\n a();\n-b();\n }\n c();\n }\n";
    EXPECT_THAT(after_run(lines, {{{3, 2}, 1}, {{5, 2}, 1}}).gaps(), IsEmpty());
    EXPECT_THAT(after_run(lines, {{{3, 2}, 0}, {{5, 2}, 1}}).gaps(),
                ElementsAre("changed code never ran: raft/a.cpp:4"));
}

TEST(Coverage, DoesNotCreditADeletionToCodeThatRunsInstead) {
    const std::vector<Counted> all_ran{{{2, 1}, 1}, {{3, 2}, 1}};
    EXPECT_THAT(
        after_run(" void f() {\n if (x) {\n a();\n-} else {\n-b();\n }\n }\n", all_ran).gaps(),
        ElementsAre(HasSubstr("raft/a.cpp:4")));
    EXPECT_THAT(after_run(" void f() {\n if (x) {\n return;\n }\n-b();\n }\n", all_ran).gaps(),
                ElementsAre(HasSubstr("raft/a.cpp:5")));
}

TEST(Coverage, RequiresTheChangedOperand) {
    const std::string lines = " void f() {\n-g(x && a());\n+g(x && b());\n }\n";
    EXPECT_THAT(after_run(lines, {{{2, 2}, 9}, {{2, 9}, 0}}).gaps(),
                ElementsAre("changed code never ran: raft/a.cpp:2"));
    EXPECT_THAT(after_run(lines, {{{2, 2}, 9}, {{2, 9}, 1}}).gaps(), IsEmpty());
}

TEST(Coverage, DoesNotPassUnmeasuredCodeBesideALineThatRan) {
    EXPECT_THAT(after_run("-/*\n void e() {}\n-*/\n void f() {\n+g();\n }\n", {{{3, 2}, 1}}).gaps(),
                ElementsAre(HasSubstr("comment")));
}

TEST(Coverage, DoesNotPassAPatchThatHasNoPlaceToRun) {
    EXPECT_THAT(after_run("-void f() {}\n void g() {}\n", {}).gaps(),
                ElementsAre(HasSubstr("removed outside functions")));
    EXPECT_THAT(sites_in("+x\n", "raft/CMakeLists.txt").unmeasured,
                ElementsAre("raft/CMakeLists.txt"));
    EXPECT_THAT(sites_in("+x\n", "raft/README.md").unmeasured, IsEmpty());
}

TEST(Coverage, NamesAnUntakenBranchAsALimit) {
    const Coverage coverage =
        after_run(" void f() {\n+ASSERT(x);\n }\n",
                  {{{2, 1}, 7}, {{2, 1}, 7, ProbeKind::jump}, {{2, 1}, 0, ProbeKind::no_jump}},
                  Tier::processes);
    EXPECT_THAT(coverage.gaps(), IsEmpty());
    EXPECT_TRUE(coverage.needs_processes());
    EXPECT_THAT(coverage_limits(coverage), ElementsAre(HasSubstr("one way: raft/a.cpp:2")));
    EXPECT_THAT(annotated_patch(coverage), HasSubstr(" 7     2 + ASSERT(x);"));
    EXPECT_THAT(annotated_patch(coverage), HasSubstr(" 7/0 "));
}

TEST(Coverage, BoundsTheAnnotatedPatch) {
    std::string lines = " void f() {\n";
    for (int i = 0; i < 2000; ++i) {
        lines += "+g(\"" + std::string(300, 'x') + "\");\n";
    }
    EXPECT_LT(annotated_patch(after_run(lines, {})).size(), 25'000U);
}

TEST(Coverage, AcceptsSourceThatIsCutAnywhere) {
    const std::string text =
        "}} #define \n#define A(x) \\\n x\nenum class E { a, b }; R\"x(\")x\" '\\'' f([&] { else "
        "/* ";
    for (std::size_t size = 0; size <= text.size(); ++size) {
        const SourceOutline outline = outline_of(std::string_view(text).substr(0, size));
        EXPECT_EQ(outline.tokens.size(),
                  outline.statements.empty() ? 0 : outline.statements.back().last + 1);
    }
}

TEST(Probes, TurnOptimisationOffOnlyInChangedFunctions) {
    EXPECT_EQ(unoptimised_source(sites_in(" void e() {}\n void f() {\n-a();\n+b();\n }\n"), 0),
              "void e() {}\n#pragma GCC push_options\n#pragma GCC optimize(\"O0\")\n#line 2\n"
              "void f() {\nb();\n}\n#pragma GCC pop_options\n#line 5\n");
}

TEST(Probes, CountOnlyWatchedLinesAndAreSharedBetweenUnits) {
    Instrumenter instrumenter(sites_in(" void f() {\n+if (x) {}\n }\n"));
    for (int unit = 0; unit < 2; ++unit) {
        std::istringstream in(
            "\t.file 1 \"../raft/a.cpp\"\n\t.file 2 \"/usr/vector\"\nf:\n\t.loc 2 2 1\n\tnop\n"
            "\t.loc 1 2 5\n\tcmpl\t$1, %eax\n\tje\t.L2\n.L2:\n\tjne\t.L3\n\t.loc 1 9 1\n\tret\n");
        std::ostringstream out;
        instrumenter.rewrite(in, out);
        EXPECT_THAT(out.str(), HasSubstr("\tjmp\t.L2\n"));
    }
    EXPECT_EQ(write_probes(instrumenter.probes()), "0 2 5 0 0\n0 2 5 0 1\n0 2 5 0 2\n");
    EXPECT_EQ(read_probes(write_probes(instrumenter.probes()) + "0 1 1 0 9\n"),
              instrumenter.probes());
}

}  // namespace
}  // namespace squall::harness::compare
