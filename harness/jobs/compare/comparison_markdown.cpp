// The comparison as a comment on a pull request.
#include <algorithm>
#include <cctype>
#include <span>

#include <fmt/format.h>

#include "harness/jobs/compare/comparison_words.hpp"
#include "harness/jobs/compare/coverage_words.hpp"
#include "harness/support/tier.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/markdown_text.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::compare {
namespace {

constexpr std::size_t listed_max = 30;
constexpr std::size_t details_max = 40;

/// One line that cannot leave its cell or its list.
std::string cell(std::string_view text) {
    std::string out;
    for (const char c : history::visible(report::shortened(text, 1000))) {
        if (c == '|' || c == '<' || c == '`' || c == '*' || c == '_' || c == '[') {
            out += '\\';
        }
        out += c == '\n' || c == '\r' ? ' ' : c;
    }
    return out;
}

/// Within backticks nothing can be escaped.
std::string code(std::string_view text) {
    std::string out = history::visible(report::shortened(text, 1000));
    std::ranges::replace(out, '`', '\'');
    std::ranges::replace(out, '\n', ' ');
    return fmt::format("`{}`", out);
}

void table_of_pairs(const Comparison& comparison, std::string& out) {
    out +=
        "\n| where | plans | pairs | identical | only the patch failed: safety, liveness | only "
        "the base failed: safety, liveness | both failed | undecided "
        "|\n|---|---|---|---|---|---|---|---|\n";
    for (const auto& [where, tally] : comparison.decider.tallies()) {
        out += fmt::format("| {} | {} | {} | {} | {}, {} | {}, {} | {} | {} |\n",
                           word_of(where.first),
                           cell(where.second),
                           tally.patch_only == 0
                               ? std::to_string(tally.pairs)
                               : fmt::format("{}, and {} of the patch alone",
                                             tally.pairs,
                                             report::counted(tally.patch_only, "clean run")),
                           tally.identical,
                           tally.safety.against,
                           tally.service.against,
                           tally.safety.opposite,
                           tally.service.opposite,
                           tally.both,
                           tally.undecided);
    }
}

void table_of_metrics(const Comparison& comparison, bool significant, std::string& out) {
    std::string rows;
    for (const MetricDifference& each : comparison.metrics) {
        const std::string change = change_words(each, comparison.alpha_of_interval);
        if (!change.empty() && clear(each, comparison.alpha_of_interval) == significant) {
            rows += fmt::format("| {} | {}, {} | {} | {} | {}{} |\n",
                                word_of(each.tier),
                                each.metric.name,
                                each.metric.unit,
                                number_words(each.difference.base_mean()),
                                number_words(each.difference.patch_mean()),
                                change,
                                significant ? "" : ", not significant");
        }
    }
    if (!rows.empty()) {
        out += fmt::format(
                   "\n### {}\n\nBoth sides ran the same plans. The "
                   "intervals have {:.0f} % confidence, no matter when the comparison stops. They "
                   "do not affect the verdict.\n\n| where | metric | base | patch | change "
                   "|\n|---|---|---|---|---|\n",
                   significant ? "Significant changes in cost and performance" : "Other metrics",
                   100 * (1 - comparison.alpha_of_interval)) +
               rows;
    }
}

void list(const char* title, const std::vector<std::string>& lines, std::string& out) {
    if (lines.empty()) {
        return;
    }
    out += fmt::format("\n{}\n\n", title);
    for (std::size_t i = 0; i < std::min(lines.size(), listed_max); ++i) {
        out += fmt::format("* {}\n", cell(lines[i]));
    }
    if (lines.size() > listed_max) {
        out += fmt::format("* ... and {} more\n", lines.size() - listed_max);
    }
}

std::string block(std::span<const std::string> lines) {
    std::string text;
    for (const std::string& line : lines) {
        text += (text.empty() ? "" : "\n") + report::shortened(line, 1000);
    }
    return report::code_block(text);
}

const char* place_of(const KeptFailure& failure) {
    return failure.tier == Tier::simulation ? "in the simulator" : "on real processes";
}

/// What a reviewer checks it with, who has nothing but this page and a checkout.
std::string reproduction(const KeptFailure& failure) {
    if (failure.again.empty()) {
        return fmt::format(
            "\n### Reproduce\n\nWith the files of this comparison, on both sides:\n\n{}",
            report::code_block(failure.replay));
    }
    return fmt::format(
        "\n### Reproduce\n\nIn a checkout of this project, this command runs both sides: the patch "
        "fails, and the base does not.\n\n{}",
        report::code_block(failure.again));
}

/// The failure that the verdict rests on, from its cause to the command that shows it again.
void tell_failure(const KeptFailure& failure, std::string& out) {
    const std::vector<std::string> details = details_of(failure, details_max);
    if (!failure.story.empty()) {
        out += "\n### How it happened\n\n";
        for (const std::string& sentence : failure.story) {
            out += fmt::format("* {}\n", cell(sentence));
        }
    }
    out += fmt::format("\n### Counterexample\n\n{}\n\n", cell(failure.reason));
    if (!details.empty()) {
        out += block(details);
    }
    if (std::string words = shrinking_words(failure); !words.empty()) {
        words[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(words[0])));
        out += fmt::format("{}.\n", cell(words));
    }
    out += reproduction(failure);
}

