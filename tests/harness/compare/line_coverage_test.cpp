// From the files of other languages' coverage tools to the gaps of a patch.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/jobs/compare/go_counters.hpp"
#include "harness/jobs/compare/line_sites.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::compare {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

LineProfile parsed_profile(const std::string& text) {
    LineProfile profile;
    add_text_profile(text, profile);
    return profile;
}

/// Returns the first gap after one run, or an empty string.
std::string gap_of(const std::string& path, const std::string& change, const std::string& counted) {
    LineProfile profile = parsed_profile(counted);
    Coverage coverage(std::make_shared<const ProbeMap>(
        line_probes({read_patched_file(path, "@@ -1 +1 @@\n" + change)}, profile)));
    std::vector<std::uint64_t> counts;
    for (const Probe& probe : coverage.map()->probes) {
        counts.push_back(profile[path][probe.at].count);
    }
    coverage.add(Tier::simulation, coverage.map()->of_run(counts));
    return coverage.gaps().empty() ? "" : coverage.gaps().front();
}

/// Expects a gap exactly if the counter that is marked by `?` stays zero.
void expect_decisive(const std::string& path, const std::string& change, std::string counted) {
    char& mark = counted.at(counted.find('?'));
    mark = '0';
    EXPECT_NE(gap_of(path, change, counted), "") << change;
    mark = '1';
    EXPECT_EQ(gap_of(path, change, counted), "") << change;
}

TEST(LineCoverage, RequiresTheChangedBlockOfGo) {
    const std::string head = "mode: count\na.go:1.10,2.7 1 9\n";
    expect_decisive("a.go",
                    " func f() {\n \tswitch {\n \tcase x:\n \t}\n }\n+const x = true\n",
                    head + "a.go:3.9,3.9 0 ?");
    expect_decisive("a.go", " func f() {\n+\tif x { g() }\n }\n", head + "a.go:2.7,2.14 1 ?");
    expect_decisive(
        "a.go", " func f() {\n \tif x {\n-\t\tg()\n \t}\n }\n", head + "a.go:2.7,3.3 0 ?");
    expect_decisive("a.go",
                    " func f() {\n \tswitch {\n+\tcase x:\n \t\tg()\n \t}\n }\n",
                    head + "a.go:3.9,4.6 1 ?");
    expect_decisive(
        "a.go",
        " func f() {\n \tif x {\n \t\tg(limit)\n \t}\n }\n const (\n+\tlimit int = 3\n )\n",
        head + "a.go:2.7,4.3 1 ?");
    EXPECT_EQ(gap_of("a.go",
                     " func f() {\n+\tif x { // why\n \t\tg()\n \t}\n }\n",
                     head + "a.go:2.7,4.3 1 0"),
              "");
}

TEST(LineCoverage, FindsTheStatementForALineThatLcovOmits) {
    const std::string counted = "SF:a.py\nDA:1,1\nDA:2,5\nDA:3,?\nend_of_record";
    const std::string head = " def f():\n   if x:\n";
    expect_decisive("a.py", head + "     g(1,\n+      2)\n", counted);
    expect_decisive("a.py", head + "-    h()\n     g()\n", counted);
    expect_decisive("a.py", head + "     g()\n-    h()\n", counted);
    expect_decisive("a.py", head + "-  g()\n+    g()\n", counted);
}

TEST(LineCoverage, TakesNoOtherCodeForEvidence) {
    const std::string counted = "SF:a.c\nDA:1,1\nDA:2,1\nDA:3,1\nend_of_record";
    for (const char* change :
         {" f() {\n   g();\n   if (0)\n+    g();\n }\n",
          " f() {\n   if (x)\n     return;\n-  g();\n }\n",
          " f() {\n   if (x) {\n     g();\n-  } else {\n-    h();\n   }\n }\n"}) {
        EXPECT_THAT(gap_of("a.c", change, counted), HasSubstr("no code")) << change;
    }
    EXPECT_THAT(gap_of("a.c", "+/*\n f() {}\n+*/\n", counted), HasSubstr("commented"));
    EXPECT_THAT(gap_of("b.c", " f() {\n+  g();\n }\n", counted), HasSubstr("no code"));
    EXPECT_THAT(gap_of("go.mod", "+require x\n", counted), HasSubstr("go.mod"));
}

TEST(LineCoverage, RequiresNothingOfCommentsImportsAndLayout) {
    const std::string counted = "mode: set\na.go:4.1,99.1 1 0";
    EXPECT_EQ(
        gap_of("a.go", " import (\n+\t\"fmt\"\n )\n+/* a\n+b */\n-x=1\n+x = 1 // c\n", counted),
        "");
    EXPECT_NE(gap_of("a.go", "-x = \"//a\"\n+x = \"//b\"\n", counted), "");
}

