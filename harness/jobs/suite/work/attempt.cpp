#include "harness/jobs/suite/work/attempt.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <sys/stat.h>
#include <sys/wait.h>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/experiment/partial_run.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/suite/fault_states.hpp"
#include "harness/jobs/suite/sweep_summary.hpp"
#include "harness/jobs/suite/work/failure.hpp"
#include "harness/jobs/suite/work/measured.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/child.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/tier.hpp"
#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/judge/run_tally.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/text_input.hpp"

namespace squall::harness::suite::work {
namespace {

namespace fs = std::filesystem;
using suite::Cell;

bool exists(const std::string& path) {
    std::error_code ignored;
    return fs::exists(path, ignored);
}

/// What the command said last, for a reason of one line.
std::string last_words(const std::string& log) {
    std::istringstream lines(os::content_of(log));
    std::string last;
    for (std::string line; std::getline(lines, line);) {
        if (!line.empty()) {
            last = line;
        }
    }
    constexpr std::size_t words_max = 300;
    std::string clean;
    for (const char c : last.substr(0, words_max)) {
        clean += static_cast<unsigned char>(c) < 0x20 || c == 0x7f ? ' ' : c;
    }
    return clean.empty() ? "(none)" : clean;
}

/// Why the harness failed: by the results that it left, or else by what it said last.
std::string why_void(const std::string& run, const std::string& log) {
    try {
        const Results results = experiment::read_results(run + "/results.json",
                                                         experiment::read_plan(run + "/plan.json"));
        if (!results.reasons.empty()) {
            return report::without_commands(results.reasons.front());
        }
    } catch (const std::exception&) {  // It came to no results.
    }
    return "last output: " + last_words(log);
}

/// Fills in what files tell. Throws Failure or UsageError when they do not.
void read_files(const AttemptOrder& order, store::AttemptEnd& end) {
    const std::string run = order.directory + "/run";
    const std::string sweep = order.directory + "/sweep.json";
    // A real search that was killed leaves its violation, but no summary.
    const bool summarised = order.cell.tier == Tier::simulation ||
                            (order.cell.search && (end.verdict != "invalid" || exists(sweep)));
    if (summarised) {
        const suite::SweepSummary summary = suite::sweep_from_json(os::content_of(sweep), sweep);
        end.seeds = summary.seeds;
        end.ok_operations = summary.ok_operations;
        end.covered = summary.covered;
        end.measured.undecided = summary.unknown;
        end.measured.hollow = summary.hollow;
        end.measured.effective = fmt::format("{}", fmt::join(summary.effective, "+"));
        end.measured.untried = fmt::format("{}", fmt::join(summary.untried, "+"));
        if (end.verdict == "unknown" && summary.lacks_only_untried) {
            end.verdict =
                "valid";  // The cell needs those classes, but any attempt may supply them.
        }
        if (end.verdict == "unknown") {
            end.reason = fmt::format(
                "{} of {} seeds were undecided, for example: ", summary.unknown, summary.seeds);
        } else if (end.verdict == "valid") {
            end.reason = summary.note;
            return;
        }
    }
    if (!exists(run + "/results.json")) {
        if (end.verdict == "unknown" && order.cell.search) {
            end.reason = "the runs of the search lack coverage together; see output.log";
        } else if (end.verdict != "valid") {
            throw Failure("the run left no results");
        }
        return;
    }
    const Results results =
        experiment::read_results(run + "/results.json", experiment::read_plan(run + "/plan.json"));
    end.reason += results.reasons.empty() ? "" : results.reasons.front();
    if (!summarised) {
        end.seeds = 1;
        end.ok_operations = results.operations.ok;
        const std::vector<history::Event> events = experiment::read_history(run + "/history.jsonl");
        end.covered = suite::fault_states(events);
        end.measured = measured_on_processes(results, events);
        if (end.verdict == "valid") {
            RunTally tally;
            tally.add(results);
            end.reason = tally.joined_notes();
        }
    }
    if (end.verdict == "invalid") {
        end.failures.push_back(failure_of(run));
        open_report_with_group(run);
    }
}

/// A retry may pass, so a violation must not depend on how the command ended.
bool left_violation(const AttemptOrder& order, bool is_void) {
    const std::string run = order.directory + "/run";
    const bool judgeable = order.cell.tier == Tier::processes || exists(run + "/results.json");
    if (is_void && judgeable && recover_attempt(order.cell, order.directory)) {
        return true;
    }
    const fs::path calibration = fs::path(order.directory).replace_filename("calibration");
    if (!exists(calibration.string())) {
        return false;
    }
    fs::remove_all(run);
    fs::rename(calibration, run);
    experiment::recover_violation(run);
    return true;
}

}  // namespace

bool recover_attempt(const Cell& cell, const std::string& directory) {
    const std::string run = directory + "/run";
    if (experiment::recover_violation(run)) {
        return true;
    }
    // A search runs each plan in a subdirectory.
    std::error_code missing;
    for (const fs::directory_entry& entry : fs::directory_iterator(run, missing)) {
        if (cell.search && experiment::recover_violation(entry.path())) {
            fs::rename(entry.path(), run + "-failed");
            fs::remove_all(run);
            fs::rename(run + "-failed", run);
            experiment::recover_violation(run);  // The report names its directory.
            return true;
        }
    }
    return false;
}

void prepare_attempt(const AttemptOrder& order) {
    std::error_code error;
    fs::remove_all(order.directory, error);
    fs::create_directories(order.directory, error);
    if (error) {
        throw Failure(fmt::format("{}: {}", order.directory, error.message()));
    }
    if (!order.cell.swarm) {
        experiment::write_file(order.directory + "/like.json", to_json(order.cell.like));
    }
}

std::vector<std::string> arguments_of(const AttemptOrder& order, double cell_timeout_s) {
    const Cell& cell = order.cell;
    const bool simulated = cell.tier == Tier::simulation;
    std::vector<std::string> arguments = {simulated ? "sim" : "run"};
    const auto add = [&](std::initializer_list<std::string> more) {
        arguments.insert(arguments.end(), more);
    };
    request::Request asked = cell.request;
    if (!cell.swarm) {
        asked = request::Request()
                    .add("like", order.directory + "/like.json")
                    .add("heal", cell.request.text("heal"));
    }
    add({"--out", order.directory + "/run"});
    if (!cell.sweeps()) {
        // It is the violation that a failure is named after, whatever else a whole run would show.
        // No other one may end the run, or the same failure would get another name.
        if (!order.whole_runs) {
            add({"--until-check", "linearizable"});
        }
    } else {
        if (simulated) {
            add({"--jobs", "1"});
        }
        add({"--for",
             fmt::format("{:.3f}s",
                         simulated ? order.what.for_s
                                   : real_search_s(order.cell, order.what.for_s, cell_timeout_s)),
             "--sweep-summary",
             order.directory + "/sweep.json"});
        if (order.what.seeds_max > 0) {
            add({"--seeds", std::to_string(order.what.seeds_max)});
        }
        // Only who knows all failures can tell whether this one has to be shrunk.
        add({"--no-shrink"});
    }
    if (cell.search) {
        add({"--search"});
    }
    if (!order.what.faults.empty()) {
        // The aimed classes have no power loss, which --strict-names requires.
        asked.erase("strict-names").erase("faults").add("faults", order.what.faults);
    }
    asked.add("seed", std::to_string(order.what.first_seed));
    std::ranges::copy(request::command_line(asked), std::back_inserter(arguments));
    return arguments;
}

std::chrono::milliseconds timeout_of(const AttemptOrder& order, double cell_timeout_s) {
    constexpr double slack_s = 60;
    const double needed = (order.cell.sweeps() ? order.what.for_s : 0) +
                          (order.cell.tier == Tier::processes ? order.cell.run_s : 0);
    const double limit = cell_timeout_s > 0 ? cell_timeout_s : 3 * needed + slack_s;
    return std::chrono::milliseconds(static_cast<std::int64_t>(limit * 1000));
}

store::AttemptEnd read_attempt(const AttemptOrder& order, const AttemptExit& exit) {
    store::AttemptEnd end;
    end.duration_ms = exit.duration_ms;
    end.at = exit.at;
    const std::string log = order.directory + "/output.log";
    if (exit.timed_out) {
        end.verdict = "void";
        end.reason = fmt::format("the run did not end within {:.0f} s; last output: {}",
                                 static_cast<double>(exit.duration_ms) / 1000,
                                 last_words(log));
    } else if (!WIFEXITED(exit.wait_status) || WEXITSTATUS(exit.wait_status) > 2) {
        end.verdict = "void";
        end.reason = fmt::format(
            "{}; {}", os::describe_exit(exit.wait_status), why_void(order.directory + "/run", log));
    } else {
        const int code = WEXITSTATUS(exit.wait_status);
        end.verdict = code == exit_valid ? "valid" : code == exit_invalid ? "invalid" : "unknown";
    }
    if (end.verdict != "invalid" && left_violation(order, end.verdict == "void")) {
        end.verdict = "invalid";
        end.reason.clear();
    }
    try {
        if (end.verdict != "void") {
            read_files(order, end);
        }
    } catch (const std::exception& problem) {
        // Harness trouble is no verdict, and it does not undo a violation either.
        end = {.verdict = end.verdict == "invalid" ? "invalid" : "void",
               .reason = fmt::format("{}; last output: {}", problem.what(), last_words(log)),
               .duration_ms = exit.duration_ms,
               .at = exit.at,
               .covered = {},
               .failures = {},
               .program = {},
               .measured = {}};
    }
    return end;
}

namespace {

/// On the disk: files with holes need less than their size. Some file systems count small files as
/// nothing.
std::uint64_t room_of(const fs::path& file) {
    constexpr std::uint64_t least = 4096;
    constexpr std::uint64_t block = 512;

    struct stat status {};

    return ::stat(file.c_str(), &status) == 0
               ? least + block * static_cast<std::uint64_t>(status.st_blocks)
               : 0;
}

}  // namespace

std::uint64_t bytes_in(const std::string& directory) {
    std::uint64_t bytes = 0;
    std::error_code error;
    for (fs::recursive_directory_iterator entry(directory, error), last; !error && entry != last;
         entry.increment(error)) {
        std::error_code gone;
        if (entry->is_regular_file(gone) && !entry->is_symlink(gone)) {
            const std::uintmax_t size = entry->file_size(gone);
            bytes += gone ? 0 : std::min<std::uint64_t>(size, room_of(entry->path()));
        }
    }
    return bytes;
}

}  // namespace squall::harness::suite::work
