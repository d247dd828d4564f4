#include "harness/verdict/judge/run_tally.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/catalogue.hpp"
#include "harness/run/plan/crash_points.hpp"
#include "harness/run/plan/quota.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/judge/trial_verdict.hpp"
#include "history/assert.hpp"

namespace squall::harness {

namespace {

using Standard = CampaignPolicy::Standard;

/// Such a check is unknown only if the run traced no event that it could judge.
bool is_trace_invariant(const checker::Check& check) {
    return check.detector == "trace" && checker::find_check(check.name) != nullptr;
}

void merge_rules(std::vector<checker::RuleStatus>& rules,
                 const std::vector<checker::RuleStatus>& more,
                 bool busiest) {
    // A run that recognized no message, or sent few, says little about what the other runs lacked.
    const auto checked = std::ranges::count(rules, "", &checker::RuleStatus::missing);
    const bool knows_more = std::ranges::count(more, "", &checker::RuleStatus::missing) > checked ||
                            (checked == 0 && busiest);
    for (const checker::RuleStatus& status : more) {
        const auto known = std::ranges::find(rules, status.rule, &checker::RuleStatus::rule);
        if (known == rules.end()) {
            rules.push_back(status);
        } else if (status.missing.empty() || (knows_more && !known->missing.empty())) {
            known->missing = status.missing;
        }
    }
}

bool lacks_only_time(const Results& results) {
    return std::ranges::all_of(results.checks, [](const checker::Check& check) {
        return check.verdict == checker::Verdict::valid || check.name == "coverage" ||
               check.name == "progress" || check.name == "convergence" ||
               check.detector == "availability" || check.detector == "audit" ||
               check.detector == "locks";
    });
}

/// Returns whether the run is unknown only for lack of trace events, and possibly of coverage.
bool tally_checks(RunTally& tally, const Results& results) {
    const bool foreign = results.plan.has(Ability::lockstep);
    bool covered = true;
    bool lacks_only_traces =
        results.verdict == RunVerdict::unknown && !lacks_only_coverage(results);
    for (const checker::Check& check : results.checks) {
        const bool valid = check.verdict == checker::Verdict::valid;
        if (foreign && is_trace_invariant(check)) {
            tally.traced[check.name] |= valid;
        } else if (check.name == "coverage") {
            covered = valid;
        } else if (!valid) {
            lacks_only_traces = false;
        }
        for (const std::string& deviation : check.deviations) {
            ++tally.deviations[deviation];
        }
        if (qualifies_verdict(check) && !check.details.empty() &&
            (check.name != no_kills_check || tally.runs == 1)) {
            tally.notes[check.name] = check.details.front();
        }
    }
    if (std::ranges::count(results.checks, no_kills_check, &checker::Check::name) == 0) {
        tally.notes.erase(std::string(no_kills_check));
    }
    tally.untraced += lacks_only_traces ? 1U : 0U;
    tally.untraced_only += lacks_only_traces && covered ? 1U : 0U;
    return lacks_only_traces;
}

/// Runs repeat a caveat with other counts, times and nodes, or with other unsynced files.
void tally_caveats(RunTally& tally, const Results& results) {
    constexpr std::size_t caveats_max = 8;
    for (const std::string& caveat : results.caveats) {
        std::string kind = caveat;
        std::erase_if(kind, [](char letter) { return letter >= '0' && letter <= '9'; });
        if (results.verdict != RunVerdict::invalid && tally.caveats.size() < caveats_max) {
            tally.caveats.try_emplace(kind.substr(0, kind.find(" never synced: ")), caveat);
        }
    }
}

RunRank set_run_aside(RunTally& tally, const Results& results) {
    ++tally.set_aside;
    if (results.verdict != RunVerdict::void_run) {
        return RunRank::stalled;
    }
    // The fault may be the cause, and too few plans have it to exceed the share of void runs.
    const bool suspect =
        results.events == 0 && std::ranges::any_of(results.plan.faults, interrupts_first_start);
    tally.start_failed |= suspect;
    const bool hopeless = tally.voids >= 3 && 2 * tally.voids > tally.finished();
    return hopeless ? RunRank::fatal : suspect ? RunRank::undecided : RunRank::void_run;
}

std::string too_few_operations(const RunTally& tally, std::uint64_t wanted) {
    return fmt::format("only {} operations succeeded of {} wanted", tally.ok_operations, wanted);
}

std::string too_few_runs(const RunTally& tally) {
    return fmt::format("only {} of {} runs were completed", tally.finished(), tally.runs_wanted);
}

bool lacks_class(const RunTally& tally, const std::string& name) {
    return !tally.effective.contains(name) &&
           !(kills_nodes(name) && tally.notes.contains(no_kills_check));
}

std::string gap_of_seeds(const RunTally& tally, std::uint64_t ok_wanted) {
    std::vector<std::string> missing;
    const char* where = tally.faults_wait ? "on a serving cluster " : "";
    for (const std::string& name : tally.required) {
        if (lacks_class(tally, name)) {
            missing.push_back(fmt::format("no {} took effect {}in any seed", name, where));
        }
    }
    const bool lacks_named_class = tally.pools_classes && !missing.empty();
    if (tally.ok_operations < ok_wanted && !lacks_named_class) {
        missing.push_back(too_few_operations(tally, ok_wanted));
    }
    const bool covered =
        missing.empty() || (tally.unknown == tally.untraced_only && !lacks_named_class);
    return covered ? "" : fmt::format("coverage: {}", fmt::join(missing, "; "));
}

std::string gap_of_search(const RunTally& tally) {
    if (2 * tally.served < tally.runs) {
        return fmt::format(
            "coverage: the cluster served in only {} of {} runs", tally.served, tally.runs);
    }
    if (tally.ok_operations < tally.ok_wanted) {
        return "coverage: " + too_few_operations(tally, tally.ok_wanted);
    }
    for (const std::string& name : tally.required) {
        if (lacks_class(tally, name)) {
            return fmt::format("coverage: no {} took effect in any run", name);
        }
    }
    if (tally.finished() < tally.runs_wanted) {
        return too_few_runs(tally);
    }
    if (const std::string untried = tally.goals.gap(); !untried.empty()) {
        return "coverage: " + untried;
    }
    // Most plans have a background latency of the class packet, which always takes effect.
    const auto has_others = [](const auto& some) { return some.size() > some.count("packet"); };
    const bool hit = has_others(tally.planned) ? has_others(tally.effective)
                                               : tally.planned.empty() || !tally.effective.empty();
    return hit ? "" : "coverage: no fault other than latency took effect in any run";
}

}  // namespace

bool lacks_only_coverage(const Results& results) {
    return results.verdict == RunVerdict::unknown &&
           std::ranges::all_of(results.checks, [](const checker::Check& check) {
               return check.verdict == checker::Verdict::valid || check.name == "coverage";
           });
}

bool is_set_aside(const Results& results) {
    const Plan& plan = results.plan;
    const Duration patience = std::min(plan.timing.election_max, plan.operation_timeout);
    return results.verdict == RunVerdict::void_run ||
           (results.verdict == RunVerdict::unknown && 2 * results.lag.loop_lag_max > patience &&
            !lacks_only_coverage(results) && lacks_only_time(results));
}

bool repeat_counts(RunVerdict first, RunVerdict repeat) {
    return repeat == RunVerdict::invalid ||
           (repeat == RunVerdict::valid && first == RunVerdict::unknown);
}

bool stops_after(const CampaignPolicy& policy, RunRank rank) {
    return (rank == RunRank::failed && policy.stops_at_failure) ||
           (rank == RunRank::fatal && policy.on_void != CampaignPolicy::OnVoid::go_on);
}

void RunTally::require_coverage_of(const Plan& plan) {
    required = plan.fault_classes;
    ok_wanted = answers_wanted(plan);
    faults_wait = plan.faults_wait;
}

RunRank RunTally::add(const Results& results) {
    const Plan& plan = results.plan;
    elapsed += results.elapsed;
    if (results.verdict == RunVerdict::void_run && ++voids == 1 && !results.reasons.empty()) {
        void_reason = results.reasons.front().substr(0, results.reasons.front().find('\n'));
    }
    if (policy.on_void == CampaignPolicy::OnVoid::set_aside && is_set_aside(results)) {
        return set_run_aside(*this, results);
    }
    ++runs;
    if (!plan.model_program.empty()) {
        notes["linearizable"] = "the model is the program" + as_shell_words(plan.model_program);
    }
    ignored_violations.merge(harness::ignored_violations(results.checks));
    effective.merge(effective_classes(results));
    if (results.find_check(unused_links_check) != nullptr) {
        std::erase(main_classes, "partition");
    }
    const bool wrote = results.basis && results.basis->serving.with_writes > 0;
    // Reads alone prove little.
    ok_operations += plan.audit && results.basis && !wrote ? 0 : results.operations.ok;
    ok_operations_min = std::min(ok_operations_min, results.operations.ok);
    if (results.basis) {
        merge_rules(rules, results.basis->rules, results.operations.ok > ok_operations_max);
    }
    ok_operations_max = std::max(ok_operations_max, results.operations.ok);
    if (policy.standard == Standard::search) {
        goals.add(results);
        for (const nemesis::PlannedFault& fault : plan.faults) {
            planned.insert(fault.name);
        }
        // A correct system may refuse all of a few listed operations, but not its final reads.
        const bool responded = results.operations.ok + results.final_reads.ok > 0;
        served += (plan.operations ? responded : wrote) ? 1U : 0U;
        ok_wanted = plan.operations ? 0 : std::min(ok_wanted, answers_wanted(plan));
    }
    tally_caveats(*this, results);
    const bool lacks_only_traces = tally_checks(*this, results);
    if (results.verdict == RunVerdict::invalid) {
        ++invalid;
        return RunRank::failed;
    }
    if (policy.judges_latest_plan) {
        require_coverage_of(plan);
    }
    if (results.verdict != RunVerdict::unknown) {
        return results.verdict == RunVerdict::valid ? RunRank::valid : RunRank::fatal;
    }
    ++unknown;
    if (lacks_only_coverage(results)) {
        ++uncovered;
        return RunRank::uncovered;
    }
    return lacks_only_traces ? RunRank::untraced : RunRank::undecided;
}

bool RunTally::is_too_short(const Results& results) const {
    if (!results.interrupted_after || results.ended_at_violation) {
        return false;
    }
    if (runs_wanted > 0) {
        // A partial replay may have ended before the fault that matters.
        return results.verdict == RunVerdict::valid || lacks_only_coverage(results);
    }
    // A search pools the coverage of short runs. Elsewhere, a partial run would lower the average.
    return lacks_only_coverage(results) && policy.standard != Standard::search && runs > 0;
}

std::uint64_t RunTally::hollow() const {
    const bool supplied =
        std::ranges::all_of(traced, [](const auto& check) { return check.second; });
    return uncovered + (supplied ? untraced : 0);
}

std::vector<std::string> RunTally::untried() const {
    std::vector<std::string> missing = main_classes;
    std::erase_if(missing, [this](const std::string& name) { return !lacks_class(*this, name); });
    return missing;
}

std::string RunTally::gap() const {
    if (unrecovered > 0) {
        return fmt::format(
            "the time ran out before {} of {} runs had recovered; raise --for, or use --seeds "
            "instead",
            unrecovered,
            finished() + unrecovered);
    }
    if (finished() == 0) {
        return "no run was completed";
    }
    // One run in ten may be set aside, and one of at least five.
    if (10 * set_aside > finished() + 5) {
        return 2 * voids >= set_aside
                   ? "too many runs were void"
                   : "too many runs stalled; use an idle machine or fewer --jobs";
    }
    if (start_failed) {
        return "the cluster did not start in a plan that interrupts a first start";
    }
    const std::uint64_t excused = policy.standard == Standard::every_run ? 0 : hollow();
    if (unknown > excused) {
        const char* unit = policy.standard == Standard::search ? "runs" : "seeds";
        return fmt::format("{} of {} {} were undecided", unknown - excused, finished(), unit);
    }
    if (const std::vector<std::string> missing = untried(); !missing.empty()) {
        return fmt::format("coverage: the time ran out before any {} took effect; raise --for",
                           fmt::join(missing, " or "));
    }
    switch (policy.standard) {
        case Standard::average:
            return gap_of_seeds(*this, runs * ok_wanted);
        case Standard::pooled:
            return gap_of_seeds(*this, ok_wanted);
        case Standard::search:
            return gap_of_search(*this);
        case Standard::majority:
            return 2 * served > runs ? "" : "coverage: too few searches were valid";
        case Standard::every_run:
            break;
    }
    return runs < runs_wanted ? too_few_runs(*this) : "";
}

RunVerdict RunTally::verdict() const {
    SQUALL_ASSERT(invalid + voids <= finished());
    const bool tolerant = policy.on_void == CampaignPolicy::OnVoid::set_aside;
    if (failed) {
        return RunVerdict::invalid;
    }
    if (unstored || 2 * voids > (tolerant ? finished() : 0)) {
        return RunVerdict::void_run;
    }
    return mostly_failed() || !gap().empty() ? RunVerdict::unknown : RunVerdict::valid;
}

std::string RunTally::joined_notes() const {
    std::string text;
    for (const auto& [check, note] : notes) {
        text += (text.empty() ? "" : "; ") + note;
    }
    return text;
}

std::string RunTally::explanation() const {
    std::string text = gap().empty() ? "" : "\n  " + gap();
    if (policy.standard == Standard::search) {
        text += fmt::format(
            "\n  runs: {} valid, {} without coverage, {} stalled by the machine, {} void",
            runs - unknown - invalid,
            hollow(),
            set_aside - voids,
            voids);
        text += voids > 0 ? "\n  first void run: " + void_reason : "";
        if (!effective.empty()) {
            text += fmt::format("\n  faults that took effect: {}", fmt::join(effective, ", "));
        }
    } else if (text.empty() && unknown > 0) {
        text = "\n  coverage: the unknown seeds lack only coverage, which the sweep as a whole has";
    }
    if (!rules.empty()) {
        text += "\n  rules: " + rules_summary(rules);
    }
    for (const auto& [check, note] : notes) {
        text += "\n  note: " + note;
    }
    for (const auto& [kind, caveat] : caveats) {
        text += "\n  note on a run: " + caveat;
    }
    for (const auto& [deviation, count] : deviations) {
        text += fmt::format(
            "\n  changed behaviour, not a failure: {} ({} of {} seeds)", deviation, count, runs);
    }
    return text;
}

}  // namespace squall::harness
