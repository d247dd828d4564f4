#include "harness/jobs/suite/work/input.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <set>
#include <sstream>
#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/experiment/output_file.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/support/os/own_program.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/remark.hpp"
#include "harness/support/suggestion.hpp"
#include "history/input_file.hpp"
#include "history/text_input.hpp"

namespace squall::harness::suite::work {
namespace {

namespace fs = std::filesystem;

bool is_there(const fs::path& path) {
    std::error_code ignored;
    return fs::exists(path, ignored);
}

/// The folders that may have suites/: scripts/ of the working directory, then the one that came
/// with this program.
std::vector<fs::path> folders_with_suites() {
    return {"scripts", fs::path(os::shipped_folder("suites", "scripts/suites")).parent_path()};
}

std::vector<std::string> names_of_suites() {
    std::vector<std::string> names;
    for (const fs::path& folder : folders_with_suites()) {
        std::error_code error;
        for (fs::directory_iterator entry(folder / "suites", error), end; !error && entry != end;
             entry.increment(error)) {
            if (entry->path().extension() == ".toml") {
                names.push_back(entry->path().stem().string());
            }
        }
    }
    return names;
}

/// Returns nothing if the program cannot be run, which its cells then report.
std::string measured_election_timeout(const Plan& plan,
                                      const std::string& out,
                                      const std::atomic<int>& stop_requests) {
    const os::ScratchDirectory scratch("");
    const std::string file = scratch.path() + "/like.json";
    experiment::write_file(file, to_json(plan));
    const os::ToolResult result = os::run_tool({.words = {os::own_program(),
                                                          "run",
                                                          "--like",
                                                          file,
                                                          "--measure-elections",
                                                          "--out",
                                                          scratch.path() + "/run"},
                                                .log = scratch.path() + "/log",
                                                .limit = std::chrono::hours(3),
                                                .stop_requests = &stop_requests});
    const std::size_t last_line = result.output.rfind('\n') + 1;
    remark("{}", result.output.substr(0, last_line));
    if (is_there(scratch.path() + "/run") && !is_there(out)) {
        fs::create_directories(out);
        fs::copy(scratch.path() + "/run",
                 out,
                 fs::copy_options::recursive | fs::copy_options::copy_symlinks);
    }
    return result.code == 0 && stop_requests == 0 ? result.output.substr(last_line) : "";
}

}  // namespace

std::string find_suite_file(const std::string& name) {
    const bool bare = name.find('/') == std::string::npos && !name.ends_with(".toml");
    if (is_there(name) && !bare) {
        return name;
    }
    const fs::path relative = bare ? fs::path("suites") / (name + ".toml") : fs::path(name);
    for (const fs::path& folder : folders_with_suites()) {
        if (relative.is_relative() && is_there(folder / relative)) {
            std::string found = (folder / relative).lexically_normal().string();
            if (!bare) {
                remark("squall: there is no {} here; using {}\n", name, found);
            }
            return found;
        }
    }
    throw UsageError(fmt::format("{}: there is no such suite{}",
                                 history::printable(name),
                                 suggestion(fs::path(name).stem().string(), names_of_suites())));
}

std::string read_suite_text(const std::string& path) {
    history::InputFile file(path);
    if (!file.problem().empty()) {
        throw UsageError(path + ": " + file.problem());
    }
    std::string text(suite::limits::file_bytes_max + 1, '\0');
    file.stream().read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(file.stream().gcount()));
    return text;
}

suite::Context suite_context(const std::string& suite_file, const request::Request& flags) {
    const std::string folder = fs::absolute(suite_file).parent_path();
    return {experiment::this_machine(), flags, folder, [folder](const std::string& bin) {
                return os::find_program(bin, folder);
            }};
}

void measure_elections(std::vector<suite::Cell>& cells,
                       const std::vector<JudgedProgram>& programs,
                       const store::SuiteRow& suite,
                       const std::string& folder,
                       const std::atomic<int>& stop_requests) {
    std::set<std::string> tried;
    for (std::size_t ordinal = 0; ordinal < cells.size(); ++ordinal) {
        suite::Cell& cell = cells[ordinal];
        // A smaller cluster cannot fail over.
        if (cell.like.nodes < 3 || !request::lacks_election_timeout(cell.request, cell.like)) {
            continue;
        }
        const std::string file = fmt::format("{}/election-{}-{}-{}",
                                             folder,
                                             suite.seed,
                                             programs.at(ordinal).tested.identity,
                                             cell.like.latency.count());
        if (!is_there(file) && tried.insert(file).second) {
            std::string seconds;
            try {
                seconds = measured_election_timeout(
                    cell.like,
                    fmt::format("{}/cells/{:04}/calibration", suite.directory, ordinal),
                    stop_requests);
            } catch (const os::Interrupted&) {
                throw Failure("interrupted before any cell ran");
            }
            // Another shard may have finished its measurement first.
            if (!seconds.empty() && !is_there(file)) {
                fs::create_directories(folder);
                experiment::write_file(file, seconds);
            }
        }
        if (is_there(file)) {
            request::at_place(file + " (delete it to measure again)", [&] {
                const request::Request measured =
                    request::measured_options(cell.request, cell.like, os::content_of(file));
                request::apply_options(measured, experiment::this_machine(), cell.like);
                cell.request.add(measured);  // A search gets options instead of the plan.
            });
        }
    }
}

}  // namespace squall::harness::suite::work
