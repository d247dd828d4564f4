#include "harness/verdict/judge/judge.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/claimed_order.hpp"
#include "checker/linearizability.hpp"
#include "checker/model.hpp"
#include "checker/progress.hpp"
#include "harness/run/early_end.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/serving.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/verdict/judge/audit_checks.hpp"
#include "harness/verdict/judge/availability.hpp"
#include "harness/verdict/judge/catch_up.hpp"
#include "harness/verdict/judge/definite_rules.hpp"
#include "harness/verdict/judge/duplicated_messages.hpp"
#include "harness/verdict/judge/early_findings.hpp"
#include "harness/verdict/judge/fault_counts.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/lock_findings.hpp"
#include "harness/verdict/judge/ok_fraction.hpp"
#include "harness/verdict/judge/recovery_checks.hpp"
#include "harness/verdict/judge/run_coverage.hpp"
#include "harness/verdict/judge/stable_leader.hpp"
#include "harness/verdict/judge/workload_checks.hpp"
#include "history/notes.hpp"
#include "history/number_text.hpp"
#include "history/operation.hpp"
#include "history/text_input.hpp"
#include "nemesis/targets.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {
namespace {

using checker::Check;
using checker::Verdict;

std::vector<Check> linearizable(const Evidence& evidence) {
    if (!evidence.record.plan.model_program.empty()) {
        return {evidence.record.model_check.value_or(
            Check{.name = "linearizable",
                  .verdict = Verdict::unknown,
                  .reason = "the model program gave no result"})};
    }
    const std::string_view name = model_of(evidence.record.plan);
    if (name.empty()) {
        return {};
    }
    const checker::Model* model = checker::find_model(name);
    if (model == nullptr) {
        return {{.name = "linearizable",
                 .verdict = Verdict::unknown,
                 .reason = "workload " + evidence.record.plan.workload + " has no known model"}};
    }
    Check check = checker::linearizability_check(evidence.operations, *model, evidence.budget);
    if (check.verdict == Verdict::invalid && !evidence.record.plan.has(Ability::duplicates)) {
        const std::string copies = duplicated_meanwhile(evidence.record.events, check.evidence);
        const bool repeated = !check.details.empty() && check.details.front() == check.reason;
        if (!copies.empty()) {
            check.details.insert(check.details.begin() + (repeated ? 1 : 0), copies);
        }
    }
    return {std::move(check)};
}

std::vector<Check> claimed_order(std::span<const history::Operation> operations,
                                 std::string_view model_name) {
    const checker::Model* model = checker::find_model(model_name);
    if (model == nullptr) {
        return {};
    }
    std::optional<Check> check = checker::claimed_order_check(operations, *model);
    return check ? std::vector{std::move(*check)} : std::vector<Check>{};
}

std::vector<Check> claimed_order(const Evidence& evidence) {
    return claimed_order(evidence.operations, model_of(evidence.record.plan));
}

std::vector<Check> without_model(const Evidence& evidence, std::string_view detector) {
    const std::optional<WorkloadJudge> judge = judge_of(evidence.record.plan);
    return !judge || judge->detector != detector ? std::vector<Check>{}
                                                 : judge->run(evidence.operations);
}

std::vector<Check> election(const Evidence& evidence) {
    return without_model(evidence, "election");
}

std::vector<Check> locks(const Evidence& evidence) {
    return explained_by_run(without_model(evidence, "locks"), evidence.record);
}

std::vector<Check> watches(const Evidence& evidence) {
    return without_model(evidence, "watch");
}

std::vector<Check> key_values(const Evidence& evidence) {
    return without_model(evidence, "key-value");
}

std::vector<Check> transactions(const Evidence& evidence) {
    return without_model(evidence, "transactions");
}

std::vector<Check> bank(const Evidence& evidence) {
    return without_model(evidence, "bank");
}

std::vector<Check> unique_ids(const Evidence& evidence) {
    return without_model(evidence, "unique-ids");
}

bool disks_failed(const Plan& realised) {
    return std::any_of(realised.faults.begin(), realised.faults.end(), [](const auto& fault) {
        return fault.action && std::holds_alternative<nemesis::DiskFault>(*fault.action);
    });
}

/// A type counts unless its name shows that it is a pre-vote or belongs to replication.
bool may_carry_votes(const std::string& type) {
    constexpr auto others = std::to_array<std::string_view>(
        {"prevote", "append", "msgapp", "heartbeat", "snap", "read", "timeoutnow"});
    std::string plain;
    for (const char letter : type) {
        if (letter != '_' && letter != '-') {
            plain += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
        }
    }
    return std::ranges::none_of(
        others, [&plain](std::string_view word) { return plain.find(word) != std::string::npos; });
}

/// Returns whether the fault can let the candidate's pre-votes pass while it withholds its votes.
bool withholds_votes(const nemesis::PlannedFault& fault, NodeId candidate) {
    if (const auto* stall =
            fault.action ? std::get_if<nemesis::StallFault>(&*fault.action) : nullptr) {
        return stall->part == nemesis::NodePart::storage && stall->nodes != std::vector{candidate};
    }
    const auto* links = fault.action ? std::get_if<nemesis::LinkFault>(&*fault.action) : nullptr;
    return links != nullptr && std::ranges::any_of(links->rules, [](const auto& link) {
               using Effect = nemesis::MessageRule::Effect;
               const nemesis::MessageRule& rule = link.second.message;
               return !rule.once && (rule.effect == Effect::drop || rule.effect == Effect::hold) &&
                      may_carry_votes(rule.type);
           });
}

/// A node whose disk does not write says for ever that it would vote and never can: that others
/// begin term after term is not against Raft then. The node's core could not know better. A grant
/// of a pre-vote promises nothing and needs no disk (dissertation §9.6, and so has it etcd/raft);
/// whether the next write succeeds shows when it is made. A write at every start, before the first
/// grant, would cost a sync where all is well, and prove nothing where some writes fail, or where a
/// full disk has room left in the segment that is open.
std::vector<Check> traces(const Evidence& evidence) {
    std::vector<Check> checks = evidence.record.trace_checks;
    for (Check& check : checks) {
        if (check.name != "term-growth" || check.verdict != Verdict::invalid) {
            continue;
        }
        const NodeId candidate = check.traced.empty() ? 0 : check.traced.front().node;
        const auto withholds = [candidate](const nemesis::PlannedFault& fault) {
            return withholds_votes(fault, candidate);
        };
        if (disks_failed(evidence.record.realised)) {
            check.verdict = Verdict::unknown;
            check.reason += ", but disks were stalled at times";
        } else if (std::ranges::any_of(evidence.record.realised.faults, withholds)) {
            check.verdict = Verdict::unknown;
            check.reason += ", but a fault may have held up votes and not pre-votes";
        }
    }
    for (const std::string& name : evidence.record.plan.extra_checks) {
        if (std::ranges::count(checks, name, &Check::name) == 0) {
            Check& skipped = checks.emplace_back();
            skipped.name = name;
            skipped.detector = "trace";
            skipped.idle = true;
            skipped.details = {name == "features"
                                   ? "not checked: it needs a simulated raft-node cluster that "
                                     "ends with all nodes healthy"
                                   : "not checked: it needs a simulated raft-node cluster"};
        }
    }
    return checks;
}

bool is_of_answers(const Check& check) {
    return check.detector == "answers";
}

std::vector<Check> protocol(const Evidence& evidence) {
    std::vector<Check> checks = evidence.record.wiring_checks;
    std::erase_if(checks, is_of_answers);
    return checks;
}

std::vector<Check> answers(const Evidence& evidence) {
    std::vector<Check> checks;
    std::ranges::copy_if(evidence.record.wiring_checks, std::back_inserter(checks), is_of_answers);
    return checks;
}

std::vector<Check> no_crash(const Evidence& evidence) {
    std::vector<checker::CrashFinding> findings;
    std::vector<NodeId> stopped;
    for (const NodeExited& exited : evidence.record.unplanned_exits) {
        if (exited.stopped) {
            stopped.push_back(exited.node);
        } else {
            findings.push_back({exited.node, exited.how, exited.last_words});
        }
    }
    Check check = checker::crash_check(findings);
    for (const NodeExited& exited : evidence.record.unplanned_exits) {
        if (exited.node == check.node && !exited.stack.empty()) {
            check.details.push_back(fmt::format("the stack of n{}:", exited.node));
            check.details.insert(check.details.end(), exited.stack.begin(), exited.stack.end());
        }
    }
    if (!stopped.empty()) {
        check.details.push_back("stopped together with the run: " + nemesis::to_text(stopped));
    }
    return {check};
}

std::vector<Check> audited(const Evidence& evidence) {
    return {evidence.audit.begin(), evidence.audit.end()};
}

std::vector<Check> availability(const Evidence& evidence) {
    std::vector<Check> checks{availability_check(evidence.record)};
    if (std::optional<Check> check = catch_up_check(evidence.record)) {
        checks.push_back(std::move(*check));
    }
    if (std::optional<Check> check = stable_leader_check(evidence.record)) {
        checks.push_back(std::move(*check));
    }
    if (evidence.record.plan.availability > 0) {
        checks.push_back(ok_fraction_check(evidence.record));
    }
    return checks;
}

constexpr std::array registry{
    Detector{"linearizability",
             "checks the client history of every key against a sequential model",
             linearizable},
    Detector{"claimed-order",
             "checks that the log positions reported by the system form one consistent order",
             claimed_order},
    Detector{"election",
             "checks that responses to clients never name two leaders of one term",
             election},
    Detector{"locks",
             "checks that no two clients hold a lock at once, and that fencing tokens grow",
             locks},
    Detector{"transactions",
             "checks that transactions are strictly serializable, or satisfy the plan's "
             "consistency model, as Elle does",
             transactions},
    Detector{"bank", "checks that transfers between accounts never change their total", bank},
    Detector{"unique-ids", "checks that no unique id is given out twice", unique_ids},
    Detector{"watch", "checks that watchers of a key see every change once, in order", watches},
    Detector{"key-value",
             "checks that writes, deletes and range reads of several keys are linearizable",
             key_values},
    Detector{"audit",
             "checks that acknowledged writes can be read back at the end, and that replicas agree",
             audited},
    Detector{
        "trace", "checks the traces of all nodes against the invariants of the Raft paper", traces},
    Detector{"protocol", "checks that programs follow Maelstrom's protocol", protocol},
    Detector{"answers",
             "checks that each request gets one response, sent only to the client that made it",
             answers},
    Detector{"crash", "checks that no node exited unexpectedly", no_crash},
    Detector{"progress",
             "checks that the cluster serves clients again within a bound after healing",
             recovery_checks,
             true},
    Detector{
        "availability",
        "checks that some client is served within a bound while a majority is up and connected",
        availability},
    Detector{"coverage",
             "checks that every requested fault took effect and enough operations succeeded",
             run_coverage,
             true},
};

void count(const std::vector<history::Operation>& operations, Results& results) {
    for (const history::Operation& operation : operations) {
        const auto add = [&](OperationCounts& counts) {
            switch (operation.outcome) {
                case history::Outcome::ok:
                    ++counts.ok;
                    break;
                case history::Outcome::fail:
                    ++counts.fail;
                    break;
                case history::Outcome::info:
                    ++counts.info;
                    break;
            }
        };
        if (operation.final_read) {
            add(results.final_reads);
        } else {
            add(results.operations);
            add(results.by_function[operation.function]);
        }
    }
}

/// How far the main phase was when somebody ended it.
std::optional<Duration> interrupted_after(const std::vector<history::Event>& events) {
    for (const history::Event& event : events) {
        const std::optional<history::Note> note = history::note_of(event);
        if (note && std::holds_alternative<history::StopAsked>(*note)) {
            return event.time;
        }
        if (history::begins(event, history::RunPhase::heal)) {
            break;
        }
    }
    return std::nullopt;
}

RunVerdict merge(const RunRecord& record, const std::vector<Check>& checks) {
    // A void run proves nothing good, but what its history already shows to be wrong stays wrong.
    switch (checker::worst(checks)) {
        case Verdict::invalid:
            return RunVerdict::invalid;
        case Verdict::unknown:
            return record.void_reason.empty() ? RunVerdict::unknown : RunVerdict::void_run;
        case Verdict::valid:
            break;
    }
    return record.void_reason.empty() ? RunVerdict::valid : RunVerdict::void_run;
}

std::vector<std::string> reasons_of(const RunRecord& record, const std::vector<Check>& checks) {
    std::vector<std::string> reasons;
    const auto add = [&](Verdict verdict, const auto& wanted) {
        for (const Check& check : checks) {
            if (check.verdict == verdict && wanted(check)) {
                reasons.push_back(check.name + ": " + check.reason);
            }
        }
    };
    add(Verdict::invalid, [](const Check& /*check*/) { return true; });
    if (!record.void_reason.empty()) {
        reasons.push_back("the harness failed: " + record.void_reason);
        return reasons;  // What could not be seen is no news after that.
    }
    // A limit of the simulator is the cause of whatever else is unknown.
    add(Verdict::unknown, [](const Check& check) { return check.name == "protocol"; });
    add(Verdict::unknown, [](const Check& check) { return check.name != "protocol"; });
    return reasons;
}

/// Checkers know nodes by their numbers.
void call_nodes_by_name(const NodeNames& names, Check& check) {
    check.name = names.in(std::move(check.name));
    check.reason = names.in(std::move(check.reason));
    for (std::string& detail : check.details) {
        detail = names.in(std::move(detail));
    }
}

/// A response that claims success but cannot be decoded counts as no response, whatever it held.
void remark_on_unreadable_responses(const RunRecord& record, Results& results) {
    std::map<std::string, std::uint64_t> counts;
    for (const auto* events : {&record.events, &record.audit_events}) {
        for (const history::Event& event : *events) {
            if (event.error.starts_with("unexpected-") || event.error == "not-applied") {
                ++counts[event.error];
            }
        }
    }
    for (const auto& [error, count] : counts) {
        results.caveats.push_back(
            fmt::format("the contents of {} could not be checked: the history has the error {}",
                        history::counted(count, "response"),
                        history::printable(error)));
    }
}

/// The terminal prints no details of a valid check, but some of them qualify the verdict, such as
/// the anomalies that a weak model allowed.
void remark_on_limits(const RunRecord& record, const NodeNames& names, Results& results) {
    const auto by_name = [&](const std::string& remark) { return names.in(remark); };
    const auto caveats = std::back_inserter(results.caveats);
    std::ranges::transform(record.remarks, caveats, by_name);
    std::ranges::transform(unconfirmed(record.live_findings, results.checks), caveats, by_name);
    std::vector<std::string> notes;  // A campaign collects these from the checks.
    for (const Check& check : results.checks) {
        if (qualifies_verdict(check)) {
            std::ranges::copy(check.details, std::back_inserter(notes));
        } else if (check.detector == "transactions" && check.verdict == Verdict::valid &&
                   !results.plan.consistency_model.empty()) {
            std::ranges::copy(check.details, caveats);
        }
    }
    remark_on_unreadable_responses(record, results);
    std::ranges::copy(results.caveats, std::back_inserter(results.remarks));
    std::ranges::move(notes, std::back_inserter(results.remarks));
}

/// The whole history may exhaust the budget, although a prefix has already proved a violation.
void keep_proven(const std::vector<LiveFinding>& findings, std::vector<Check>& checks) {
    for (const LiveFinding& finding : findings) {
        const auto check = std::ranges::find(checks, finding.check.name, &Check::name);
        if (check != checks.end() && check->verdict == Verdict::unknown &&
            (check->name == "linearizable" || check->detector == "transactions")) {
            *check = finding.check;
        }
    }
}

std::vector<Check> pairing_check(const history::Pairing& pairing) {
    if (!pairing.error) {
        return {};
    }
    return {
        {.name = "history",
         .detector = "pairing",
         .verdict = Verdict::unknown,
         .reason = "event " + std::to_string(pairing.error->event) + ": " + pairing.error->problem,
         .evidence = {pairing.error->event}}};
}

}  // namespace

