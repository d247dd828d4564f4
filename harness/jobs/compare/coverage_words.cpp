#include "harness/jobs/compare/coverage_words.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "harness/verdict/report/escape.hpp"

namespace squall::harness::compare {
namespace {

/// A comment on a pull request may have 65,536 characters.
constexpr std::size_t annotated_bytes_max = 20'000;
constexpr std::size_t source_bytes_max = 120;
constexpr std::size_t branch_rows_max = 8;
constexpr std::size_t context_lines = 2;

std::string patch_row(std::string_view simulated, std::string_view real, std::string_view rest) {
    return fmt::format("{:>17} {:>13} {}\n", simulated, real, rest);
}

std::string annotated_line(const DiffLine& source, const LineCoverage* row) {
    const std::string text = fmt::format("{:>5} {} {}",
                                         source.mark == '-' ? "" : std::to_string(source.number),
                                         source.mark,
                                         report::shortened(source.text, source_bytes_max));
    if (row == nullptr) {
        return patch_row("", "", text);
    }
    std::string out =
        patch_row(std::to_string(row->executions[0]), std::to_string(row->executions[1]), text);
    if (row->state != LineState::ran) {
        const bool partly = row->executions != TierCounts{};
        out += patch_row(
            "", "", fmt::format("      ! {}{}", partly ? "in part: " : "", to_string(row->state)));
    }
    for (std::size_t i = 0; i < std::min(row->branches.size(), branch_rows_max); ++i) {
        const BranchCoverage& branch = row->branches[i];
        out += patch_row(fmt::format("{}/{}", branch.jumped[0], branch.fell_through[0]),
                         fmt::format("{}/{}", branch.jumped[1], branch.fell_through[1]),
                         fmt::format("        (branch at column {}{})",
                                     branch.column,
                                     branch.one_way() ? ", one way only" : ""));
    }
    return out;
}

/// Appends the changed lines of one file with their context, until the text is full.
void annotate_file(const PatchedFile& file,
                   std::map<std::uint32_t, const LineCoverage*> rows,
                   std::string& out) {
    out += patch_row("simulator", "processes", report::shortened(file.path, source_bytes_max));
    const std::vector<DiffLine>& all = file.lines;
    std::size_t shown_end = 0;
    for (std::size_t i = 0; i < all.size() && out.size() < annotated_bytes_max; ++i) {
        bool near = false;
        for (std::size_t k = i - std::min(i, context_lines);
             k < std::min(all.size(), i + context_lines + 1);
             ++k) {
            near |= all[k].mark != ' ';
        }
        if (!near) {
            continue;
        }
        out += shown_end != 0 && shown_end != i ? patch_row("", "", "  ...") : "";
        shown_end = i + 1;
        // Removed lines come first, and show the counts only if no line replaces them.
        const auto row = rows.find(all[i].number);
        const bool replaced = std::any_of(
            all.begin() + static_cast<std::ptrdiff_t>(i), all.end(), [&](const DiffLine& later) {
                return later.mark == '+' && later.number == all[i].number;
            });
        const bool counted = row != rows.end() && all[i].mark != ' ' &&
                             (all[i].mark == '+' || row->second->removal || !replaced);
        out += annotated_line(all[i], counted ? row->second : nullptr);
        if (counted) {
            rows.erase(row);
        }
    }
}

}  // namespace

std::string coverage_summary(const Comparison& comparison) {
    const Coverage& coverage = comparison.coverage;
    if (!coverage.measures_reach()) {
        return coverage.map() && coverage.gaps().empty() ? "the patch changes no code" : "";
    }
    const std::vector<LineCoverage> rows = coverage.lines();
    const Tally simulated = comparison.decider.total(Tier::simulation);
    const Tally real = comparison.decider.total(Tier::processes);
    return fmt::format(
        "{} of {} changed lines ran completely; {} of {} simulated{} pairs reached the change",
        std::ranges::count(rows, LineState::ran, &LineCoverage::state),
        rows.size(),
        simulated.reached,
        simulated.pairs,
        real.pairs == 0 ? "" : fmt::format(" and {} of {} real", real.reached, real.pairs));
}

std::vector<std::string> coverage_limits(const Coverage& coverage) {
    if (!coverage.measures_reach()) {
        return {};
    }
    std::vector<ChangedLine> one_way;
    std::map<std::uint64_t, std::vector<ChangedLine>> by_runs;
    for (const LineCoverage& row : coverage.lines()) {
        if (std::ranges::any_of(row.branches, &BranchCoverage::one_way)) {
            one_way.push_back(row.where);
        }
        if (row.state == LineState::ran) {
            by_runs[row.runs[0] + row.runs[1]].push_back(row.where);
        }
    }
    std::vector<std::string> limits;
    if (!one_way.empty()) {
        limits.push_back(
            fmt::format("A changed branch went only one way: {}.", coverage.name_lines(one_way)));
    }
    if (by_runs.size() > 1) {
        limits.push_back(fmt::format("The rarest change ran in {} pairs: {}.",
                                     by_runs.begin()->first,
                                     coverage.name_lines(by_runs.begin()->second)));
    }
    if (const std::vector<std::string>& rest = coverage.map()->patch.unmeasured; !rest.empty()) {
        limits.push_back(
            fmt::format("Coverage does not apply to {}{}.",
                        rest.front(),
                        rest.size() > 1 ? fmt::format(" and {} more", rest.size() - 1) : ""));
    }
    return limits;
}

std::string annotated_patch(const Coverage& coverage) {
    if (!coverage.measures_reach()) {
        return "";
    }
    const std::vector<LineCoverage> rows = coverage.lines();
    std::map<std::size_t, std::map<std::uint32_t, const LineCoverage*>> by_file;
    for (const LineCoverage& row : rows) {
        by_file[row.where.file][row.where.line] = &row;
    }
    std::string out;
    for (const auto& [file, of_file] : by_file) {
        annotate_file(coverage.map()->patch.files[file], of_file, out);
        if (out.size() >= annotated_bytes_max) {
            return out + "... shortened; compare.json has all lines";
        }
    }
    out.pop_back();
    return out;
}

}  // namespace squall::harness::compare
