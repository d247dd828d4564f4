// runs/index.html: everything that somebody else said is data, and lines survive being read back.
#include "harness/jobs/suite/runs_page.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/suite/mute.hpp"
#include "night.hpp"

namespace squall::harness::suite {
namespace {

RunRow run(const std::string& folder) {
    return {.folder = folder,
            .time = 1'700'000'000'000,
            .name = "etcd / register / kill",
            .verdict = "invalid",
            .finding = "</script><script>alert(1)",
            .version = "3.5",
            .seed = 7,
            .ops_per_s = 99.96,
            .recovery_ms = 420,
            .seconds = 20,
            .page = "report.html"};
}

TEST(RunsPage, IsReadBackAsItWasWritten) {
    const std::string nights = nights_json(
        {{.suite = night(1, {{"a", "valid"}}).suite, .cells = {}, .attempts = {}}}, {}, 5);

    const std::string page = runs_page({{line_of(run("b")), line_of(run("a"))}, nights});

    const auto read = read_runs_page(page);
    ASSERT_TRUE(read);
    ASSERT_EQ(read->runs.size(), 2U);
    EXPECT_EQ(read->runs[1], line_of(run("a")));
    EXPECT_EQ(folder_in(read->runs[0]), "b");
    EXPECT_EQ(read->nights, nights);
    EXPECT_EQ(runs_page(*read), page);
    EXPECT_EQ(page.find("<script>alert"), std::string::npos);
    EXPECT_EQ(read_runs_page("<html>my own page</html>"), std::nullopt);
}

TEST(RunsPage, LinksWhatIsKeptAndCountsFailuresByNight) {
    const SuitePast past = night(3, {{"a", "invalid"}, {"b", "valid"}, {"c", "void"}});
    const NightRow row{.suite = past.suite,
                       .cells = past.cells,
                       .attempts = past.attempts,
                       .folder = "suite-x",
                       .has_page = true};

    const auto json = nlohmann::json::parse(
        nights_json({row}, {failure(3, "a", "s"), failure(3, "a", "s"), failure(2, "a", "t")}, 5));

    EXPECT_EQ(json["nights"][0]["page"], "suite-x/index.html");
    EXPECT_EQ(json["nights"][0]["cells"]["valid"], 1);
    ASSERT_EQ(json["attempts"].size(), 3U);
    EXPECT_EQ(json["attempts"][0].back(), "suite-x/cells/2/1/output.log");
    EXPECT_EQ(json["attempts"][1].back(), "");
    EXPECT_EQ(json["attempts"][2].back(), "suite-x/cells/0/1/run/report.html");
    ASSERT_EQ(json["failures"].size(), 1U);
    EXPECT_EQ(json["failures"][0]["counts"][0], (nlohmann::json{3, 2}));
}

TEST(Mute, AddsAnEntryThatIsReadBack) {
    const std::vector<store::FailureRow> failures = {failure(1, "a", "stale [x]: \"y\""),
                                                     failure(1, "a", "stale")};

    EXPECT_EQ(groups_named(failures, "stale"), std::vector<std::string>{"stale"});
    EXPECT_EQ(groups_named(failures, "sta").size(), 2U);
    EXPECT_TRUE(groups_named(failures, "other").empty());

    const std::string text = with_quarantine("[suite]", {"stale [x]: \"y\"", "why", "2030-01-02"});

    EXPECT_EQ(text,
              "[suite]\n\n[[quarantine]]\nsignature = \"stale ?x]: \\\"y\\\"\"\nreason = "
              "\"why\"\nuntil = 2030-01-02\n");
    EXPECT_TRUE(matches("stale ?x]: \"y\"", "stale [x]: \"y\""));
}

TEST(Mute, DoesNotMakeAnotherSuite) {
    const std::string text = "[suite]\nname = \"a\"\n[[matrix]]\nnodes = [3]\n";
    const std::string muted = with_quarantine(text, {"s", "why", ""});

    EXPECT_EQ(without_quarantine(muted), without_quarantine(text));
    EXPECT_EQ(without_quarantine(muted + "[[weight]]\n"), text + "[[weight]]\n");
}

}  // namespace
}  // namespace squall::harness::suite
