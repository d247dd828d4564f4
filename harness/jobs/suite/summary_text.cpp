// The summary for people: on the terminal and as Markdown.
#include <algorithm>
#include <ctime>
#include <iterator>
#include <map>
#include <ranges>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "harness/jobs/suite/cell_notes.hpp"
#include "harness/jobs/suite/origin_words.hpp"
#include "harness/jobs/suite/summary_outputs.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::suite {
namespace {

constexpr std::size_t groups_max = 50;
constexpr std::size_t cells_max = 30;
constexpr std::size_t reason_bytes_max = 240;

std::string length_text(double seconds) {
    const auto whole = static_cast<std::int64_t>(seconds);
    return whole < 3600 ? fmt::format("{} min {} s", whole / 60, whole % 60)
                        : fmt::format("{} h {} min", whole / 3600, whole / 60 % 60);
}

/// "VALID: 32 cells, 5120 seeds, 812345 operations in 5 min 2 s"
std::string headline(const SuiteSummary& summary) {
    std::uint64_t operations = 0;
    for (const CellLine& cell : summary.cells) {
        operations += cell.ok_operations;
    }
    std::string text =
        fmt::format("{}: {}, {}, {} successful operations in {}",
                    report::upper(summary.verdict),
                    report::counted(summary.cells_run(), "cell"),
                    report::counted(summary.seeds(), "seed"),
                    operations,
                    length_text(static_cast<double>(summary.suite.elapsed_ms) / 1000));
    for (const char* verdict : {"invalid", "quarantined", "void", "unknown", "not_run"}) {
        if (const std::size_t count = summary.count(verdict); count > 0) {
            text += fmt::format(
                "; {} {}", count, std::string_view(verdict) == "not_run" ? "not run" : verdict);
        }
    }
    if (summary.loopback) {
        text += "; services had no link faults, because they shared the loopback network";
    }
    if (!summary.changed.empty()) {
        text += fmt::format("; a tested program changed while the suite ran: {}", summary.changed);
    }
    return text + ignored_words(summary.ignored_checks);
}

std::string one_line(std::string text) {
    std::ranges::replace(text, '\n', ' ');
    return report::shortened(text, reason_bytes_max);
}

/// Text of unknown origin in a line of Markdown.
std::string plain(const std::string& text) {
    std::string escaped;
    for (const char c : history::visible(one_line(text))) {
        if (std::string_view("\\`*_[]<>|#").find(c) != std::string_view::npos) {
            escaped += '\\';
        }
        escaped += c;
    }
    return escaped;
}

std::string state_text(const SuiteGroup& entry) {
    return entry.quarantined.empty() || entry.group.failures == 0
               ? triage::to_string(entry.group.state)
               : fmt::format("{}, quarantined", triage::to_string(entry.group.state));
}

void add_group(const SuiteGroup& entry, std::string& out) {
    const triage::Group& group = entry.group;
    const auto append = [&out](const char* label, const std::string& text) {
        if (!text.empty()) {
            out += fmt::format("      {:<10} {}\n", label, text);
        }
    };
    out += fmt::format("  {:<7} {:>4} x  {}\n", state_text(entry), group.failures, group.signature);
    append("first seen",
           fmt::format("{}, last seen {}, {} in total",
                       time_text(group.first_seen),
                       time_text(group.last_seen),
                       report::counted(group.failures_total, "failure")));
    append("version", origin_words(entry));
    append("rate", rate_text(group));
    append("reason", history::visible(one_line(group.reason)));
    append("nodes", group.nodes == 0 ? "" : std::to_string(group.nodes));
    append("faults", group.faults);
    append("reproduce", group.command);
    append("quarantine", entry.quarantined);
    append("note", known_defect_words(entry));
}

/// One row for each cell, or for each tier and system if the cells are many.
std::string cell_table(const SuiteSummary& summary) {
    struct Row {
        std::size_t cells = 0;
        std::size_t valid = 0;
        std::uint64_t seeds = 0;
        std::uint64_t operations = 0;
    };

    std::map<std::string, Row> rows;
    for (const CellLine& cell : summary.cells) {
        const std::size_t length = summary.cells.size() > cells_max
                                       ? cell.name.find('/', cell.name.find('/') + 1)
                                       : std::string::npos;
        Row& row = rows[cell.name.substr(0, length)];
        ++row.cells;
        row.valid += cell.verdict == "valid" ? 1U : 0U;
        row.seeds += cell.seeds;
        row.operations += cell.ok_operations;
    }
    std::string out = "\n| tested | valid cells | seeds | successful operations |\n";
    out += "|---|---|---|---|\n";
    for (const auto& [name, row] : rows) {
        out += fmt::format("| {} | {} of {} | {} | {} |\n",
                           plain(name),
                           row.valid,
                           row.cells,
                           row.seeds,
                           row.operations);
    }
    if (!summary.left_out.empty()) {
        out += fmt::format("\n{} left out; index.html has the reasons.\n",
                           report::counted(summary.left_out.size(), "combination"));
    }
    return out;
}

}  // namespace

