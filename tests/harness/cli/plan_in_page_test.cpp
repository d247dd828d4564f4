// A report carries its plan: the page alone runs the same again.
#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

class PlanInPage : public Command {
  protected:
    void SetUp() override {
        const Outcome outcome = squall("sim --seed 4 --time-limit 2 --no-shrink --out run");
        ASSERT_EQ(outcome.code, 0) << outcome.output;
        page_ = read("run/report.html");
        ASSERT_NE(page_.find("sim --plan report.html"), std::string::npos);
    }

    std::string page_;
};

TEST_F(PlanInPage, TheSameHappensAgain) {
    write("report.html", page_);

    const Outcome outcome = squall("sim --plan report.html --no-shrink --out again");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_EQ(read("again/history.jsonl"), read("run/history.jsonl"));
    EXPECT_EQ(read("again/plan.json"), read("run/plan.json"));
}

TEST_F(PlanInPage, APageWithoutAPlanAndABrokenOneSayWhatToDo) {
    const auto begin = page_.find("id=\"plan\"");
    const char* remedy = "use the plan.json next to the report";

    write("broken.html", page_.substr(0, begin + 60));
    write("none.html", page_.replace(begin, 9, "id=\"none\""));
    write("other.html", "<!doctype html><p>some page</p>");

    expect_usage_error(squall("sim --plan none.html"), "none.html: ", "carries no plan", remedy);
    expect_usage_error(squall("sim --plan broken.html"), "broken.html", remedy);
    expect_usage_error(squall("sim --plan other.html"), "other.html: ", remedy);
}

TEST_F(PlanInPage, ItsSizeIsBounded) {
    page_.resize(17'000'000, ' ');
    write("large.html", page_);

    expect_usage_error(squall("sim --plan large.html"), "large.html: is larger than 16000000");
}

}  // namespace
}  // namespace squall::harness::cli
