#include "harness/jobs/experiment/run_directory.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string_view>
#include <system_error>
#include <unistd.h>
#include <utility>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/drivers/process/process_cluster.hpp"
#include "harness/drivers/process/trace_numbers.hpp"
#include "harness/jobs/experiment/node_log.hpp"
#include "harness/jobs/experiment/output_file.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/report/html.hpp"
#include "harness/verdict/report/junit.hpp"
#include "harness/verdict/report/markdown.hpp"
#include "harness/verdict/report/message_sequence.hpp"
#include "harness/verdict/report/own_words.hpp"
#include "harness/verdict/report/results_json.hpp"
#include "harness/verdict/report/story.hpp"
#include "history/text_input.hpp"
#include "nemesis/fault_class.hpp"

namespace squall::harness::experiment {
namespace {

namespace fs = std::filesystem;

std::string profile_of(const Plan& plan) {
    if (plan.fault_classes.empty()) {
        return plan.swarm && plan.has(Ability::declarations) ? "swarm"
               : plan.faults.empty()                         ? "none"
                                                             : "replay";
    }
    std::vector<std::string> usual;
    std::vector<std::string> others;
    std::vector<std::string> names;
    for (const std::string& name : plan.fault_classes) {
        const nemesis::FaultClass* fault = nemesis::find_fault_class(name);
        names.push_back(name.substr(name.find(':') + 1));  // CI artifacts allow no colon in a path.
        const bool with_disk = name == "power" && plan.power_during_sync &&
                               std::ranges::count(plan.fault_classes, "disk") > 0;
        (fault != nullptr && fault->only_when_asked() && !with_disk ? others : usual)
            .push_back(name);
    }
    const bool all = std::ranges::all_of(nemesis::fault_classes(), [&](const auto* each) {
        return each->needs().abilities.has(Ability::disks) || each->only_when_asked() ||
               std::ranges::find(usual, each->name()) != usual.end();
    });
    if (all) {
        others.insert(others.begin(), "all");
        return fmt::format("{}", fmt::join(others, "+"));
    }
    return fmt::format("{}", fmt::join(names, "+"));
}

}  // namespace

void point_latest_at(const std::string& run) {
    const fs::path directory = run;
    const fs::path link = directory.parent_path() / "latest";
    // In the run's own directory, so that a squall that is killed here litters nothing else.
    const fs::path temporary = directory / "latest";
    std::error_code ignored;  // A convenience: two runs at once may race for it.
    fs::create_directory_symlink(directory.filename(), temporary, ignored);
    fs::rename(temporary, link, ignored);
}

void require_new_directory(const std::string& out) {
    if (out.empty()) {
        return;
    }
    std::error_code error;
    if (fs::exists(fs::symlink_status(out, error))) {
        throw UsageError("--out: " + out + " exists already; name a new directory");
    }
    fs::path parent = fs::absolute(out, error).parent_path();
    while (!fs::exists(parent, error) && parent.has_relative_path()) {
        parent = parent.parent_path();
    }
    if (!fs::is_directory(parent, error)) {
        throw Failure("--out: " + parent.string() + " is not a directory; name another place");
    }
    if (::access(parent.c_str(), W_OK | X_OK) != 0) {
        throw Failure("--out: " + parent.string() + ": " + std::generic_category().message(errno) +
                      "; name another place");
    }
}

std::string make_output_directory(const std::string& name, const std::string& out) {
    std::error_code error;
    if (!out.empty()) {
        require_new_directory(out);
        if (!fs::create_directories(out, error)) {
            throw Failure("cannot create the directory " + out + ": " + error.message());
        }
        return out;
    }
    fs::create_directories("runs", error);
    if (error) {
        throw Failure("cannot create the directory runs here: " + error.message() +
                      "; name another with --out");
    }
    // Two of one name may start within a second.
    for (int suffix = 0; suffix < 100; ++suffix) {
        const fs::path path =
            fs::path("runs") / (suffix == 0 ? name : fmt::format("{}-{}", name, suffix));
        if (fs::create_directory(path, error)) {
            return path.string();
        }
    }
    throw Failure("cannot create the directory runs/" + name + ": " + error.message());
}

std::string make_run_directory(const Plan& plan, const std::string& out) {
    const std::string path = make_output_directory(fmt::format("{:%Y%m%dT%H%M%S}-{}-{}-{}-{}",
                                                               fmt::gmtime(std::time(nullptr)),
                                                               plan.system,
                                                               plan.workload,
                                                               profile_of(plan),
                                                               plan.seed),
                                                   out);
    if (out.empty()) {
        point_latest_at(path);
    }
    return path;
}

std::string without_latest(const std::string& directory) {
    std::filesystem::path resolved;
    for (const std::filesystem::path& name : std::filesystem::path(directory)) {
        std::error_code error;
        const std::filesystem::path target =
            name == "latest" ? std::filesystem::read_symlink(resolved / name, error) : name;
        resolved /= error ? name : target;
    }
    return resolved.string();
}

int exit_after_writing(int code, const std::function<void()>& write) {
    std::fflush(stdout);
    try {
        write();
        return code;
    } catch (const Failure& failure) {
        remark("squall: {}\n", failure.what());
        return code == exit_code(RunVerdict::invalid) ? code : exit_code(RunVerdict::void_run);
    }
}

void write_file(const std::string& path, const std::string& content) {
    try {
        OutputFile file(path);
        file.stream() << content;
        file.commit();
    } catch (const UsageError& error) {
        throw Failure(error.what());
    }
}

NodeTraces load_node_traces(const std::string& directory, const NodeNames& names) {
    NodeTraces traces;
    const process::TraceNumbers numbers(directory, names);
    for (NodeId node = 1; node <= names.nodes(); ++node) {
        const std::string log = process::node_directory(directory, names, node) + "/log";
        if (history::obstacle_to_reading(log).empty()) {
            std::ifstream file(log, std::ios::binary);
            std::ifstream times;
            if (history::obstacle_to_reading(log + "-times").empty()) {
                times.open(log + "-times");
            }
            read_node_log(file, times, node, traces.logs);
        }
        const std::string path = process::node_directory(directory, names, node) + "/trace";
        std::error_code ignored;
        if (!fs::exists(path, ignored)) {
            traces.problem = "the nodes left no traces in the directory of the run";
            continue;
        }
        checker::LoadedTrace loaded = checker::load_traces(path);
        if (loaded.error) {
            traces.problem = *loaded.error;
            traces.unreadable.push_back(std::move(*loaded.error));
        }
        for (checker::TraceRecord& record : loaded.records) {
            traces.records.push_back(numbers.translated(std::move(record)));
        }
    }
    const std::string path = directory + "/messages.jsonl";
    if (history::obstacle_to_reading(path).empty()) {
        std::ifstream file(path, std::ios::binary);
        LoadedMessages loaded = load_messages(file, path);
        traces.messages = std::move(loaded.messages);
        if (loaded.error) {
            traces.unreadable.push_back(std::move(*loaded.error));
        }
    }
    return traces;
}

namespace {

report::Material material_of(const Results& results,
                             std::span<const history::Event> events,
                             const NodeTraces& traces) {
    return {events,
            traces.records,
            traces.logs,
            traces.messages,
            traces.problem,
            NodeNames(results.plan)};
}

void write_pages_of(const std::string& directory,
                    const Results& results,
                    report::Material material) {
    const std::span<const history::Event> events = material.events;
    // Without the origin nobody can say where on the run's axis a trace belongs.
    if (results.command != "sim" && results.monotonic_origin.count() == 0) {
        material.traces = {};
        material.logs = {};
        material.no_traces = "results.json does not contain the start time of the run";
    }
    const report::Story story = report::tell(results, material, history::pair(events).operations);
    write_file(directory + "/report.html", report::html(results, material, story));
    const report::MessageSequence drawn = report::message_sequence(
        story, material, results.monotonic_origin, {.arrows = 70, .marks = 40});
    if (drawn.lanes.empty()) {
        std::error_code ignored;
        fs::remove(directory + "/report.svg", ignored);
    } else {
        write_file(directory + "/report.svg", report::sequence_svg(drawn, story.reason));
    }
    write_file(directory + "/report.md",
               report::markdown(results, events, story, drawn.lanes.empty() ? "" : "report.svg"));
    write_file(directory + "/junit.xml", report::junit(results));
}

}  // namespace

void quote_logs(Results& results,
                std::span<const history::Event> events,
                const NodeTraces& traces) {
    const bool dated = results.command == "sim" || results.monotonic_origin.count() != 0;
    if (results.verdict != RunVerdict::valid && results.log_excerpts.empty() && dated) {
        results.log_excerpts =
            report::select_log_excerpts(results, material_of(results, events, traces));
    }
}

void write_pages(const std::string& directory,
                 const Results& results,
                 std::span<const history::Event> events,
                 const NodeTraces& traces) {
    write_pages_of(directory, results, material_of(results, events, traces));
}

void write_reports(const std::string& directory,
                   const Results& results,
                   std::span<const history::Event> events,
                   const NodeTraces& traces) {
    write_reports(directory, results, material_of(results, events, traces));
}

void write_reports(const std::string& directory,
                   const Results& results,
                   const report::Material& material) {
    write_file(directory + "/results.json", report::results_json(results));
    write_pages_of(directory, results, material);
}

}  // namespace squall::harness::experiment