std::string time_text(store::UnixMs time) {
    return fmt::format("{:%Y-%m-%d %H:%M}", fmt::gmtime(std::time_t{time / 1000}));
}

std::string rate_text(const triage::Group& group) {
    if (group.rate <= 0) {
        return "";
    }
    constexpr double most = 2.0 / 3;  // From there on it would be "1 in 1".
    return group.rate >= 1      ? "every seed"
           : group.rate >= most ? "most seeds"
                                : fmt::format("1 in {:.0f} seeds", 1 / group.rate);
}

std::string terminal_text(const SuiteSummary& summary, const std::string& directory) {
    std::string out = fmt::format("\n{}\n", headline(summary));
    std::size_t shown = 0;
    for (const SuiteGroup& entry : summary.groups) {
        if (entry.group.failures > 0 && shown++ < groups_max) {
            add_group(entry, out);
        }
    }
    for (const SuiteGroup& entry : summary.groups) {
        if (entry.group.state == triage::GroupState::fixed) {
            const std::string origin = origin_words(entry);
            out += fmt::format("  fixed           {}{}{}\n",
                               entry.group.signature,
                               origin.empty() ? "" : "; ",
                               origin);
        }
    }
    const auto absent = std::ranges::count_if(summary.groups, [](const SuiteGroup& entry) {
        return entry.group.state == triage::GroupState::absent;
    });
    if (absent > 0) {
        out += fmt::format(
            "  absent          {}: not counted as fixed: too few runs, or the program "
            "is unchanged\n",
            report::counted(static_cast<std::uint64_t>(absent), "earlier group"));
    }
    const std::vector<CellNote> notes = cell_notes(summary);
    for (const CellNote& note : notes | std::views::take(cells_max)) {
        out += fmt::format("  {:<7} {}: {}\n", note.verdict, note.cells, one_line(note.reason));
    }
    if (notes.size() > cells_max) {
        out += fmt::format("  ... and {} more cells in summary.json\n", notes.size() - cells_max);
    }
    for (const std::string& library : summary.libraries) {
        out += fmt::format("  tested          {}\n", history::visible(one_line(library)));
    }
    out += fmt::format("  report          {}/index.html\n", directory);
    return out;
}

std::string markdown(const SuiteSummary& summary) {
    std::string out = fmt::format("## {}: {}\n\n", summary.suite.name, headline(summary));
    const auto add = [&out]<typename... Args>(fmt::format_string<Args...> text, Args&&... args) {
        fmt::format_to(std::back_inserter(out), text, std::forward<Args>(args)...);
    };
    add("Started {} UTC, squall {}, seed {}.\n",
        time_text(summary.suite.started),
        summary.suite.version,
        summary.suite.seed);
    for (const std::string& library : summary.libraries) {
        add("Tested {}.\n", plain(library));
    }
    bool heading = false;
    std::size_t shown = 0;
    for (const SuiteGroup& entry : summary.groups) {
        const triage::Group& group = entry.group;
        if (group.failures == 0 && group.state != triage::GroupState::fixed) {
            continue;
        }
        if (shown++ >= groups_max) {
            continue;
        }
        if (!heading) {
            add("\n| state | failures | signature | first seen (UTC) | rate | faults "
                "|\n|---|---|---|---|---|---|\n");
            heading = true;
        }
        add("| {} | {} | {} | {} | {} | {} |\n",
            state_text(entry),
            group.failures,
            plain(group.signature),
            time_text(group.first_seen),
            rate_text(group),
            plain(group.faults));
    }
    for (const SuiteGroup& entry : summary.groups) {
        if (entry.group.failures > 0 && shown-- > 0) {
            const std::string origin = origin_words(entry);
            add("\n**{}**: {}{}{}\n\n    {}\n",
                plain(entry.group.signature),
                plain(entry.group.reason),
                origin.empty() ? "" : "; ",
                plain(origin),
                one_line(entry.group.command));
        }
    }
    std::size_t cells = 0;
    for (const CellNote& note : cell_notes(summary)) {
        if (cells++ < cells_max) {
            add("{}* {} `{}`: {}\n",
                cells == 1 ? "\n" : "",
                note.verdict,
                note.cells,
                plain(note.reason));
        }
    }
    return out + cell_table(summary);
}

}  // namespace squall::harness::suite
