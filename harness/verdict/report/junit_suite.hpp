// The one writer of JUnit XML, for runs, suites and comparisons. It escapes and bounds all text,
// and derives the totals from the cases. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace squall::harness::report {

struct JunitCase {
    enum class Result : std::uint8_t { passed, skipped, failure, error };

    std::string classname;
    std::string name;
    double seconds = 0;
    Result result = Result::passed;
    std::string type = {};     ///< Of a failure or an error.
    std::string message = {};  ///< Only its first line is written.
    std::vector<std::string> details = {};
    std::string output = {};
};

struct JunitSuite {
    std::string name;
    double seconds = 0;
    std::vector<std::pair<std::string, std::string>> properties = {};
    std::vector<JunitCase> cases = {};
    std::string output = {};
};

[[nodiscard]] std::string to_xml(const JunitSuite& suite);

}  // namespace squall::harness::report
