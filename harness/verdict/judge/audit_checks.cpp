#include "harness/verdict/judge/audit_checks.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/run/node_names.hpp"
#include "harness/run/serving.hpp"
#include "harness/verdict/judge/definite_rules.hpp"
#include "harness/verdict/judge/element_fates.hpp"
#include "history/fault_rows.hpp"
#include "history/notes.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"
#include "nemesis/targets.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {
namespace {

using checker::Anomaly;
using checker::Check;
using checker::Verdict;
using history::to_seconds;

constexpr std::size_t elements_listed_max = 5;
constexpr std::size_t faults_shown_max = 3;

std::string element_name(const ElementFate& element) {
    return fmt::format(
        "key {} = {}", element.key, history::printable(history::to_text(element.value)));
}

void sort_by_time(std::vector<ElementFate>& elements) {
    std::ranges::stable_sort(elements, {}, &ElementFate::present);
}

/// Adds a line for each of a few elements. Many become ranges of time, with examples. `elements`
/// are sorted by time, and `what` completes "12 writes ...".
template <typename Words>
void list_elements(const std::vector<ElementFate>& elements,
                   const std::string& what,
                   Words words,
                   Check& check) {
    constexpr Duration gap = std::chrono::seconds(1);
    const bool many = elements.size() > elements_listed_max;
    for (std::size_t begin = 0, ranges = 1; many && begin < elements.size(); ++ranges) {
        std::size_t end = begin + 1;
        while (end < elements.size() && (ranges == elements_listed_max ||
                                         elements[end].present - elements[end - 1].present < gap)) {
            ++end;
        }
        check.details.push_back(fmt::format("{} {}, known to exist from {:.3f} s to {:.3f} s",
                                            history::counted(end - begin, "write"),
                                            what,
                                            to_seconds(elements[begin].present),
                                            to_seconds(elements[end - 1].present)));
        begin = end;
    }
    for (std::size_t i = 0; i < (many ? 1 : elements.size()); ++i) {
        check.details.push_back(words(elements[i]) + (many ? "; audit.jsonl has the others" : ""));
    }
}

/// Names the node that acknowledged most of the lost writes while a partition separated it. Returns
/// nothing if there is none.
std::string source_of_losses(const RunRecord& record, const ElementFates& fates) {
    std::set<std::string_view> lost_keys;
    for (const ElementFate& element : fates.lost) {
        lost_keys.insert(element.key);
    }
    std::vector<history::Operation> writes = history::pair(record.audit_events).operations;
    std::erase_if(writes, [&lost_keys](const history::Operation& write) {
        return write.function != "write" || write.outcome != history::Outcome::ok ||
               !lost_keys.contains(write.key);
    });
    for (const history::FaultRow& fault : history::fault_rows(record.events)) {
        if (fault.skipped || fault.name != "partition") {
            continue;
        }
        for (const history::FaultTarget& target : fault.targets) {
            const auto during = std::ranges::count_if(writes, [&](const history::Operation& write) {
                return write.node == target.node && write.invoked_at >= fault.begin &&
                       write.completed_at <= fault.end.value_or(Time::max());
            });
            if (2 * static_cast<std::size_t>(during) > fates.lost.size()) {
                return NodeNames(record.plan)
                    .in(fmt::format("writes were lost that n{} had acknowledged during \"{}\"",
                                    target.node,
                                    fault.detail));
            }
        }
    }
    return {};
}

/// Names the fault that ends the losses: it took nodes down after the last lost write, and before
/// any later write that survived. Returns nothing if there is none.
std::string end_of_losses(const RunRecord& record, const ElementFates& fates) {
    const Time last = fates.lost.back().present;
    Time next = last + 2 * record.plan.timing.election_max;
    for (const Time acknowledged : fates.verified_at) {
        next = acknowledged > last ? std::min(next, acknowledged) : next;
    }
    for (const history::FaultRow& fault : history::fault_rows(record.events)) {
        // A response may still be on its way when its node goes down.
        constexpr Duration in_flight = std::chrono::milliseconds(20);
        if (!fault.skipped && fault.takes_down() && fault.begin >= last - in_flight &&
            fault.begin <= next) {
            return NodeNames(record.plan)
                .in(fmt::format("acknowledged writes were lost, the last one just before \"{}\"",
                                fault.detail));
        }
    }
    return {};
}

std::string headline_of_losses(const RunRecord& record, const ElementFates& fates) {
    const std::string source = source_of_losses(record, fates);
    return source.empty() ? end_of_losses(record, fates) : source;
}

/// Evidence refers to the main history, which lacks the audit's operations. It is therefore the
/// first faults that may have caused the anomaly, and the start of the final phase.
std::vector<std::uint64_t> faults_since(const RunRecord& record, Time since) {
    std::vector<std::uint64_t> evidence;
    std::map<std::uint64_t, std::uint64_t> begun;
    for (const history::Event& event : record.events) {
        if (event.fault && event.fault->phase == history::FaultPhase::begin) {
            begun[event.fault->id] = event.index;
        } else if (event.fault && event.time >= since && begun.contains(event.fault->id) &&
                   evidence.size() < faults_shown_max) {
            evidence.push_back(begun[event.fault->id]);
        } else if (history::begins(event, history::RunPhase::final_reads)) {
            evidence.push_back(event.index);
            break;
        }
    }
    std::ranges::sort(evidence);
    return evidence;
}

std::string lost_words(const ElementFate& element) {
    return fmt::format("{} was lost between {:.3f} s and {:.3f} s",
                       element_name(element),
                       to_seconds(element.present),
                       to_seconds(element.noticed));
}

std::string stale_words(const ElementFate& element) {
    return fmt::format("{} existed at {:.3f} s, but a read through n{} missed it at {:.3f} s",
                       element_name(element),
                       to_seconds(element.present),
                       element.node,
                       to_seconds(element.noticed));
}

std::string duplicated_words(const ElementFate& element) {
    return fmt::format("{} appeared twice in a read through n{} at {:.3f} s",
                       element_name(element),
                       element.node,
                       to_seconds(element.noticed));
}

std::string unexpected_words(const ElementFate& element) {
    return fmt::format(
        "{} was read through n{} at {:.3f} s, although {}",
        element_name(element),
        element.node,
        to_seconds(element.noticed),
        element.failure == history::never ? "no client had written it" : "its write had failed");
}

/// Returns the rule by which the element's write counted as failed, or nothing.
std::string rule_for(const RunRecord& record, const ElementFate& element) {
    for (const auto* events : {&record.audit_events, &record.events}) {
        if (element.failure < events->size() && (*events)[element.failure].key == element.key &&
            (*events)[element.failure].type == history::EventType::fail) {
            return (*events)[element.failure].text;
        }
    }
    return {};
}

/// Returns whether a correct system may be unable to bring a write to every healed node. Under a
/// weak model, a node that stays cut off may hold the only copy.
bool may_stay_unreplicated(const RunRecord& record) {
    return (record.plan.heal_quorum_only && !record.plan.consistency_model.empty()) ||
           std::ranges::any_of(record.events, [](const history::Event& event) {
               const auto note = history::note_of(event);
               return note && (std::holds_alternative<history::NotUndone>(*note) ||
                               std::holds_alternative<history::BeyondFaultBudget>(*note));
           });
}

Check durability_check(const RunRecord& record, ElementFates& fates) {
    if (!record.plan.consistency_model.empty() && may_stay_unreplicated(record)) {
        fates.undecided += std::exchange(fates.lost, {}).size();
    }

    struct Kind {
        const char* name;
        std::vector<ElementFate>& elements;
        Anomaly anomaly;
        std::string (*words)(const ElementFate&);
    };

    const std::array kinds{
        Kind{"lost", fates.lost, Anomaly::lost_write, lost_words},
        Kind{"unexpected", fates.unexpected, Anomaly::unwritten_value, unexpected_words},
        Kind{"duplicated", fates.duplicated, Anomaly::took_effect_twice, duplicated_words},
        Kind{"stale", fates.stale, Anomaly::stale_read, stale_words}};
    Check check{.name = "durability", .detector = "audit"};
    std::vector<std::string> counts;
    std::string example;
    for (const Kind& kind : kinds) {
        if (kind.elements.empty()) {
            continue;
        }
        sort_by_time(kind.elements);
        counts.push_back(fmt::format("{} {}", kind.elements.size(), kind.name));
        list_elements(kind.elements, kind.name, kind.words, check);
        if (!check.anomaly) {
            const ElementFate& first = kind.elements.front();
            check.anomaly =
                first.failure == history::never ? kind.anomaly : Anomaly::failed_took_effect;
            check.evidence = faults_since(record, first.present);
            example = kind.words(first) + resting_on(rule_for(record, first));
        }
    }
    if (check.anomaly) {
        check.verdict = Verdict::invalid;
        check.headline = fates.lost.empty() ? "" : headline_of_losses(record, fates);
        check.reason = fmt::format("{} with {}; {}",
                                   fmt::join(counts, ", "),
                                   history::counted(fates.acknowledged, "acknowledged write"),
                                   example);
    } else if (fates.acknowledged == 0) {
        check.idle = true;
        check.details = {"not checked: no write to a write-once key, set or list was acknowledged"};
    } else if (fates.undecided > 0) {
        check.verdict = Verdict::unknown;
        check.reason = fmt::format("{} of {} could not be read back",
                                   fates.undecided,
                                   history::counted(fates.acknowledged, "acknowledged write"));
    } else {
        check.details = {history::counted(fates.acknowledged, "acknowledged write") + " read back"};
    }
    return check;
}

/// Returns the last digest of each node if they still differ after the patience, else nothing.
std::map<NodeId, history::Value> differing_digests(std::span<const history::Operation> audit,
                                                   Duration patience) {
    std::map<NodeId, history::Value> last;
    std::set<history::Value> distinct;
    Time since = Time::max();
    for (const history::Operation& operation : audit) {
        if (operation.function != "digest") {
            continue;
        }
        since = std::min(since, operation.invoked_at);
        if (operation.outcome == history::Outcome::ok && !operation.result.is_null() &&
            operation.invoked_at - since >= patience) {
            last[operation.node] = operation.result;
        }
    }
    for (const auto& [node, digest] : last) {
        distinct.insert(digest);
    }
    return distinct.size() > 1 ? last : std::map<NodeId, history::Value>();
}

void report_missing(const RunRecord& record, ElementFates& fates, Check& check) {
    const bool local = !fates.missing_locally.empty();
    auto& missing = local ? fates.missing_locally : fates.missing;
    std::vector<std::string> counts;
    Time first = Time::max();
    for (auto& [node, elements] : missing) {
        sort_by_time(elements);
        first = std::min(first, elements.front().present);
        counts.push_back(
            fmt::format("n{} lacks {}", node, history::counted(elements.size(), "write")));
        list_elements(
            elements,
            fmt::format("missing on n{}", node),
            [](const ElementFate& element) {
                return fmt::format("{} existed at {:.3f} s, but n{} lacked it at {:.3f} s",
                                   element_name(element),
                                   to_seconds(element.present),
                                   element.node,
                                   to_seconds(element.noticed));
            },
            check);
    }
    check.node = missing.begin()->first;
    check.evidence = faults_since(record, first);
    check.reason = fmt::format("{} that other reads return, {}",
                               fmt::join(counts, " and "),
                               local ? fmt::format("by local reads {:g} s after healing or later",
                                                   to_seconds(record.plan.recovery_bound))
                                     : std::string("in the final reads"));
    bool holes = !fates.missing.empty();
    for (const auto& [node, elements] : fates.missing_locally) {
        const bool skipped = elements.front().present < fates.newest_locally[node];
        holes = holes || skipped;
        if (node == check.node) {
            check.headline = skipped ? "{} skipped writes: its replica holds later ones"
                                     : "{} stayed behind: its replica lacks the latest writes";
        }
        check.reason += skipped ? fmt::format("; n{} has holes: it holds later writes", node)
                                : fmt::format("; n{} is behind: it holds no later write", node);
    }
    // Load can delay a replica, but cannot make it skip a write.
    if (!holes &&
        checker::is_long_stall(record.lag.loop_lag_recovery_max, record.plan.recovery_bound)) {
        check.verdict = Verdict::unknown;
        check.reason += ", but the machine stalled";
    }
}

Check replicas_check(const RunRecord& record,
                     std::span<const history::Operation> audit,
                     ElementFates& fates) {
    Check check{.name = "replicas", .detector = "audit", .verdict = Verdict::invalid};
    const auto digests = differing_digests(audit, record.plan.recovery_bound);
    if (!fates.missing.empty() || !fates.missing_locally.empty()) {
        report_missing(record, fates, check);
    } else if (!digests.empty()) {
        check.reason = fmt::format("the nodes' digests still differ {:g} s after the last write",
                                   to_seconds(record.plan.recovery_bound));
        check.evidence = faults_since(record, Time{});
        for (const auto& [node, digest] : digests) {
            check.details.push_back(
                fmt::format("n{}: {}", node, history::printable(history::to_text(digest))));
        }
    } else if (!record.replicas.difference.empty()) {
        check.reason = fmt::format("the replicas still differ {:g} s after the final reads: {}",
                                   to_seconds(record.plan.recovery_bound),
                                   record.replicas.difference);
        check.evidence = faults_since(record, Time{});
    } else if (!record.replicas.unanswered.empty()) {
        check.verdict = Verdict::unknown;
        check.reason = fmt::format("{} did not respond to local reads or digest requests",
                                   nemesis::to_text(record.replicas.unanswered));
    } else if (record.replicas.differed && record.replicas.interrupted) {
        check.verdict = Verdict::unknown;
        check.reason = "the replicas still differed when the run was interrupted";
    } else {
        check.verdict = Verdict::valid;
        check.idle = record.replicas.method == ReplicaMethod::none;
        check.details = {check.idle ? "not checked: the replicas were not compared"
                                    : "compared " + nemesis::to_text(record.replicas.compared)};
    }
    if (check.verdict == Verdict::invalid && fates.missing.empty() &&
        may_stay_unreplicated(record)) {
        check.verdict = Verdict::unknown;
        check.reason += ", but not every node was healed";
    }
    return check;
}

}  // namespace

