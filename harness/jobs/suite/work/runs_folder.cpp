#include "harness/jobs/suite/work/runs_folder.hpp"

#include <algorithm>
#include <chrono>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <sys/file.h>
#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/suite/runs_page.hpp"
#include "harness/jobs/suite/work/owner.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/descriptor.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::suite::work {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t runs_max = 10'000;
/// Where there is no page yet, older runs follow with the next ones: nobody waits for thousands.
constexpr std::size_t read_at_once_max = 200;
constexpr std::size_t listed_nights_max = 400;
constexpr std::size_t listed_failures_max = 100'000;

/// Two squalls may end a run at once: what one of them has just listed must not get lost.
[[nodiscard]] os::Descriptor lock_folder(const std::string& folder) {
    os::Descriptor descriptor(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (descriptor.number() >= 0) {
        ::flock(descriptor.number(), LOCK_EX);
    }
    return descriptor;
}

/// Nanoseconds since the run began; nothing when the line is not there.
std::optional<std::int64_t> time_of_event(const std::string& history, std::uint64_t index) {
    std::ifstream file(history, std::ios::binary);
    const std::string start = fmt::format("{{\"index\":{},", index);
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with(start)) {
            const auto event = nlohmann::json::parse(line, nullptr, false);
            return event.is_object() && event.contains("time") && event["time"].is_number_integer()
                       ? std::optional(event["time"].get<std::int64_t>())
                       : std::nullopt;
        }
    }
    return std::nullopt;
}

/// As the check `progress` names it: healing, then the first success.
std::int64_t recovery_ms_of(const Results& results, const fs::path& run) {
    const auto progress = std::ranges::find(results.checks, "progress", &checker::Check::name);
    if (results.command == "sim" || progress == results.checks.end() ||
        progress->evidence.size() < 2) {
        return -1;
    }
    const std::string history = (run / "history.jsonl").string();
    const auto healed = time_of_event(history, progress->evidence[0]);
    const auto served = time_of_event(history, progress->evidence[1]);
    constexpr std::int64_t ns_per_ms = 1'000'000;
    return healed && served && *served >= *healed ? (*served - *healed) / ns_per_ms : -1;
}

store::UnixMs changed_at(const fs::path& path) {
    std::error_code ignored;
    const auto time = fs::last_write_time(path, ignored);
    return std::chrono::duration_cast<std::chrono::milliseconds>(
               std::chrono::file_clock::to_sys(time).time_since_epoch())
        .count();
}

RunRow row_of(const fs::path& run) {
    RunRow row{.folder = run.filename().string(),
               .time = changed_at(run / "plan.json"),
               .name = run.filename().string()};
    std::error_code ignored;
    if (!fs::exists(run / "results.json", ignored)) {
        row.finding = "ended before it had a verdict";
        return row;
    }
    try {
        const Results results = experiment::read_results(
            (run / "results.json").string(), experiment::read_plan((run / "plan.json").string()));
        const Plan& plan = results.plan;
        row.name = fmt::format("{} / {} / {}{}",
                               results.tested ? results.tested->name : plan.system,
                               plan.workload,
                               plan.fault_classes.empty()
                                   ? "none"
                                   : fmt::format("{}", fmt::join(plan.fault_classes, "+")),
                               results.command == "sim" ? " (simulated)" : "");
        row.verdict = results.verdict == RunVerdict::void_run ? "void" : to_string(results.verdict);
        row.finding = results.verdict == RunVerdict::valid ? "" : report::headline(results);
        row.version = results.tested ? results.tested->version : results.version;
        row.seed = plan.seed;
        row.ops_per_s = results.command == "sim" ? 0 : results.operations_per_second;
        row.recovery_ms = recovery_ms_of(results, run);
        row.seconds = history::to_seconds(results.elapsed);
        row.page = fs::exists(run / "report.html", ignored) ? "report.html" : "";
    } catch (const std::exception&) {
        row.finding = "its files cannot be read";
    }
    return row;
}

/// Newest first: the folders of runs begin with their time.
std::vector<std::string> runs_in(const std::string& folder) {
    std::vector<std::string> names;
    std::error_code error;
    for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
         entry.increment(error)) {
        std::error_code ignored;
        if (!entry->is_symlink(ignored) && entry->is_directory(ignored)) {
            names.push_back(entry->path().filename().string());
        }
    }
    std::ranges::sort(names, std::greater<>());
    return names;
}

/// With the lines of runs that are there, old ones as they were.
std::vector<std::string> lines_of(const std::string& folder, const std::vector<std::string>& old) {
    std::map<std::string, const std::string*> known;
    for (const std::string& line : old) {
        known[folder_in(line)] = &line;
    }
    std::vector<std::string> lines;
    std::size_t read = 0;
    for (const std::string& name : runs_in(folder)) {
        if (lines.size() >= runs_max) {
            break;
        }
        std::error_code ignored;
        if (const auto found = known.find(name); found != known.end()) {
            lines.push_back(*found->second);
        } else if (read < read_at_once_max &&
                   fs::exists(fs::path(folder) / name / "plan.json", ignored)) {
            ++read;
            lines.push_back(line_of(row_of(fs::path(folder) / name)));
        }
    }
    return lines;
}

std::string text_of(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
}

/// `nights` empty: those that the page has. Throws Failure.
void write_page(const std::string& folder, const std::string& nights) {
    const os::Descriptor lock = lock_folder(folder);
    const std::string path = folder + "/index.html";
    const std::string before = text_of(path);
    const std::optional<RunsPage> old = read_runs_page(before);
    if (!before.empty() && !old) {
        throw Failure(path + ": was not written by Squall, so the runs are not listed in it");
    }
    const RunsPage known = old.value_or(RunsPage{});
    // A run that was not over is read again.
    std::vector<std::string> ended;
    std::ranges::copy_if(known.runs, std::back_inserter(ended), [](const std::string& line) {
        return line.find("ended before it had a verdict") == std::string::npos;
    });
    experiment::write_file(
        path, runs_page({lines_of(folder, ended), nights.empty() ? known.nights : nights}));
}

}  // namespace

std::string runs_folder_of(const std::string& path) {
    const fs::path folder = fs::path(path).parent_path();
    return folder.filename() == "runs" ? folder.string() : "";
}

void list_run(const std::string& directory) {
    const std::string folder = fs::path(directory).parent_path().string();
    try {
        write_page(folder, "");
    } catch (const Failure& failure) {
        remark("squall: {}\n", failure.what());
    }
}

void list_nights(const std::string& runs_folder, store::ResultsStore& store) {
    if (runs_folder.empty()) {
        return;
    }
    std::vector<NightRow> nights;
    for (const store::SuiteRow& suite : store.latest_suites(listed_nights_max)) {
        NightRow night{
            .suite = suite,
            .cells = store.cells(suite.id),
            .attempts = store.attempts(suite.id),
            .folder = fs::path(suite.directory).lexically_relative(runs_folder).string()};
        std::error_code ignored;
        night.has_page = fs::exists(fs::path(suite.directory) / "index.html", ignored);
        nights.push_back(std::move(night));
    }
    std::ranges::reverse(nights);
    write_page(runs_folder, nights_json(nights, store.failures(listed_failures_max), unix_ms()));
}

}  // namespace squall::harness::suite::work
