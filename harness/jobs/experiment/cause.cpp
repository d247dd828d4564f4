#include "harness/jobs/experiment/cause.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/catalogue.hpp"
#include "harness/jobs/experiment/earlier_rule.hpp"
#include "harness/verdict/report/message_sequence.hpp"
#include "harness/verdict/report/story.hpp"
#include "harness/verdict/triage/evidence.hpp"
#include "harness/verdict/triage/headline.hpp"
#include "harness/verdict/triage/last_changes.hpp"
#include "harness/verdict/triage/states.hpp"
#include "harness/verdict/triage/stoppage.hpp"
#include "harness/verdict/triage/symptom.hpp"

namespace squall::harness::experiment {

namespace {

bool is_seen_by_clients(const checker::Check& check) {
    return check.name == "linearizable" || check.name == "claimed-order";
}

/// Returns the results without the violations that the headline must neither state nor blame.
Results headline_candidates(const Results& results,
                            const report::Material& material,
                            std::string_view only) {
    Results kept = results;
    std::erase_if(kept.checks, [only](const checker::Check& check) {
        return check.verdict != checker::Verdict::invalid || (!only.empty() && check.name != only);
    });
    // A crash or an outage is less severe than an inconsistency, and does not explain one.
    if (std::ranges::any_of(kept.checks, triage::harms_consistency, &checker::Check::name)) {
        std::erase_if(kept.checks, [](const checker::Check& check) {
            return !triage::harms_consistency(check.name);
        });
    }
    const auto found = std::ranges::find_if(kept.checks, is_seen_by_clients);
    if (found == kept.checks.end()) {
        return kept;
    }
    const std::optional<Severity> harm = severity_of(*found);
    const std::optional<Time> harmed =
        report::moment_of(*found, material, results.monotonic_origin);
    // A later finding cannot be the cause. The worse of the two makes the headline alone.
    const auto is_later = [&](const checker::Check& check) {
        return !is_seen_by_clients(check) &&
               (check.detector == "audit" || check.name == "user-checker" ||
                (harmed && report::moment_of(check, material, results.monotonic_origin) > harmed));
    };
    const bool outweighed = std::ranges::any_of(kept.checks, [&](const checker::Check& check) {
        return is_later(check) && severity_of(check) < harm;
    });
    std::erase_if(kept.checks, [&](const checker::Check& check) {
        return outweighed ? is_seen_by_clients(check) : is_later(check);
    });
    return kept;
}

void add_stoppage(const triage::Stoppage& stoppage, Results& results) {
    const NodeNames names(results.plan);
    std::vector<std::string> stage{names.in(fmt::format("from {:.3f} s to {:.3f} s, {}",
                                                        history::to_seconds(stoppage.from),
                                                        history::to_seconds(stoppage.to),
                                                        stoppage.sentence)),
                                   names.in(stoppage.figures)};
    results.clues.push_back(
        {.label = stoppage.is_stage ? "stage" : "loop", .lines = std::move(stage)});
    Clue round{.label = fmt::format("{} times", stoppage.repeats), .lines = {}};
    for (const NodeMessage* message : stoppage.round) {
        round.lines.push_back(
            fmt::format("{:.3f} s, {} to {}: {}",
                        history::to_seconds(message->sent),
                        names.name(message->from),
                        names.name(message->to),
                        message->text ? *message->text : report::message_label(*message)));
    }
    if (stoppage.round.size() == 2 && !stoppage.is_paired) {
        round.lines.emplace_back("this response may belong to another request");
    }
    if (!round.lines.empty()) {
        round.label = stoppage.repeats > 1 ? round.label : "example";
        results.clues.push_back(std::move(round));
    }
}

void add_clues(const checker::Check& stated,
               const std::optional<triage::Stoppage>& stoppage,
               const report::Material& material,
               Results& results) {
    results.clues.clear();
    if (stoppage) {
        add_stoppage(*stoppage, results);
    } else if (const auto moment = report::moment_of(stated, material, results.monotonic_origin)) {
        results.clues = triage::last_changes(
            results, stated, *moment, material.events, {material.traces, material.messages});
        for (Clue& clue : results.clues) {
            clue.lines.front() = material.names.in(std::move(clue.lines.front()));
        }
    }
    if (const auto [check, moment] = earlier_rule(results, stated, material); check != nullptr) {
        results.clues.insert(results.clues.begin(),
                             {.label = std::string(earlier_label),
                              .lines = {fmt::format("{:.3f} s: {}: {}",
                                                    history::to_seconds(*moment),
                                                    check->name,
                                                    material.names.in(check->reason))}});
    }
    if (const NodeMessage* vote = triage::quoted_response(stated, material.messages);
        vote != nullptr && stated.rule == "election-quorum") {
        // A response need not state the term of its request, so the finding names that.
        results.clues.push_back({.label = "old vote",
                                 .lines = {material.names.in(fmt::format(
                                     "{:.3f} s: n{} received a vote of n{} that "
                                     "was repeated, or older than the term of its appends",
                                     history::to_seconds(vote->received),
                                     vote->to,
                                     vote->from))}});
    }
    if ((stated.rule == "commit-quorum" || stated.rule == "election-quorum") &&
        results.plan.nodes % 2 == 0 && !changes_members(results.plan)) {
        results.clues.push_back(
            {.label = "majority",
             .lines = {fmt::format("the cluster has {} nodes, so a majority is {}",
                                   results.plan.nodes,
                                   results.plan.nodes / 2 + 1)}});
    }
    if (results.plan.nodes == 1 && results.plan.swarm && !results.plan.has(Ability::full_record) &&
        checker::is_of_service(stated.name)) {
        results.clues.push_back(
            {.label = "one node",
             .lines = {
                 "this cluster has a single node, which must elect itself and commit alone",
                 "if yours cannot, pass --nodes 3, or let a host declare the limit nodes_min"}});
    }
}

}  // namespace

report::FirstViolation earlier_rule(const Results& results,
                                    const checker::Check& stated,
                                    const report::Material& material) {
    report::FirstViolation first{nullptr,
                                 report::moment_of(stated, material, results.monotonic_origin)};
    for (const checker::Check& check : results.checks) {
        if (check.verdict != checker::Verdict::invalid || !report::is_raft_rule(check) ||
            checker::is_of_service(check.name) || checker::is_of_service(stated.name)) {
            continue;
        }
        if (const auto at = report::moment_of(check, material, results.monotonic_origin);
            at && at < first.moment) {
            first = {&check, at};
        }
    }
    return first;
}

void name_cause(Results& results,
                std::span<const history::Event> events,
                std::span<const checker::TraceRecord> traces,
                std::span<const NodeMessage> messages,
                std::string_view only) {
    if (results.verdict != RunVerdict::invalid) {
        return;
    }
    const report::Material material{.events = events, .traces = traces};
    const Results candidates = headline_candidates(results, material, only);
    triage::Evidence evidence = triage::evidence_of(candidates, events, traces, messages);
    // Failure groups keep the names of released versions, but a reader needs the broken rule first.
    const checker::Check* stated = report::first_violation(candidates, material).check;
    if (stated != nullptr && report::is_raft_rule(*stated)) {
        evidence.property = stated->name;
        evidence.node = stated->node;
        evidence.account =
            stated->headline.empty() ? std::nullopt : std::optional(stated->headline);
    } else if (std::ranges::none_of(candidates.checks, is_seen_by_clients)) {
        stated = triage::nearest_violation(candidates);
    } else {
        stated = &*std::ranges::find_if(candidates.checks, is_seen_by_clients);
    }
    const auto stoppage = stated == nullptr
                              ? std::nullopt
                              : triage::stoppage_of(results, *stated, events, {traces, messages});
    // The complete traces of our own Raft allow more specific sentences than its messages.
    if (stoppage && stoppage->is_stage && !results.plan.has(Ability::full_record)) {
        evidence.account = NodeNames(results.plan).in(stoppage->sentence);
    }
    const std::string earlier = results.cause ? results.cause->check : "";
    results.cause = triage::headline_of(candidates, events, evidence);
    if (stated != nullptr && results.cause) {
        // Stored clues include stacks, which cannot be found again.
        if (stated->name != earlier) {
            add_clues(*stated,
                      stoppage,
                      {.events = events,
                       .traces = traces,
                       .messages = messages,
                       .names = NodeNames(results.plan)},
                      results);
        }
        results.cause->check = stated->name;
        std::ranges::stable_partition(results.reasons, [stated](const std::string& reason) {
            return reason == stated->name + ": " + stated->reason;
        });
    }
}

void name_necessary_faults(Results& results) {
    constexpr std::size_t classes_max = 3;
    std::set<std::string> classes;
    for (const auto& [name, summary] : results.faults) {
        if (summary.injected > 0) {
            classes.insert(name);
        }
    }
    if (results.cause && !classes.empty() && classes.size() <= classes_max) {
        results.cause->sentence +=
            fmt::format(" (shrinking could not remove: {})", fmt::join(classes, ", "));
    }
}

}  // namespace squall::harness::experiment