AuditVerdict judge_audit(const RunRecord& record,
                         std::span<const history::Operation> operations,
                         bool complete) {
    const Plan& plan = record.plan;
    if (!plan.audit) {
        return {};
    }
    std::vector<history::Operation> audit = history::pair(record.audit_events).operations;
    if (plan.audit_workload_keys) {
        // The run has compared these reads, whose keys are not written once.
        std::set<std::string_view> keys;
        std::ranges::transform(operations, std::inserter(keys, keys.end()), [](const auto& each) {
            return std::string_view(each.key);
        });
        std::erase_if(audit, [&keys](const auto& each) {
            return each.function == "local-read" && keys.contains(each.key);
        });
    }
    if (!plan.model_program.empty()) {
        // Only the model knows what a read may return, but digests must agree under any model.
        ElementFates none;
        const Check digests = replicas_check(record, audit, none);
        const bool compared = complete && record.replicas.method == ReplicaMethod::digests;
        return compared || digests.verdict == Verdict::invalid ? AuditVerdict{.checks = {digests}}
                                                               : AuditVerdict{};
    }
    const ElementRules rules{.reads_may_lag = !plan.consistency_model.empty(),
                             .patience = plan.recovery_bound};
    ElementFates fates;
    account_for_elements(audit, rules, fates);
    if (plan.workload == "set" || plan.workload == "append") {
        account_for_elements(operations, rules, fates);
    }
    AuditVerdict verdict{{durability_check(record, fates), replicas_check(record, audit, fates)},
                         fates.acknowledged,
                         fates.verified,
                         fates.verified_at};
    if (!complete) {
        std::erase_if(verdict.checks,
                      [](const Check& check) { return check.verdict != Verdict::invalid; });
    }
    return verdict;
}

checker::RecoveryWrites recovery_writes(const RunRecord& record) {
    checker::RecoveryWrites writes;
    const auto settle = std::ranges::find_if(record.events, [](const history::Event& event) {
        return history::begins(event, history::RunPhase::settle);
    });
    // A correct lock service may refuse every acquisition for longer than the bound.
    const bool by_keys = std::ranges::any_of(record.audit_events, is_write);
    const bool by_workload = !by_keys && !record.plan.operations &&
                             !workloads::uses(record.plan.workload, workloads::Interface::locks);
    if (settle == record.events.end() || (!by_keys && !by_workload)) {
        return writes;
    }
    std::set<ClientId> open;  // Their writes were invoked after healing.
    for (const history::Event& event : by_workload ? record.events : record.audit_events) {
        if (event.type == history::EventType::invoke) {
            open.erase(event.client);
            if (event.time >= settle->time && !event.final_read && is_write(event)) {
                ++writes.asked;
                open.insert(event.client);
            }
        } else if (is_successful_write(event)) {
            writes.ever = true;
            if (!writes.succeeded && open.contains(event.client)) {
                writes.succeeded = event.time;
            }
        }
    }
    return writes;
}

}  // namespace squall::harness
