#include "harness/jobs/compare/work/session.hpp"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "harness/jobs/compare/capabilities.hpp"
#include "harness/jobs/compare/setbacks.hpp"
#include "harness/jobs/compare/work/judged.hpp"
#include "harness/jobs/experiment/live_line.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::compare::work {
namespace {

/// Of each side: the first of a kind is enough to look at.
constexpr std::ptrdiff_t base_kept_max = 3;
constexpr std::ptrdiff_t patch_kept_max = 24;

}  // namespace

std::vector<FailedGroup> CompareSession::groups_of(const campaign::Trial& trial) const {
    const Tier tier = trial.results().command == "sim" ? Tier::simulation : Tier::processes;
    std::vector<triage::Symptom> symptoms = trial.symptoms();
    if (label && !symptoms.empty()) {
        label(symptoms, trial.results().plan);
    }
    if (trial.results().verdict == RunVerdict::void_run &&
        failed(outcome_of(trial.results()), never_ended)) {
        symptoms.push_back({never_ended, never_ended, {.property = never_ended}});
    }
    std::vector<FailedGroup> groups;
    groups.reserve(symptoms.size());
    for (const triage::Symptom& symptom : symptoms) {
        groups.push_back({triage::without_line(symptom.group),
                          symptom.check,
                          excuse ? excuse(tier, symptom) : ""});
    }
    return groups;
}

void CompareSession::order_failures() {
    const GroupTally& tally = found.decider.groups();
    const auto blamed = [&](const KeptFailure& each) {
        return each.patch && (tally.blames(each.group) || find_capability(each.check) != nullptr ||
                              find_setback(each.check) != nullptr);
    };
    // A provisional run explains a doubt, but must not be presented as proof against the patch.
    std::erase_if(found.failures, [&](const KeptFailure& each) {
        const auto run = provisional_runs.find(each.group);
        return run != provisional_runs.end() && run->second == each.directory &&
               (kept.contains({true, each.group}) ||
                found.decision.verdict == compare::Verdict::introduces_failures);
    });
    // If only the test over all pairs has decided, any failure may be the evidence.
    if (found.decision.verdict != compare::Verdict::introduces_failures ||
        std::ranges::any_of(found.failures, blamed)) {
        std::erase_if(found.failures, [&](const KeptFailure& each) {
            return each.patch && !each.group.empty() &&
                   tally.state(each.group) == GroupTally::State::known;
        });
    }
    std::ranges::stable_partition(found.failures, blamed);
}

void CompareSession::add_pair(const compare::PairOutcome& pair,
                              const compare::RunCoverage& coverage) {
    found.decider.add(pair);
    if (pair.patch.judged && (pair.base.judged || pair.base_run == BaseRun::none)) {
        found.coverage.add(pair.tier, coverage);
    }
}

void CompareSession::add_metrics(Tier tier,
                                 const compare::Measured& base,
                                 const compare::Measured& patch) {
    for (std::size_t i = 0; i < compare::metrics.size(); ++i) {
        if (!base[i] || !patch[i]) {
            continue;
        }
        auto row = std::ranges::find_if(found.metrics, [&](const MetricDifference& each) {
            return each.tier == tier && each.metric.name == compare::metrics[i].name;
        });
        if (row == found.metrics.end()) {
            row = found.metrics.insert(row, {tier, compare::metrics[i], {}});
        }
        row->difference.add(*base[i], *patch[i]);
    }
}

std::string CompareSession::keep(const compare::PairOutcome& pair,
                                 const Results& results,
                                 bool patch) {
    const compare::SideOutcome& side = patch ? pair.patch : pair.base;
    std::string check = !side.safety.empty()    ? side.safety.front()
                        : !side.service.empty() ? side.service.front()
                                                : "";
    const GroupTally& tally = found.decider.groups();
    const auto prevents_pass = [&](const std::string& name) {
        return patch && tally.decides(name) && tally.state(name) >= GroupTally::State::suspect;
    };
    std::string group;
    bool provisional = false;
    for (const FailedGroup& each : side.groups) {
        const bool shared = patch && !fails_alone(side, pair.base, each.name);
        if (!tally.decides(each.name) || kept.contains({patch, each.name}) ||
            (shared && (!prevents_pass(each.name) || provisional_runs.contains(each.name)))) {
            continue;
        }
        if (group.empty() || (prevents_pass(each.name) && !prevents_pass(group))) {
            group = each.name;
            check = each.check;
            provisional = shared;
        }
    }
    // A failure of both sides says nothing of the patch; another pair may.
    if (group.empty() && (pair.by_groups || !patch || compare::failed(pair.base, check))) {
        return "";
    }
    const bool full = std::ranges::count(found.failures, patch, &KeptFailure::patch) >=
                      (patch ? patch_kept_max : base_kept_max);
    if (check.empty() || (full && !prevents_pass(group)) ||
        (!provisional && !kept.insert({patch, group.empty() ? check : group}).second)) {
        return "";
    }
    compare::KeptFailure failure;
    failure.check = check;
    failure.group = group;
    failure.tier = pair.tier;
    failure.profile = pair.profile;
    failure.seed = pair.seed;
    failure.patch = patch;
    if (const checker::Check* shown_check = results.find_check(check)) {
        failure.reason = shown_check->reason;
        failure.simulator_died = shown_check->detector == simulator_crash;
        failure.details = shown_check->details;
        failure.rule = shown_check->rule;
        // Both sides run the base's simulator. An older one names no rule.
        if (patch && failure.rule.empty() && std::ranges::count(extra_check_names, check) > 0) {
            found.remarks.push_back(
                fmt::format("in the base's older simulator, {} also fails on harmless changes of "
                            "policy; rebase the patch to distinguish them",
                            check));
        }
    } else {
        failure.reason = results.reasons.empty() ? "" : results.reasons.front();
    }
    failure.directory = fmt::format(
        "failures/{}-{}-{}", found.failures.size() + 1, patch ? "patch" : "base", check);
    if (provisional) {
        provisional_runs[group] = failure.directory;
    }
    found.failures.push_back(failure);
    return directory + "/" + failure.directory;
}

std::string CompareSession::keep_undecided(bool patch) {
    if (!kept.insert({patch, ""}).second) {
        return "";
    }
    const std::string name = patch ? "undecided/patch" : "undecided/base";
    found.remarks.push_back(fmt::format(
        "a run of the {} was inconclusive; the first one, with the output of its nodes, is in {}",
        patch ? "patch" : "base",
        name));
    return directory + "/" + name;
}

void CompareSession::show_progress(const char* phase) {
    const Clock::time_point now = Clock::now();
    if (!experiment::on_terminal() || now - shown < std::chrono::milliseconds(250)) {
        return;
    }
    shown = now;
    const compare::Tally all = found.decider.total();
    experiment::show_in_place(
        fmt::format("  {:.0f} of {:.0f} s, {}: {} pairs, {} identical; only the patch failed {}, "
                    "only the base {}",
                    std::chrono::duration<double>(now - begun).count(),
                    found.budget_seconds,
                    phase,
                    all.pairs,
                    all.identical,
                    all.safety.against + all.service.against,
                    all.safety.opposite + all.service.opposite));
}

void CompareSession::hide_progress() {
    if (experiment::on_terminal()) {
        experiment::clear_in_place();
    }
}

}  // namespace squall::harness::compare::work
