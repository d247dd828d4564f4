#include "harness/cli/search_tally.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/run/plan/crash_points.hpp"
#include "harness/run/plan/quota.hpp"

namespace squall::harness::cli {
namespace {

/// Whether the machine stalled, and only checks with time bounds are undecided.
bool is_stalled(const Results& results) {
    const Duration patience =
        std::min(results.plan.timing.election_max, results.plan.operation_timeout);
    return 2 * results.lag.loop_lag_max > patience &&
           std::ranges::all_of(results.checks, [](const checker::Check& check) {
               return check.verdict == checker::Verdict::valid || check.name == "coverage" ||
                      check.name == "progress" || check.name == "convergence" ||
                      check.detector == "availability" || check.detector == "audit" ||
                      check.detector == "locks";
           });
}

}  // namespace

bool is_set_aside(const Results& results) {
    return results.verdict == RunVerdict::void_run ||
           (results.verdict == RunVerdict::unknown && !lacks_only_coverage(results) &&
            is_stalled(results));
}

bool repeat_counts(RunVerdict first, RunVerdict repeat) {
    return repeat == RunVerdict::invalid ||
           (repeat == RunVerdict::valid && first == RunVerdict::unknown);
}

SearchTally::Kind SearchTally::count(const Results& results) {
    elapsed += results.elapsed;
    if (results.verdict == RunVerdict::void_run) {
        if (voids++ == 0 && !results.reasons.empty()) {
            void_reason = results.reasons.front().substr(0, results.reasons.front().find('\n'));
        }
        // The fault may be the cause, and too few plans have it to exceed the share of void runs.
        if (results.events == 0 &&
            std::ranges::any_of(results.plan.faults, interrupts_first_start)) {
            start_failed = true;
            return Kind::undecided;
        }
        return Kind::void_run;
    }
    const bool unknown = results.verdict == RunVerdict::unknown;
    if (is_set_aside(results)) {
        ++stalled;
        return Kind::stalled;
    }
    const std::uint64_t hollow = total.uncovered + total.untraced;
    total.add(results);
    invalid += results.verdict == RunVerdict::invalid ? 1U : 0U;
    for (const nemesis::PlannedFault& fault : results.plan.faults) {
        planned.insert(fault.name);
    }
    // A correct system may refuse all of a few listed operations, but not its final reads.
    const bool serves = results.plan.operations
                            ? results.operations.ok + results.final_reads.ok > 0
                            : results.basis && results.basis->serving.with_writes > 0;
    served += serves ? 1U : 0U;
    ok_wanted = results.plan.operations ? 0 : std::min(ok_wanted, answers_wanted(results.plan));
    if (unknown && total.uncovered + total.untraced == hollow) {
        return Kind::undecided;
    }
    return unknown ? Kind::uncovered : Kind::valid;
}

bool SearchTally::hopeless() const {
    return voids >= 3 && 2 * voids > runs();
}

std::string SearchTally::gap() const {
    if (runs() == 0) {
        return "no run was completed";
    }
    // One run in ten may be set aside, and one of at least five.
    if (10 * (stalled + voids) > runs() + 5) {
        return voids >= stalled ? "too many runs were void"
                                : "too many runs stalled; use an idle machine or fewer --jobs";
    }
    if (start_failed) {
        return "the cluster did not start in a plan that interrupts a first start";
    }
    if (total.unknown > total.hollow()) {
        return fmt::format("{} of {} runs were undecided", total.unknown - total.hollow(), runs());
    }
    if (2 * served < total.runs) {
        return fmt::format(
            "coverage: the cluster served in only {} of {} runs", served, total.runs);
    }
    if (total.ok_operations < ok_wanted) {
        return fmt::format(
            "coverage: only {} operations succeeded of {} wanted", total.ok_operations, ok_wanted);
    }
    for (const std::string& name : required) {
        if (!total.effective.contains(name)) {
            return fmt::format("coverage: no {} took effect in any run", name);
        }
    }
    if (runs() < runs_wanted) {
        return fmt::format("only {} of {} runs were completed", runs(), runs_wanted);
    }
    // Most plans have a background latency of the class packet, which always takes effect.
    const auto has_others = [](const std::set<std::string>& some) {
        return some.size() > some.count("packet");
    };
    const bool hit = has_others(planned) ? has_others(total.effective)
                                         : planned.empty() || !total.effective.empty();
    return hit ? "" : "coverage: no fault other than latency took effect in any run";
}

RunVerdict SearchTally::verdict() const {
    return gap().empty()        ? RunVerdict::valid
           : 2 * voids > runs() ? RunVerdict::void_run
                                : RunVerdict::unknown;
}

std::string SearchTally::explanation() const {
    std::string text = gap().empty() ? "" : "\n  " + gap();
    text +=
        fmt::format("\n  runs: {} valid, {} without coverage, {} stalled by the machine, {} void",
                    total.runs - total.unknown - invalid,
                    total.hollow(),
                    stalled,
                    voids);
    if (voids > 0) {
        text += "\n  first void run: " + void_reason;
    }
    if (!total.effective.empty()) {
        text += fmt::format("\n  faults that took effect: {}", fmt::join(total.effective, ", "));
    }
    return text + total.rule_lines();
}

}  // namespace squall::harness::cli
