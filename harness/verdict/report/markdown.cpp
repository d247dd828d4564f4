#include "harness/verdict/report/markdown.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/verdict/report/basis_rows.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/markdown_text.hpp"
#include "harness/verdict/report/own_words.hpp"
#include "harness/verdict/report/reproduction.hpp"
#include "harness/verdict/report/words.hpp"
#include "harness/verdict/report/worth.hpp"
#include "history/fault_rows.hpp"

namespace squall::harness::report {
namespace {

constexpr std::size_t reasons_max = 10;
constexpr std::size_t markdown_detail_lines_max = 20;
constexpr std::size_t evidence_max = 20;
constexpr std::size_t fault_rows_max = 100;

double in_milliseconds(Duration duration) {
    return history::to_seconds(duration) * 1000;
}

/// Nothing is cut in the middle: a part that does not fit is left out, and said to be.
void append(std::string& out, const std::string& part) {
    constexpr std::string_view left_out =
        "(The rest is in report.html, because it is too long for an issue.)\n\n";
    if (out.size() + part.size() + left_out.size() <= markdown_bytes_max) {
        out += part;
    } else if (!out.ends_with(left_out)) {
        out += left_out;
    }
}

std::string first_lines(std::span<const std::string> lines,
                        std::size_t most = markdown_detail_lines_max) {
    std::string text;
    for (std::size_t i = 0; i < std::min(lines.size(), most); ++i) {
        text += i == 0 ? "" : "\n";
        text += shortened(lines[i], markdown_text_max);
    }
    if (lines.size() > most) {
        text += fmt::format("\n... {} more lines in results.json", lines.size() - most);
    }
    return text;
}

/// As `Results::reasons` has it.
std::string reason_of(const checker::Check& check) {
    return check.name + ": " + check.reason;
}

/// `titled`: the reason is the title of the report.
std::string finding(const checker::Check& check, bool titled) {
    std::string out =
        fmt::format("### {}: {}\n\n", plain(title_of(check)), checker::to_string(check.verdict));
    if (!titled) {
        out += plain(check.reason) + "\n\n";
    }
    if (const std::string_view meaning = meaning_of(check); !meaning.empty()) {
        out += fmt::format("*Requirement:* {}\n\n", meaning);
    }
    if (const auto details = evidence_lines(check, markdown_detail_lines_max, "results.json");
        !details.empty()) {
        out += code_block(first_lines(details, details.size()));
    }
    if (!check.evidence.empty()) {
        const auto shown = std::min(check.evidence.size(), evidence_max);
        fmt::format_to(std::back_inserter(out),
                       "Events in `history.jsonl`: {}{}\n\n",
                       fmt::join(check.evidence.begin(),
                                 check.evidence.begin() + static_cast<std::ptrdiff_t>(shown),
                                 ", "),
                       check.evidence.size() > shown ? ", ..." : "");
    }
    return out;
}

/// A title is one line.
bool is_title(const checker::Check& check, const Results& results) {
    return headline(results) == verdict_sentence(results) && !results.reasons.empty() &&
           results.reasons.front() == reason_of(check);
}

std::string other_findings(std::span<const checker::Check* const> found) {
    constexpr std::size_t bytes_max = markdown_bytes_max / 4;
    std::string all;
    std::size_t left_out = 0;
    for (const checker::Check* check : found) {
        const std::string one = finding(*check, false);
        if (all.size() + one.size() > bytes_max) {
            ++left_out;
        } else {
            all += one;
        }
    }
    if (left_out > 0) {
        all += fmt::format("({} more in report.html.)\n", left_out);
    }
    return folded(counted(found.size(), "other finding"), all);
}

/// Why the run is not valid besides its title, where no check says so.
std::string other_reasons(const Results& results) {
    std::vector<std::string> others(results.reasons.begin() + (results.reasons.empty() ? 0 : 1),
                                    results.reasons.end());
    for (const checker::Check& check : results.checks) {
        std::erase(others, reason_of(check));
    }
    std::string out;
    for (std::size_t i = 0; i < std::min(others.size(), reasons_max); ++i) {
        out += fmt::format("* {}\n", plain(others[i]));
    }
    if (others.size() > reasons_max) {
        out += fmt::format("* and {} more\n", others.size() - reasons_max);
    }
    return out.empty() ? out : out + "\n";
}

std::string remarks_of(const Results& results) {
    std::string out;
    for (const std::string& remark : run_notes(results)) {
        out += fmt::format("* {}\n", plain(remark));
    }
    return out.empty() ? out : "Notes on this run:\n\n" + out + "\n";
}

std::string basis_section(const Results& results) {
    std::string out;
    for (const BasisRow& row : basis_rows(results)) {
        out += fmt::format("* **{}:** {}\n", row.label, plain(row.text));
    }
    return out.empty() ? out : "## Basis of the verdict\n\n" + out + "\n";
}

std::string what_happened(const Results& results) {
    std::string out = fmt::format(
        "## What happened\n\n{}, {}, workload `{}`, {:.{}f} s. Operations: "
        "{} ({:.0f} ok/s).\n"
        "Final reads of every key through every node: {}.\n\n",
        counted(results.plan.nodes, "node"),
        counted(results.plan.concurrency, "client"),
        results.plan.workload,
        history::to_seconds(results.plan.time_limit),
        results.plan.time_limit < std::chrono::seconds(10) ? 3 : 0,
        counts_line(results.operations),
        results.operations_per_second,
        counts_line(results.final_reads));
    if (!results.faults.empty()) {
        out += "| fault | effect |\n|---|---|\n";
        for (const auto& [name, summary] : results.faults) {
            out += fmt::format("| {} | {} |\n", plain(name), plain(fault_line(summary)));
        }
        out += "\n";
    }
    if (results.lag.loop_lag_max.count() > 0) {
        out += fmt::format(
            "Squall's timers were at most {:.1f} ms late ({:.1f} ms after healing). CPU steal was "
            "{:.1f} %.\n\n",
            in_milliseconds(results.lag.loop_lag_max),
            in_milliseconds(results.lag.loop_lag_recovery_max),
            results.lag.cpu_steal * 100);
    }
    return out;
}

std::string fault_row(const history::FaultRow& fault, const NodeNames& names) {
    std::vector<std::string> hit;
    for (const history::FaultTarget& target : fault.targets) {
        hit.push_back(names.name(target.node) +
                      (target.role == "unknown" ? "" : " " + target.role));
    }
    const std::vector<std::string> measured = measured_in_words(fault, names);
    return fmt::format("| {:.3f} | {} | {} | {} | {} | {} |\n",
                       history::to_seconds(fault.begin),
                       fault.end ? fmt::format("{:.3f}", history::to_seconds(*fault.end)) : "-",
                       plain(fault.name),
                       plain(fault.detail),
                       plain(fmt::format("{}", fmt::join(hit, ", "))),
                       fault.skipped      ? "skipped"
                       : measured.empty() ? "nothing"
                                          : plain(fmt::format("{}", fmt::join(measured, ", "))));
}

std::string every_fault(std::span<const history::Event> events, const NodeNames& names) {
    const std::vector<history::FaultRow> rows = history::fault_rows(events);
    if (rows.empty()) {
        return "";
    }
    std::string table =
        "| begin s | end s | class | fault | nodes hit | measured effect (sum over the nodes) "
        "|\n|--:|--:|---|---|---|---|\n";
    const auto shown = std::min(rows.size(), fault_rows_max);
    for (std::size_t i = 0; i < shown; ++i) {
        table += fault_row(rows[i], names);
    }
    const char* steps =
        std::ranges::count(rows, "ramp", &history::FaultRow::name) > 1 ? " and steps of ramps" : "";
    return folded(shown == rows.size()
                      ? (rows.size() == 1 ? std::string("The fault")
                                          : fmt::format("All {} faults{}", rows.size(), steps))
                      : fmt::format("The first {} of {} faults{}", shown, rows.size(), steps),
                  table);
}

std::string what_was_checked(const Results& results) {
    std::string table = "| check | detector | verdict |\n|---|---|---|\n";
    for (const checker::Check& check : results.checks) {
        table += fmt::format(
            "| {} | {} | {} |\n", plain(check.name), plain(check.detector), verdict_word(check));
    }
    const auto valid = std::ranges::count_if(results.checks, [](const checker::Check& check) {
        return check.verdict == checker::Verdict::valid && !check.idle;
    });
    const auto idle = std::ranges::count(results.checks, true, &checker::Check::idle);
    return folded(fmt::format("{} of {} checks passed{}",
                              valid,
                              results.checks.size(),
                              idle == 0 ? "" : fmt::format("; {} had no input", idle)),
                  table);
}

/// Where to read on: of a run that was cut down, what is left of it says it best.
std::string cut_down(const Results& results) {
    const std::string words = shrinkage_words(results);
    if (words.empty()) {
        return "";
    }
    if (!results.replay_script.empty()) {
        return plain(words) + "\n\n";
    }
    const char* page = results.shrunk_to ? "shrunk/report.html" : "../report.html";
    return fmt::format(
        "{} [{}]({}).\n\n",
        plain(words),
        results.shrunk_to ? "Report of the shrunk run" : "Report of the original run",
        page);
}

std::string how_to_reproduce(const Results& results) {
    std::string out = "## Reproduce\n\n";
    for (const WayAgain& way : ways_again(results)) {
        out += fmt::format(
            "{}: {}.\n\n", way.what == "this run" ? "This run" : "Shrunk run", way.how_often);
        out += code_block(way.command);
    }
    if (const std::string command = shrink_command(results); !command.empty()) {
        out +=
            "To shrink this run to the few faults and operations that cause the failure, and to "
            "measure how often it fails:\n\n" +
            code_block(command);
    }
    if (const std::string words = reproduction_words(results); !words.empty()) {
        out += plain(words) + "\n\n";
    }
    return out;
}

std::string versions_and_settings(const Results& results) {
    std::string out =
        results.tested ? plain("Tested: " + tested_words(*results.tested)) + "\n\n" : "";
    if (const std::string settings = settings_words(results); !settings.empty()) {
        out += "Settings:\n\n" + code_block(shortened(settings, 4 * markdown_text_max));
    }
    const std::string bug = results.plan.bug.empty()
                                ? ""
                                : fmt::format(", with the injected bug `{}`", results.plan.bug);
    return out + fmt::format("squall {}, seed {}{}.\n\n", results.version, results.plan.seed, bug);
}

std::string quote_section(const char* title, const std::vector<std::string>& lines) {
    return lines.empty() ? "" : fmt::format("## {}\n\n{}", title, code_block(first_lines(lines)));
}

/// Appends the findings: the headline's, the one that the story leads to, broken rules, the rest.
void append_findings(std::string& out,
                     const Results& results,
                     const Story& story,
                     const std::string& told) {
    const std::vector<const checker::Check*> found = findings(results);
    const auto first = std::ranges::find(found, story.check, &checker::Check::name);
    if (first == found.end()) {
        for (const checker::Check* check : found) {
            append(out, finding(*check, is_title(*check, results)));
        }
        append(out, told);
        return;
    }
    const checker::Check* worst = headline_check(results);
    if (worst != nullptr && worst != *first) {
        append(out, finding(*worst, false));
    } else {
        worst = *first;
    }
    append(out, finding(**first, is_title(**first, results)));
    append(out, told);
    std::vector<const checker::Check*> rest;
    for (const checker::Check* check : found) {
        if (check != worst && is_raft_rule(*check) && !is_raft_rule(**first)) {
            append(out, "## Broken rule\n\n" + finding(*check, false));
        } else if (check != *first && check != worst) {
            rest.push_back(check);
        }
    }
    append(out, rest.empty() ? "" : other_findings(rest));
}

std::string how_it_happened(const Story& story, const std::string& picture) {
    if (story.lines.empty()) {
        return "";
    }
    std::string out = "## How it happened\n\n";
    if (story.left_out > 0) {
        out += fmt::format("The {} most relevant events, out of {}.\n\n",
                           story.lines.size(),
                           story.lines.size() + story.left_out);
    }
    for (const Happening& line : story.lines) {
        const std::string text = plain(words_in_list(line));
        out += fmt::format("* {:.3f} s: {}\n",
                           history::to_seconds(line.at),
                           line.weight == Weight::decisive ? "**" + text + "**" : text);
    }
    out += "\n";
    if (!picture.empty()) {
        out += fmt::format("![Messages between the nodes, around the violation]({})\n\n", picture);
    }
    return out;
}

}  // namespace

std::string markdown(const Results& results,
                     std::span<const history::Event> events,
                     const Story& story,
                     const std::string& picture) {
    std::string out = fmt::format("# {}\n\n", plain(headline(results)));
    if (const std::string rest = after_headline(results); !rest.empty()) {
        out += code_block(shortened(rest, 4 * markdown_text_max));
    }
    if (const std::string meaning = verdict_meaning(results.verdict); !meaning.empty()) {
        out += meaning + "\n\n";
    }
    if (const std::string worth = worth_words(results); !worth.empty()) {
        out += worth + "\n\n";
    }
    out += other_reasons(results);
    out += cut_down(results);
    append(out, quote_section("Where to look", clue_lines(results)));
    append_findings(out, results, story, how_it_happened(story, picture));
    if (const std::string undecided = undecided_words(results); !undecided.empty()) {
        append(out, plain(undecided) + "\n\n");
    }
    const NodeNames names(results.plan);
    append(
        out,
        quote_section("Warnings and errors in the logs", quote_lines(results.log_excerpts, names)));
    append(out,
           quote_section("Most frequent error responses",
                         quote_lines(results.error_responses, names)));
    append(out, remarks_of(results));
    append(out, basis_section(results));
    append(out, how_to_reproduce(results) + versions_and_settings(results));
    append(out, what_happened(results));
    append(out, every_fault(events, names));
    append(out, what_was_checked(results));
    return out;
}

std::string issue_text(const Results& results,
                       const Material& material,
                       const std::vector<std::string>& needed) {
    constexpr std::size_t events_max = 12;
    constexpr std::size_t lines_max = 6;
    std::string out = fmt::format("# {}\n\n", plain(headline(results)));
    out += fmt::format(
        "Found by Squall, a fault-injection test harness, {} with {} and the workload {}.\n\n",
        results.command == "sim" ? "in a deterministic simulation" : "on real processes",
        counted(results.plan.nodes, "node"),
        plain(results.plan.workload));
    out += versions_and_settings(results);
    const checker::Check* check = headline_check(results);
    // Positions often show the same defect earlier and on another key. One example is enough.
    Results told = results;
    if (check != nullptr && check->name == "linearizable") {
        std::erase_if(told.checks,
                      [](const checker::Check& other) { return other.name == "claimed-order"; });
    }
    const Story story = tell(told, material, history::pair(material.events).operations, events_max);
    if (check = check != nullptr ? check : first_violation(results, material).check;
        check != nullptr) {
        checker::Check brief = *check;
        brief.details.resize(std::min(brief.details.size(), lines_max));
        brief.evidence.clear();
        out += "## Evidence\n\n" + finding(brief, false);
    }
    out += quote_section("Where to look", clue_lines(results));
    out += how_it_happened(story, "");
    // The short story ends at the violation, and may begin after the fault that caused it.
    append(out, every_fault(material.events, material.names));
    std::vector<std::string> losses = results.remarks;
    std::erase_if(losses, [](const std::string& remark) {
        return !remark.starts_with("the power loss at ") &&
               !remark.starts_with("the disk fault at ");
    });
    out += quote_section("What the disk lost", losses);
    out += quote_section("Warnings and errors in the logs",
                         brief_quote_lines(results.log_excerpts, material.names, lines_max));
    out += quote_section("Most frequent error responses",
                         brief_quote_lines(results.error_responses, material.names, lines_max));
    out +=
        fmt::format("## Reproduce\n\nInstall Squall{}{}, unpack the attached archive, and run:\n\n",
                    needed.empty() ? "" : " and ",
                    plain(fmt::format("{}", fmt::join(needed, ", "))));
    return out + code_block("squall-bundle/replay") +
           fmt::format(
               "Failure rate: {}. The archive also has `report.html` and the nodes' logs.\n",
               ways_again(results).back().how_often);
}

}  // namespace squall::harness::report
