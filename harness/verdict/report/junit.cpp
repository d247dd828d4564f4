#include "harness/verdict/report/junit.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "harness/verdict/report/basis_rows.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/junit_suite.hpp"
#include "harness/verdict/report/reproduction.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::report {
namespace {

using checker::Verdict;

constexpr std::size_t message_bytes_max = 2000;

JunitCase test_case(const checker::Check& check, const std::string& suite) {
    JunitCase each{.classname = suite + "." + check.detector, .name = check.name};
    if (check.verdict != Verdict::valid) {
        each.result = check.verdict == Verdict::invalid ? JunitCase::Result::failure
                                                        : JunitCase::Result::error;
        each.type = checker::to_string(check.verdict);
        each.message = check.reason;
        each.details = check.details;
    } else if (check.idle) {
        each.result = JunitCase::Result::skipped;
        each.message = check.details.empty() ? "not checked" : check.details.front();
    }
    return each;
}

/// What a reader of the log needs to see it again, a line each.
std::string again(const Results& results) {
    std::string out;
    for (const WayAgain& way : ways_again(results)) {
        out += fmt::format("reproduce{}: {} ({})\n",
                           way.page.empty() ? "" : " " + way.what,
                           way.command,
                           way.how_often);
        if (!way.page.empty()) {
            out += fmt::format("report {}: {}\n", way.what, way.page);
        }
    }
    if (const std::string words = shrinkage_words(results); !words.empty()) {
        out += words + "\n";
    }
    return out;
}

std::vector<std::pair<std::string, std::string>> properties_of(const Results& results) {
    std::vector<std::pair<std::string, std::string>> all{
        {"verdict", to_string(results.verdict)},
        {"reproduce", reproduce_command(results)},
        {"seed", std::to_string(results.plan.seed)},
        {"version", results.version}};
    if (results.cause) {
        all.emplace_back("cause", shortened(results.cause->sentence, message_bytes_max));
        all.emplace_back("severity", name_of(results.cause->severity));
    }
    if (results.tested) {
        all.emplace_back("tested", tested_words(*results.tested));
    }
    if (const std::string settings = settings_words(results); !settings.empty()) {
        all.emplace_back("settings", shortened(settings, message_bytes_max));
    }
    for (const BasisRow& row : basis_rows(results)) {
        std::string name = "basis_" + row.label;
        std::ranges::replace(name, ' ', '_');
        all.emplace_back(std::move(name), row.text);
    }
    if (results.interrupted_after) {
        all.emplace_back("interrupted", interruption_words(results));
    }
    if (results.shrunk_to) {
        const WayAgain way = ways_again(results).front();
        all.emplace_back("reproduce_shrunk", way.command);
        all.emplace_back("reproduce_shrunk_how_often", way.how_often);
        all.emplace_back("report_shrunk", way.page);
        all.emplace_back("shrunk_before", to_text(results.shrunk_to->before));
        all.emplace_back("shrunk_after", to_text(results.shrunk_to->after));
    }
    return all;
}

}  // namespace

std::string junit(const Results& results) {
    JunitSuite suite{
        .name = fmt::format("squall.{}.{}", results.plan.system, results.plan.workload),
        .seconds = history::to_seconds(results.elapsed),
        .properties = properties_of(results)};
    // The harness itself is a case: a void run must not look like one that passed.
    const bool is_void = results.verdict == RunVerdict::void_run;
    suite.cases.push_back({.classname = suite.name,
                           .name = "run",
                           .seconds = suite.seconds,
                           .result = is_void ? JunitCase::Result::error : JunitCase::Result::passed,
                           .type = "void",
                           .message = verdict_sentence(results),
                           .details = results.reasons});
    for (const checker::Check& check : results.checks) {
        suite.cases.push_back(test_case(check, suite.name));
    }
    suite.output = (results.cause ? results.cause->sentence + "\n" : "") +
                   shortened(verdict_sentence(results), message_bytes_max) + "\n" + again(results);
    for (const BasisRow& row : basis_rows(results)) {
        suite.output += fmt::format("{}: {}\n", row.label, row.text);
    }
    return to_xml(suite);
}

}  // namespace squall::harness::report