std::string other_failure(const KeptFailure& failure) {
    std::string out = fmt::format("**{} fails {}** {}, plans {}, seed {}: {}\n\n",
                                  failure.patch ? "The patch" : "The base",
                                  cell(failure.check),
                                  place_of(failure),
                                  cell(failure.profile),
                                  failure.seed,
                                  cell(failure.reason));
    if (const std::vector<std::string> details = details_of(failure, details_max);
        !details.empty()) {
        out += block(details);
    }
    if (const std::string words = shrinking_words(failure); !words.empty()) {
        out += fmt::format("It was {}.\n\n", cell(words));
    }
    return out +
           fmt::format("Kept in {}; replay: {}\n\n", code(failure.directory), code(failure.replay));
}

/// The patch's, which proves most; null: it has none, or none that matters.
const KeptFailure* decisive(const Comparison& comparison) {
    const KeptFailure* best = nullptr;
    if (comparison.decision.verdict != Verdict::introduces_failures) {
        return best;
    }
    for (const KeptFailure& failure : comparison.failures) {
        const bool proves = comparison.decider.convicted_by(failure.check);
        if (failure.patch &&
            (best == nullptr || (proves && !comparison.decider.convicted_by(best->check)))) {
            best = &failure;
        }
    }
    return best;
}

std::string coverage_section(const Comparison& comparison) {
    const std::string summary = coverage_summary(comparison);
    if (summary.empty()) {
        return "";
    }
    const std::string patch = annotated_patch(comparison.coverage);
    return fmt::format("\n### Coverage of the patch\n\nIn total, {}.{}",
                       cell(summary),
                       patch.empty() ? "\n"
                                     : " The columns count executions; a branch has one count for "
                                       "each direction.\n\n" +
                                           report::code_block(patch));
}

/// For whoever wonders how sure this is, and where the time went.
std::string how_it_was_compared(const Comparison& comparison) {
    std::string out;
    table_of_pairs(comparison, out);
    list("What this comparison could detect:", sight_lines(comparison), out);
    out += fmt::format(
        "\nFor a patch that is no worse than the base, the sequential test reports a false "
        "positive with a probability of at most {}, no matter when the comparison stops. A single "
        "reproducible safety failure that the base does not have is conclusive without "
        "statistics.\n",
        comparison.decider.options().alpha);
    table_of_metrics(comparison, false, out);
    list("How plans were chosen:", comparison.targets, out);
    std::vector<std::string> changed;
    for (const ChangedFile& file : comparison.changes) {
        changed.push_back(fmt::format("{} ({} lines)", file.path, file.lines));
    }
    list("Changed files:", changed, out);
    return out;
}

}  // namespace

std::string to_markdown(const Comparison& comparison) {
    const char* mark = comparison.decision.verdict == Verdict::introduces_failures ? "❌"
                       : comparison.decision.verdict == Verdict::could_not_tell    ? "❔"
                       : comparison.decision.verdict == Verdict::not_built         ? "🚫"
                                                                                   : "✅";
    std::string out =
        fmt::format("## {} Squall: {}\n", mark, to_string(comparison.decision.verdict));
    const KeptFailure* main = decisive(comparison);
    if (main != nullptr && !main->cause.empty()) {
        out += fmt::format("\n**{}**\n", cell(main->cause));
    }
    out += fmt::format("\nBase {}, patch {}.\n",
                       code(side_words(comparison.base)),
                       code(side_words(comparison.patch)));
    const bool built = comparison.decision.verdict != Verdict::not_built;
    if (built) {
        list("Why:", comparison.decision.reasons, out);
    } else {
        out += "\nOne side does not build:\n\n" + report::code_block(comparison.compiler_output);
    }
    list(
        "**Also undecided:**", comparison.decider.further_groups(comparison.decision.verdict), out);
    list("**Changed elsewhere and not part of this comparison:**", comparison.not_taken, out);
    list("**Notes:**", comparison.remarks, out);
    if (!built) {
        return out;
    }
    table_of_metrics(comparison, true, out);
    if (main != nullptr) {
        tell_failure(*main, out);
    }
    list("### Changed behaviour\n\nThese policies differ. They do not affect the verdict.",
         changed_behaviour(comparison),
         out);
    out += coverage_section(comparison);
    for (const std::string& line : limits_of(comparison)) {
        out += fmt::format("\n{}\n", cell(line));
    }
    std::string others;
    for (const KeptFailure& failure : comparison.failures) {
        others += &failure == main ? "" : other_failure(failure);
    }
    out += "\n";
    if (!others.empty()) {
        out += report::folded(main == nullptr ? "Failures" : "Other failures", others);
    }
    out += report::folded("How it was compared", how_it_was_compared(comparison));
    out += fmt::format(
        "\n{:.0f} s to build, {:.0f} s of {:.0f} s to compare{}. Squall {}. "
        "Reproduce: {}\n",
        comparison.build_seconds,
        comparison.compare_seconds,
        comparison.budget_seconds,
        comparison.interrupted ? ", interrupted" : "",
        cell(comparison.version),
        code(comparison.command));
    return out;
}

}  // namespace squall::harness::compare
