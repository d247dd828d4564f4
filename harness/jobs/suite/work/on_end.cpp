#include "harness/jobs/suite/work/on_end.hpp"

#include <chrono>
#include <filesystem>

#include "harness/support/failure.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/remark.hpp"
#include "history/text_input.hpp"

namespace squall::harness::suite::work {

std::string with_summary(const std::string& command) {
    return command.find_first_of("$|&;<>()`#\n") == std::string::npos ? command + " \"$1\""
                                                                      : command;
}

void run_on_end(const suite::SuiteFile& file,
                const std::string& suite_path,
                const std::string& directory) {
    if (file.on_end.empty()) {
        return;
    }
    constexpr std::size_t shown_max = 500;
    const std::string summary = directory + "/summary.json";
    const std::string folder =
        std::filesystem::absolute(suite_path).parent_path().lexically_normal().string();
    try {
        const os::ToolResult result = os::run_tool(
            {.words = {"sh",
                       "-c",
                       R"(cd "$0" || exit; command=$2; set -- "$1"; eval "$command")",
                       folder,
                       summary,
                       with_summary(file.on_end)},
             .environment = {{"SQUALL_SUMMARY", summary}},
             .log = directory + "/on_end.log",
             .limit = std::chrono::seconds(static_cast<std::int64_t>(file.on_end_limit_s))});
        if (result.code != 0) {
            remark("squall: on_end ended with exit code {}: {}\n",
                   result.code,
                   history::printable(result.output.substr(0, shown_max)));
        }
    } catch (const Failure& failure) {
        remark("squall: on_end: {}\n", failure.what());
    }
}

}  // namespace squall::harness::suite::work