const char* to_string(RunVerdict verdict) {
    switch (verdict) {
        case RunVerdict::valid:
            return "valid";
        case RunVerdict::unknown:
            return "unknown";
        case RunVerdict::invalid:
            return "invalid";
        case RunVerdict::void_run:
            return "void";
    }
    return "void";
}

int exit_code(RunVerdict verdict) {
    switch (verdict) {
        case RunVerdict::valid:
            return exit_valid;
        case RunVerdict::invalid:
            return exit_invalid;
        case RunVerdict::unknown:
            return exit_unknown;
        case RunVerdict::void_run:
            return exit_void;
    }
    return exit_void;
}

std::span<const Detector> detectors() {
    return registry;
}

Results judge(const RunRecord& record, const JudgeOptions& options) {
    const history::Pairing pairing = history::pair(record.events);
    const bool limited = record.plan.has(Ability::program) && ended_at_limit(record.events);
    const bool complete = !limited && (record.void_reason.empty() || record.void_after_run) &&
                          !ended_at_violation(record.events);
    const AuditVerdict audit = judge_audit(record, pairing.operations, complete);
    const Evidence evidence{record, pairing.operations, options.budget, audit.checks};
    Results results;
    results.version = options.version;
    results.command = options.command;
    results.plan = record.plan;
    results.events = record.events.size();
    results.lag = record.lag;
    results.error_responses = record.error_responses;
    results.elapsed = record.elapsed;
    results.monotonic_origin = record.monotonic_origin;
    results.ended_at_violation = !complete && ended_at_violation(record.events);
    results.checks = pairing_check(pairing);
    for (const Detector& detector : options.detectors) {
        if (!complete && detector.needs_complete_run) {
            continue;
        }
        for (Check& check : detector.run(evidence)) {
            results.checks.push_back(std::move(check));
        }
    }
    keep_proven(record.live_findings, results.checks);
    if (results.ended_at_violation || limited) {
        results.checks.push_back(coverage_of_ended_run(results.checks, limited));
    }
    const NodeNames names(record.plan);
    for (Check& check : results.checks) {
        call_nodes_by_name(names, check);
        name_definite_rules(record.events, check);
    }
    ignore_checks(record.plan.ignored_checks, results.checks);
    const Timeouts timeouts = timeouts_of(record);
    explain_slowness(record, timeouts, results.checks);
    results.verdict = merge(record, results.checks);
    results.reasons = reasons_of(record, results.checks);
    std::ranges::transform(results.reasons, results.reasons.begin(), [&](std::string& reason) {
        return names.in(std::move(reason));
    });
    remark_on_limits(record, names, results);
    count(pairing.operations, results);
    summarise_faults(record, results);
    results.basis = basis_of(record, results);
    results.basis->writes_acknowledged = audit.acknowledged;
    results.basis->writes_verified = audit.verified;
    results.basis->exposure = exposure_of(record, audit.verified_at);
    results.basis->timeouts = timeouts;
    remark_on_recovery(record, results);
    results.interrupted_after = interrupted_after(record.events);
    const Duration main_phase =
        record.plan.retry_faults || record.plan.min_ok > 0 || record.plan.full_recovery
            ? std::max(record.plan.time_limit, record.realised.time_limit)
            : record.plan.time_limit;
    const double seconds = history::to_seconds(results.interrupted_after.value_or(main_phase));
    results.operations_per_second =
        seconds > 0 ? static_cast<double>(results.operations.ok) / seconds : 0;
    return results;
}

std::vector<Check> judge_history(std::span<const history::Event> events,
                                 std::string_view model_name,
                                 const checker::Budget& budget) {
    const history::Pairing pairing = history::pair(events);
    std::vector<Check> checks = pairing_check(pairing);
    if (const checker::Model* model = checker::find_model(model_name)) {
        checks.push_back(checker::linearizability_check(pairing.operations, *model, budget));
        for (Check& check : claimed_order(pairing.operations, model_name)) {
            checks.push_back(std::move(check));
        }
    }
    return checks;
}

}  // namespace squall::harness
