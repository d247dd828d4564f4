#include "harness/jobs/compare/comparison_words.hpp"

#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/compare/coverage_words.hpp"
#include "harness/jobs/compare/sequential_test.hpp"
#include "harness/support/tier.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::compare {

std::string rate_words(const std::optional<double>& rate) {
    if (!rate) {
        return "none";
    }
    return *rate >= 0.1 ? fmt::format("{:.0f} %", *rate * 100)
                        : fmt::format("1 in {:.0f}", 1 / *rate);
}

std::vector<std::string> sight_lines(const Comparison& comparison) {
    std::vector<std::string> lines;
    // A comparison stops at a proven failure, so its power says nothing about the patch.
    if (comparison.decision.verdict == Verdict::introduces_failures) {
        return lines;
    }
    for (const Tier tier : {Tier::simulation, Tier::processes}) {
        const Sight sight = comparison.decider.sight(tier);
        if (sight.reached > 0) {
            const auto convicted = [](const char* kind, const std::optional<double>& rate) {
                return rate ? fmt::format("{} bugs that affect at least {} of the runs",
                                          kind,
                                          rate_words(rate))
                            : fmt::format("too few pairs for {} bugs", kind);
            };
            lines.push_back(fmt::format(
                "{}: {}{}{}; detectable with {:.0f} % probability: {}; {}",
                word_of(tier),
                report::counted(sight.reached,
                                tier == Tier::simulation ? "independent pair" : "pair"),
                comparison.coverage.measures_reach() ? " that reached the change" : "",
                comparison.decider.total(tier).patch_only > 0 ? " and the runs of the patch alone"
                                                              : "",
                comparison.decider.options().power * 100,
                convicted("safety", sight.safety),
                convicted("liveness", sight.service)));
        }
    }
    return lines;
}

std::vector<std::string> limits_of(const Comparison& comparison) {
    std::vector<std::string> lines = coverage_limits(comparison.coverage);
    if (!comparison.coverage.map() && !comparison.decider.tallies().empty() &&
        comparison.decision.verdict != Verdict::introduces_failures) {
        lines.emplace_back("Coverage was not measured, so the changed code may never have run.");
    }
    const Tally simulated = comparison.decider.total(Tier::simulation);
    std::vector<std::string> quiet;
    for (const auto& [where, tally] : comparison.decider.tallies()) {
        if (where.first == Tier::simulation && tally.pairs > 0 && tally.identical == tally.pairs) {
            quiet.push_back(
                fmt::format("{} ({})", where.second, report::counted(tally.pairs, "pair")));
        }
    }
    if (simulated.pairs > 0 && simulated.identical == simulated.pairs) {
        lines.push_back(fmt::format("In none of {} simulated pairs did the patch change anything.",
                                    simulated.pairs));
    } else if (!quiet.empty()) {
        lines.push_back(
            fmt::format("The patch changed what happens in {} of {} simulated pairs, but had no "
                        "effect with these plans: {}.",
                        simulated.pairs - simulated.identical,
                        simulated.pairs,
                        fmt::join(quiet, ", ")));
    }
    const std::optional<double> safety = comparison.decider.sight(Tier::simulation).safety;
    if (comparison.decision.verdict != Verdict::introduces_failures && safety &&
        comparison.coverage.gaps().empty()) {
        lines.push_back(
            fmt::format("A bug that shows in fewer than {} simulated runs{} may have been missed.",
                        rate_words(safety),
                        comparison.coverage.measures_reach() ? " that reach the change" : ""));
    }
    return lines;
}

std::vector<std::string> changed_behaviour(const Comparison& comparison) {
    std::vector<std::string> lines;
    for (const auto& [behaviour, runs] : comparison.decider.deviations()) {
        if (runs.base == 0 || runs.patch == 0) {
            lines.push_back(fmt::format("only {} the patch, {} ({})",
                                        runs.base == 0 ? "with" : "without",
                                        behaviour,
                                        report::counted(runs.base + runs.patch, "run")));
        }
    }
    return lines;
}

std::string number_words(double value) {
    const double size = std::abs(value);
    return fmt::format(fmt::runtime(size >= 100 ? "{:.0f}"
                                    : size >= 1 ? "{:.2f}"
                                                : "{:.3f}"),
                       value);
}

std::string change_words(const MetricDifference& each, double alpha) {
    const PairedDifference& difference = each.difference;
    const std::optional<double> half = difference.half_width(alpha);
    const double base = std::abs(difference.base_mean());
    if (!half) {
        return "";
    }
    if (base == 0) {
        return fmt::format("{:+.3g} (between {:+.3g} and {:+.3g})",
                           difference.mean(),
                           difference.mean() - *half,
                           difference.mean() + *half);
    }
    const auto percent = [base](double value) { return 100 * value / base; };
    return fmt::format("{:+.1f} % (between {:+.1f} % and {:+.1f} %)",
                       percent(difference.mean()),
                       percent(difference.mean() - *half),
                       percent(difference.mean() + *half));
}

bool clear(const MetricDifference& each, double alpha) {
    const std::optional<double> half = each.difference.half_width(alpha);
    return half && std::abs(each.difference.mean()) > *half;
}

std::vector<std::string> details_of(const KeptFailure& failure, std::size_t most) {
    return report::evidence_lines(
        {.name = failure.check, .reason = failure.reason, .details = failure.details},
        most,
        "compare.json");
}

std::string shrinking_words(const KeptFailure& failure) {
    if (failure.shrunk.empty()) {
        return failure.not_shrunk.empty() ? "" : "not shrunk: " + failure.not_shrunk;
    }
    std::string text = "shrunk to " + failure.shrunk;
    if (failure.tier == Tier::simulation || !failure.reproduced) {
        return failure.base_on_shrunk.empty()
                   ? text
                   : fmt::format(
                         "{}; on the shrunk run, the base {}", text, failure.base_on_shrunk);
    }
    if (failure.reproduced->base_runs == 0) {
        return text + "; every run of the base on the shrunk plan was inconclusive";
    }
    // One-sided limits, so that few runs do not look like certainty.
    constexpr double level = 0.95;
    const Reproduced& measured = *failure.reproduced;
    return fmt::format(
        "{}; {} of {} repeated runs of the patch fail (with {:.0f} % confidence at least {:.0f} "
        "%), and {} of {} of the base (at most {:.0f} %)",
        text,
        measured.failed,
        measured.runs,
        100 * level,
        100 * (1 - largest_rate(measured.runs - measured.failed, measured.runs, level)),
        measured.base_failed,
        measured.base_runs,
        100 * largest_rate(measured.base_failed, measured.base_runs, level));
}

std::string side_words(const Side& side) {
    return side.commit.empty() ? side.name
                               : fmt::format("{} ({})", side.name, side.commit.substr(0, 10));
}

}  // namespace squall::harness::compare
