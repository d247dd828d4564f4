#include "harness/jobs/suite/runs_page.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/suite/runs_web.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/page_frame.hpp"
#include "harness/verdict/triage/group_names.hpp"

namespace squall::harness::suite {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view runs_begin = "<script type=\"application/json\" id=\"runs\">[\n";
constexpr std::string_view runs_end = "null]</script>\n";
constexpr std::string_view nights_begin = R"(<script type="application/json" id="nights">)";
constexpr std::string_view nights_end = "</script>\n";
constexpr std::size_t finding_bytes_max = 200;

/// In one line. Reasons quote logs, which need not be UTF-8.
std::string dumped(const Json& json) {
    return report::escape_script_json(json.dump(-1, ' ', false, Json::error_handler_t::replace));
}

double rounded(double value) {
    constexpr double tenths = 10;
    return std::round(value * tenths) / tenths;
}

/// What is kept of an attempt, relative to the page.
std::string link_of(const NightRow& night, const store::AttemptRow& attempt) {
    if (attempt.bytes == 0 || attempt.state != store::AttemptState::ended ||
        attempt.verdict == "valid") {
        return "";
    }
    // What is void left no report, mostly.
    return fmt::format("{}/{}/{}",
                       night.folder,
                       attempt.directory,
                       attempt.verdict == "void" ? "output.log" : "run/report.html");
}

Json night_json(const NightRow& night) {
    std::map<std::string, std::size_t> cells;
    for (const store::CellRow& cell : night.cells) {
        ++cells[cell.state == store::CellState::done ? cell.verdict : store::to_string(cell.state)];
    }
    double ops = 0;
    std::size_t measured = 0;
    std::vector<std::int64_t> recoveries;
    std::set<std::string> versions;
    for (const store::AttemptRow& attempt : night.attempts) {
        if (attempt.measured.ops_per_s > 0) {
            ops += attempt.measured.ops_per_s;
            ++measured;
        }
        if (attempt.measured.recovery_ms >= 0) {
            recoveries.push_back(attempt.measured.recovery_ms);
        }
        if (!attempt.program.version.empty()) {
            versions.insert(attempt.program.version);
        }
    }
    std::ranges::sort(recoveries);
    return {{"id", night.suite.id},
            {"name", night.suite.name},
            {"started", night.suite.started},
            {"heartbeat", night.suite.heartbeat},
            {"state", store::to_string(night.suite.state)},
            {"verdict", night.suite.verdict},
            {"version",
             versions.size() < 2 ? fmt::format("{}", fmt::join(versions, ""))
                                 : fmt::format("{} versions", versions.size())},
            {"page", night.has_page ? night.folder + "/index.html" : ""},
            {"cells", cells},
            {"ops", measured == 0 ? 0 : rounded(ops / static_cast<double>(measured))},
            {"recovery", recoveries.empty() ? -1 : recoveries[recoveries.size() / 2]}};
}

Json attempt_json(const NightRow& night,
                  const std::string& cell,
                  const store::AttemptRow& attempt) {
    return {night.suite.id,
            cell,
            attempt.started,
            attempt.verdict,
            report::shortened(attempt.reason, finding_bytes_max),
            attempt.program.version,
            attempt.first_seed,
            attempt.seeds,
            rounded(attempt.measured.ops_per_s),
            attempt.measured.recovery_ms,
            static_cast<double>(attempt.duration_ms) / 1000,
            link_of(night, attempt)};
}

Json failures_json(const std::vector<NightRow>& nights,
                   const std::vector<store::FailureRow>& failures) {
    std::set<store::RowId> shown;
    for (const NightRow& night : nights) {
        shown.insert(night.suite.id);
    }
    std::map<std::string, std::map<store::RowId, std::size_t>> counts;
    for (const store::FailureRow& row : failures) {
        if (shown.contains(row.suite)) {
            ++counts[triage::names_of(row.failure).today][row.suite];
        }
    }
    Json list = Json::array();
    for (const auto& [signature, by_suite] : counts) {
        Json pairs = Json::array();
        for (const auto& [suite, count] : by_suite) {
            pairs.push_back(Json::array({suite, count}));
        }
        list.push_back({{"signature", signature}, {"counts", std::move(pairs)}});
    }
    return list;
}

/// What stands between two marks.
std::optional<std::string_view> between(std::string_view text,
                                        std::string_view begin,
                                        std::string_view end) {
    const std::size_t from = text.find(begin);
    const std::size_t to = from == text.npos ? from : text.find(end, from + begin.size());
    return to == text.npos
               ? std::nullopt
               : std::optional(text.substr(from + begin.size(), to - from - begin.size()));
}

}  // namespace

std::string line_of(const RunRow& run) {
    return dumped(Json::array({run.folder,
                               run.time,
                               run.name,
                               run.verdict,
                               report::shortened(run.finding, finding_bytes_max),
                               run.version,
                               run.seed,
                               rounded(run.ops_per_s),
                               run.recovery_ms,
                               rounded(run.seconds),
                               run.page}));
}

std::string folder_in(std::string_view line) {
    // Names with characters that JSON escapes are read again each time.
    const std::size_t end = line.find('"', 2);
    return line.starts_with("[\"") && end != line.npos ? std::string(line.substr(2, end - 2)) : "";
}

std::string nights_json(const std::vector<NightRow>& nights,
                        const std::vector<store::FailureRow>& failures,
                        store::UnixMs now,
                        std::size_t attempts_max) {
    Json json{{"written", now},
              {"nights", Json::array()},
              {"attempts", Json::array()},
              {"failures", failures_json(nights, failures)}};
    for (const NightRow& night : nights) {
        json["nights"].push_back(night_json(night));
    }
    for (const NightRow& night : std::views::reverse(nights)) {
        std::map<store::RowId, std::string> names;
        for (const store::CellRow& cell : night.cells) {
            names[cell.id] = cell.name;
        }
        for (const store::AttemptRow& attempt : std::views::reverse(night.attempts)) {
            if (attempt.state == store::AttemptState::ended &&
                json["attempts"].size() < attempts_max) {
                json["attempts"].push_back(attempt_json(night, names[attempt.cell], attempt));
            }
        }
    }
    return dumped(json);
}

std::string runs_page(const RunsPage& page) {
    std::string text = fmt::format(
        "{}<main></main>\n{}", report::page_begin("Runs", runs_style(), true), runs_begin);
    for (const std::string& line : page.runs) {
        text += line;
        text += ",\n";
    }
    text += runs_end;
    text += nights_begin;
    text += page.nights.empty() ? nights_json({}, {}, 0) : page.nights;
    text += nights_end;
    text += fmt::format("<script>{}</script>{}", runs_program(), report::page_end);
    return text;
}

std::optional<RunsPage> read_runs_page(std::string_view text) {
    const auto runs = between(text, runs_begin, runs_end);
    const auto nights = between(text, nights_begin, nights_end);
    if (!runs || !nights) {
        return std::nullopt;
    }
    RunsPage page{{}, std::string(*nights)};
    for (std::size_t begin = 0; begin < runs->size();) {
        const std::size_t end = std::min(runs->find(",\n", begin), runs->size());
        page.runs.emplace_back(runs->substr(begin, end - begin));
        begin = end + 2;
    }
    return page;
}

}  // namespace squall::harness::suite
