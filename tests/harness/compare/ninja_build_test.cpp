#include "harness/jobs/compare/ninja_build.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace squall::harness::compare {
namespace {

const FinishedBuild lender{
    .root = "/squall",
    .build = "/squall/build/release",
    .commands =
        "ccache c++ -I/squall -O2 -o x/squall/a.o -c /squall/build/release/a.cxx\n"
        "ccache c++ -I/squall -O2 -o b.o -c /squall/b.cpp\n"
        "ccache c++ -I/squall -O2 -o unbuilt.o -c /squall/unbuilt.cpp\n",
    .deps =
        "x/squall/a.o: #deps 2, deps mtime 1 (VALID)\n    a.cxx\n    /usr/include/time.h\n\n"
        "b.o: #deps 1, deps mtime 1 (VALID)\n    /squall/b.cpp\n"};

const FinishedBuild borrower{
    .root = "/squall/cache",
    .build = "/squall/cache/out",
    .commands =
        "sh reuse.sh c++ -I/squall/cache -O2 -o x/squall/a.o -c /squall/cache/out/a.cxx\n"
        "sh reuse.sh c++ -I/squall/cache -O2 -DNEW -o b.o -c /squall/cache/b.cpp\n"
        "sh reuse.sh c++ -I/squall/cache -O2 -o unbuilt.o -c /squall/cache/unbuilt.cpp\n"};

TEST(NinjaBuild, LendsOnlyBuiltObjectsWithTheSameArguments) {
    const ByObject expected{
        {"x/squall/a.o", {"/squall/build/release/a.cxx", "/usr/include/time.h"}}};

    EXPECT_EQ(objects_compiled_alike(lender, borrower), expected);
}

TEST(NinjaBuild, RelocatesOnlyWholeDirectories) {
    EXPECT_EQ(relocated("/squall-old/a.hpp", lender, borrower), "/squall-old/a.hpp");
    EXPECT_EQ(relocated("/squall/build/released", lender, borrower),
              "/squall/cache/build/released");
    EXPECT_EQ(relocated("-I/squall/build/release", lender, borrower), "-I/squall/cache/out");
}

TEST(NinjaBuild, FindsTheCompilationsOfADryRun) {
    const ByObject expected{{"a.o", {"-o", "a.o", "-c", "a.cpp"}}};

    EXPECT_EQ(compilations("[1/2] c++ -o a.o -c a.cpp\n[2/2] c++ a.o -o program\n"), expected);
    EXPECT_TRUE(compilations("ninja: no work to do.\n").empty());
}

}  // namespace
}  // namespace squall::harness::compare
