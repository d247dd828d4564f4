// The terminal's summary of a comparison.

#include <fmt/format.h>

#include "harness/jobs/compare/comparison_words.hpp"
#include "harness/jobs/compare/coverage_words.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::compare {
namespace {

void line(std::string& out, const char* label, const std::string& text) {
    out += fmt::format("  {:<11} {}\n", label, text);
}

void tallies(const Comparison& comparison, std::string& out) {
    for (const auto& [where, tally] : comparison.decider.tallies()) {
        std::string text = report::counted(tally.pairs, "pair");
        if (tally.patch_only > 0) {
            text += fmt::format(" and {} of the patch alone",
                                report::counted(tally.patch_only, "clean run"));
        }
        if (tally.identical > 0) {
            text += fmt::format(", {} identical byte for byte", tally.identical);
        }
        const auto alone = [&](const char* kind, const Discordant& pairs) {
            if (pairs.against + pairs.opposite > 0) {
                text += fmt::format(", {}: only the patch failed {}, only the base {}",
                                    kind,
                                    pairs.against,
                                    pairs.opposite);
            }
        };
        alone("safety", tally.safety);
        alone("liveness", tally.service);
        if (tally.both > 0) {
            text += fmt::format(", both failed {}", tally.both);
        }
        if (tally.undecided > 0) {
            text += fmt::format(", undecided {}", tally.undecided);
        }
        line(out, word_of(where.first), fmt::format("{:<13} {}", where.second + ":", text));
    }
}

}  // namespace

std::string to_text(const Comparison& comparison, const std::string& directory) {
    std::string out = fmt::format("{}\n", report::upper(to_string(comparison.decision.verdict)));
    for (const std::string& reason : comparison.decision.reasons) {
        out += fmt::format("  {}\n", reason);
    }
    for (const std::string& group :
         comparison.decider.further_groups(comparison.decision.verdict)) {
        line(out, "also", group);
    }
    for (const MetricDifference& each : comparison.metrics) {
        if (clear(each, comparison.alpha_of_interval)) {
            line(out,
                 "difference",
                 fmt::format("{}, {}: {} -> {} {}, {}",
                             word_of(each.tier),
                             each.metric.name,
                             number_words(each.difference.base_mean()),
                             number_words(each.difference.patch_mean()),
                             each.metric.unit,
                             change_words(each, comparison.alpha_of_interval)));
        }
    }
    line(out, "base", side_words(comparison.base));
    line(out, "patch", side_words(comparison.patch));
    for (const std::string& remark : comparison.remarks) {
        line(out, "note", remark);
    }
    for (const std::string& change : changed_behaviour(comparison)) {
        line(out, "behaviour", "changed, not a failure: " + change);
    }
    tallies(comparison, out);
    for (const std::string& target : comparison.targets) {
        line(out, "plans", target);
    }
    if (const std::string summary = coverage_summary(comparison); !summary.empty()) {
        line(out, "coverage", summary);
    }
    for (const std::string& limit : limits_of(comparison)) {
        line(out, "limit", limit);
    }
    for (const std::string& sight : sight_lines(comparison)) {
        line(out, "power", sight);
    }
    constexpr std::size_t details_max = 8;
    for (const KeptFailure& failure : comparison.failures) {
        line(out,
             "failure",
             fmt::format(
                 "{}, {}: {}", failure.patch ? "patch" : "base", failure.check, failure.reason));
        if (!failure.patch) {
            line(out, "", "this is a failure of the base, which the patch did not cause");
        }
        if (!failure.cause.empty()) {
            line(out, "cause", failure.cause);
        }
        for (const std::string& detail : details_of(failure, details_max)) {
            out += fmt::format("                {}\n", detail);
        }
        if (const std::string words = shrinking_words(failure); !words.empty()) {
            line(out, "", words);
        }
        line(out, "", fmt::format("kept in {}/{}", directory, failure.directory));
        line(out, "", fmt::format("replay: {}", failure.replay));
    }
    line(out,
         "time",
         fmt::format("{:.0f} s to build, {:.0f} s of {:.0f} s to compare{}",
                     comparison.build_seconds,
                     comparison.compare_seconds,
                     comparison.budget_seconds,
                     comparison.interrupted ? "; interrupted" : ""));
    line(out, "reproduce", comparison.command);
    line(out, "kept in", directory + "/compare.md");
    return out;
}

}  // namespace squall::harness::compare
