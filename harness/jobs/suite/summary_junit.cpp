// A suite as JUnit XML, with one case for each cell.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/suite/summary_outputs.hpp"
#include "harness/verdict/report/junit_suite.hpp"

namespace squall::harness::suite {

std::string junit(const SuiteSummary& summary) {
    using Result = report::JunitCase::Result;
    report::JunitSuite suite{.name = "squall." + summary.suite.name,
                             .seconds = static_cast<double>(summary.suite.elapsed_ms) / 1000};
    if (!summary.ignored_checks.empty()) {
        suite.properties.emplace_back("ignored_checks",
                                      fmt::format("{}", fmt::join(summary.ignored_checks, ",")));
    }
    for (const std::string& library : summary.libraries) {
        suite.properties.emplace_back("library", library);
    }
    for (const CellLine& cell : summary.cells) {
        const bool skipped = cell.state != store::CellState::done || cell.verdict == "quarantined";
        suite.cases.push_back({.classname = "squall." + cell.name.substr(0, cell.name.find('/')),
                               .name = cell.name,
                               .seconds = cell.duration_s,
                               .result = skipped                     ? Result::skipped
                                         : cell.verdict == "valid"   ? Result::passed
                                         : cell.verdict == "invalid" ? Result::failure
                                                                     : Result::error,
                               .type = cell.verdict,
                               .message = cell.reason,
                               .details = cell.kept});
    }
    return report::to_xml(suite);
}

}  // namespace squall::harness::suite
