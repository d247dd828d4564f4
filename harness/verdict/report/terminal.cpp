#include "harness/verdict/report/terminal.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/verdict/report/basis_rows.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/own_words.hpp"
#include "harness/verdict/report/reproduction.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::report {
namespace {

constexpr std::size_t detail_lines_max = 20;
constexpr std::size_t evidence_lines_max = 5;
constexpr std::size_t quoted_lines_max = 2;
constexpr std::size_t terminal_line_bytes_max = 300;

void add_row(std::string_view label, const std::string& text, std::string& out) {
    fmt::format_to(std::back_inserter(out), "  {:<10}  {}\n", label, text);
}

void add_rows(std::string_view label, const std::vector<std::string>& lines, std::string& out) {
    for (const std::string& line : lines) {
        add_row(&line == lines.data() ? label : "", shortened(line, terminal_line_bytes_max), out);
    }
}

std::string detail_lines(const checker::Check& check, std::size_t most) {
    std::string out;
    for (const std::string& line : evidence_lines(check, most, "the report")) {
        out += fmt::format("      {}\n", line);
    }
    return out;
}

/// Returns the evidence of the first finding, and a line for each of the next ones.
std::string finding_lines(const Results& results) {
    constexpr std::size_t further_max = 2;
    const std::string said = results.reasons.empty() ? "" : results.reasons.front();
    std::string first;
    std::string further;
    std::size_t shown = 0;
    std::vector<std::string> unnamed;
    for (const checker::Check* check : findings(results)) {
        // The details of coverage are the faults, which have rows of their own.
        const bool listed = check->detector == "coverage";
        if (check->name + ": " + check->reason == said) {
            first = listed ? "" : detail_lines(*check, evidence_lines_max);
        } else if (++shown <= further_max) {
            further += fmt::format(
                "  {} {}: {}\n", checker::to_string(check->verdict), check->name, check->reason);
        } else {
            unnamed.push_back(check->name);
        }
    }
    if (!unnamed.empty()) {
        add_row("also", fmt::format("{}", fmt::join(unnamed, ", ")), further);
    }
    return first + further;
}

/// A violation stands by itself, so its basis takes one line. A pass needs all of it.
void add_basis_rows(const Results& results, std::string& out) {
    std::string operations = counts_line(results.operations);
    if (const std::string finals = counts_line(results.final_reads); finals != "none") {
        operations += "; final reads " + finals;
    }
    std::string exposure;
    for (const BasisRow& basis : basis_rows(results)) {
        if (basis.label == "timeouts") {
            operations += "; " + basis.text;
        } else if (basis.label == "exposure") {
            exposure = basis.text.substr(0, basis.text.find(':'));
        } else if (results.verdict != RunVerdict::invalid) {
            add_row(basis.label, basis.text, out);
        }
    }
    add_row("operations", operations, out);
    constexpr std::size_t classes_with_effects_max = 2;
    std::vector<std::string> counts;
    for (const auto& [name, summary] : results.faults) {
        if (results.faults.size() <= classes_with_effects_max) {
            add_row(name, fault_line(summary), out);
        } else if (summary.injected > 0) {
            counts.push_back(fmt::format("{} {}", name, summary.injected));
        }
    }
    if (!counts.empty()) {
        add_row(
            "faults",
            fmt::format("{}{}{}", fmt::join(counts, ", "), exposure.empty() ? "" : "; ", exposure),
            out);
    }
}

}  // namespace

std::string check_lines(const std::vector<checker::Check>& checks) {
    std::string out;
    for (const checker::Check& check : checks) {
        if (check.verdict != checker::Verdict::valid) {
            out += fmt::format("  {} {}: {}\n{}",
                               checker::to_string(check.verdict),
                               check.name,
                               check.reason,
                               detail_lines(check, detail_lines_max));
        }
    }
    return out;
}

std::string terminal_summary(const Results& results,
                             const std::string& directory,
                             bool shrinks_next) {
    std::string out = "\n";
    if (results.cause) {
        out += results.cause->sentence + "\n";
    }
    out += verdict_sentence(results) + "\n" + finding_lines(results);
    for (const std::string& line : clue_lines(results)) {
        fmt::format_to(std::back_inserter(out), "  {}\n", line);
    }
    if (const std::string undecided = undecided_words(results); !undecided.empty()) {
        fmt::format_to(std::back_inserter(out), "  {}\n", undecided);
    }
    if (results.verdict != RunVerdict::valid) {
        const NodeNames names(results.plan);
        add_rows("logged", brief_quote_lines(results.log_excerpts, names, quoted_lines_max), out);
        add_rows(
            "errors", brief_quote_lines(results.error_responses, names, quoted_lines_max), out);
    }
    add_basis_rows(results, out);
    if (results.tested) {
        add_row("tested", tested_words(*results.tested), out);
    }
    for (const std::string& remark : run_notes(results)) {
        add_row("note", remark, out);
    }
    add_row("reproduce", reproduce_command(results), out);
    if (directory.empty()) {
        return out;
    }
    add_row("report", directory + "/report.html", out);
    if (const std::string next = next_command(results); !next.empty() && !shrinks_next) {
        add_row("next", next, out);
    }
    return out;
}

}  // namespace squall::harness::report