TEST(LineCoverage, AKeywordInASignatureDoesNotMakeAFunctionAType) {
    const std::string body = " \tif x {\n-\t\tg()\n \t}\n }\n";
    expect_decisive("a.go", " func f(v interface{}) {\n" + body, "mode: set\na.go:2.7,3.3 0 ?");
    for (const char* head : {" fn f(v: impl Read) {\n", " struct a *f(enum b v) {\n"}) {
        expect_decisive(
            "a.c", head + std::string("-  g();\n   h();\n }\n"), "SF:a.c\nDA:2,?\nend_of_record");
    }
}

TEST(LineCoverage, ClaimsNeitherAConditionalStatementNorAReplacedImport) {
    const std::string conditional = " fn f() {\n+  #[cfg(feature = \"x\")]\n+  g();\n   h();\n }\n";
    EXPECT_THAT(gap_of("a.rs", conditional, "SF:a.rs\nDA:4,1\nend_of_record"),
                HasSubstr("no code"));

    const std::string counted = "SF:a.py\nDA:9,1\nend_of_record";
    EXPECT_THAT(gap_of("a.py", "-from a import f\n+from b import f\n", counted),
                HasSubstr("import"));
    EXPECT_EQ(gap_of("a.py", "-from a import f\n+from a import f, g\n", counted), "");
}

TEST(LineCoverage, TellsTheLibraryFromOtherFilesOfTheSameName) {
    const std::vector<std::string> paths{"raft/log.go", "raft/node.go", "raft/store.go"};
    LineProfile profile{{"host/main.go", {}}, {"host/store.go", {}}, {"/usr/raft/log.go", {}}};
    EXPECT_TRUE(profile_names(profile, "/copy", paths).empty());

    profile.insert({{"x.io/raft/v3/log.go", {}}, {"x.io/raft/v3/node.go", {}}, {"/copy/a.c", {}}});
    EXPECT_THAT(profile_names(profile, "/copy", paths),
                ElementsAre(Pair("a.c", "/copy/a.c"),
                            Pair("raft/log.go", "x.io/raft/v3/log.go"),
                            Pair("raft/node.go", "x.io/raft/v3/node.go")));
}

TEST(LineCoverage, SumsRecordsAndRefusesMalformedOnes) {
    const std::string record = "SF:a b.c\r\nFN:1,f\r\nDA:2,3,checksum\r\nend_of_record\r\n";
    EXPECT_EQ(parsed_profile("\xEF\xBB\xBF" + record + record).at("a b.c").at({2, 1}).count, 6U);
    for (const char* text :
         {"DA:1,1", "SF:a\nDA:1,-1\nend_of_record", "SF:a\nDA:1,1", "mode: set\na.go:1.1 1"}) {
        EXPECT_THROW(parsed_profile(text), Failure) << text;
    }
}

std::string from_hex_digits(std::string_view digits) {
    std::string bytes;
    for (; !digits.empty(); digits.remove_prefix(2)) {
        bytes += static_cast<char>(std::stoi(std::string(digits.substr(0, 2)), nullptr, 16));
    }
    return bytes;
}

// Go 1.26 wrote both files for a loop of 300 rounds, and `go tool covdata textfmt` the text.
TEST(LineCoverage, ReadsGoCountersAsGoDoes) {
    const std::string meta = from_hex_digits(
        "0063766d01000000b10000000000000001000000000000007e35342e12ca99225b4112ae5af43dd24800000002"
        "00000002010000000000004a000000000000006700000000000000010067000000020000000100000001000000"
        "4137fb79cbd53fac16e2939b1d146b770000000005000000020000004b000000540000000500016d046d61696e"
        "06756e75736564066d2f612e676f010304020f021c0100030204030d041b01041b050c01050c05180100");
    const std::string counters = from_hex_digits(
        "0063776d010000007e35342e12ca99225b4112ae5af43dd2020000000000000001000000000000002b00000009"
        "000000090004617267630131056172677630032e2f6d04474f4f53056c696e757806474f4152434805616d6436"
        "3404070805060102030403000101ac02000063776d000000000100000000000000");
    LineProfile profile;

    add_go_counters(meta, counters, profile);

    EXPECT_EQ(profile,
              parsed_profile("mode: count\n"
                             "m/a.go:2.15,2.28 1 0\n"
                             "m/a.go:3.13,4.27 1 1\n"
                             "m/a.go:4.27,5.12 1 300\n"
                             "m/a.go:5.12,5.24 1 0"));
    for (std::size_t size = 0; size < counters.size(); ++size) {
        EXPECT_THROW(add_go_counters(meta, counters.substr(0, size), profile), Failure);
        EXPECT_THROW(add_go_counters(meta.substr(0, size), counters, profile), Failure);
    }
}

}  // namespace
}  // namespace squall::harness::compare
