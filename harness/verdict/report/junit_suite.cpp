#include "harness/verdict/report/junit_suite.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "harness/verdict/report/escape.hpp"

namespace squall::harness::report {
namespace {

constexpr std::size_t junit_line_bytes_max = 2000;
constexpr std::size_t junit_lines_max = 200;

std::string details_xml(const std::vector<std::string>& lines) {
    std::string text;
    for (std::size_t i = 0; i < std::min(lines.size(), junit_lines_max); ++i) {
        text += i == 0 ? "" : "\n";
        text += shortened(lines[i], junit_line_bytes_max);
    }
    if (lines.size() > junit_lines_max) {
        text += fmt::format("\n... {} more lines in the JSON file", lines.size() - junit_lines_max);
    }
    return escape_markup(text);
}

std::string case_xml(const JunitCase& each) {
    const std::string message = escape_markup(
        shortened(each.message.substr(0, each.message.find('\n')), junit_line_bytes_max));
    std::string inside;
    if (each.result == JunitCase::Result::skipped) {
        inside = fmt::format("      <skipped message=\"{}\"/>\n", message);
    } else if (each.result != JunitCase::Result::passed) {
        inside = fmt::format("      <{0} type=\"{1}\" message=\"{2}\">{3}</{0}>\n",
                             each.result == JunitCase::Result::failure ? "failure" : "error",
                             escape_markup(each.type),
                             message,
                             details_xml(each.details));
    }
    if (!each.output.empty()) {
        inside += "      <system-out>" + escape_markup(each.output) + "</system-out>\n";
    }
    return fmt::format(R"(    <testcase classname="{}" name="{}" time="{:.3f}"{})",
                       escape_markup(each.classname),
                       escape_markup(each.name),
                       each.seconds,
                       inside.empty() ? "/>\n" : ">\n" + inside + "    </testcase>\n");
}

}  // namespace

std::string to_xml(const JunitSuite& suite) {
    const auto count = [&suite](JunitCase::Result result) {
        return std::ranges::count(suite.cases, result, &JunitCase::result);
    };
    const std::string totals = fmt::format(R"(tests="{}" failures="{}" errors="{}" time="{:.3f}")",
                                           suite.cases.size(),
                                           count(JunitCase::Result::failure),
                                           count(JunitCase::Result::error),
                                           suite.seconds);
    std::string out = fmt::format(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"squall\" {0}>\n"
        "  <testsuite name=\"{1}\" skipped=\"{2}\" {0}>\n",
        totals,
        escape_markup(suite.name),
        count(JunitCase::Result::skipped));
    if (!suite.properties.empty()) {
        out += "    <properties>\n";
        for (const auto& [name, value] : suite.properties) {
            out += fmt::format(
                "      <property name=\"{}\" value=\"{}\"/>\n", name, escape_markup(value));
        }
        out += "    </properties>\n";
    }
    for (const JunitCase& each : suite.cases) {
        out += case_xml(each);
    }
    if (!suite.output.empty()) {
        out += "    <system-out>" + escape_markup(suite.output) + "</system-out>\n";
    }
    return out + "  </testsuite>\n</testsuites>\n";
}

}  // namespace squall::harness::report
