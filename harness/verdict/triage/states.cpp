#include "harness/verdict/triage/states.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <variant>

#include "checker/catalogue.hpp"
#include "harness/verdict/triage/client_view.hpp"
#include "harness/verdict/triage/sentences.hpp"
#include "harness/verdict/triage/trace_view.hpp"
#include "harness/verdict/triage/unheard.hpp"
#include "harness/verdict/triage/votes.hpp"
#include "harness/verdict/triage/withheld.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::triage {
namespace {

using checker::Anomaly;
using checker::Check;
using checker::Verdict;

/// Where the check came to light, or whom it concerns.
history::NodeId node_of(const Check& check) {
    return check.node != 0 ? check.node : check.traced.empty() ? 0 : check.traced.front().node;
}

std::optional<Cause> what_clients_saw(const Results& results,
                                      std::span<const history::Event> events,
                                      const TraceView& traces,
                                      std::span<const NodeMessage> messages) {
    const Check* linearizable = violated_check(results, "linearizable");
    if (linearizable != nullptr && linearizable->anomaly == Anomaly::failed_took_effect) {
        return Cause{linearizable->name, std::string(in_words(*linearizable->anomaly))};
    }
    if (traces.empty()) {
        return std::nullopt;
    }
    const ClientView clients(events, traces, messages);
    if (const auto node = clients.acknowledged_uncommitted()) {
        return Cause{"linearizable", "acknowledged before it was committed", *node};
    }
    if (auto behind = clients.read_behind(linearizable)) {
        return Cause{
            "linearizable", std::move(behind->words), behind->node, std::move(behind->account)};
    }
    if (workloads::uses(results.plan.workload, workloads::Interface::queues) &&
        linearizable != nullptr && linearizable->anomaly == Anomaly::took_effect_twice) {
        return Cause{"linearizable", "an element was delivered twice"};
    }
    // A stale read shares its position with a write, as every read does.
    const Check* order = violated_check(results, "claimed-order");
    if (order != nullptr && !clients.blames_stale_read(*order)) {
        return Cause{"linearizable",
                     clients.place_taken(*order) ? "acknowledged at the place of something else"
                                                 : "took effect where it was not acknowledged",
                     0,
                     std::string(sentence_for(order->name,
                                              order->anomaly ? in_words(*order->anomaly) : ""))};
    }
    return std::nullopt;
}

/// Somebody is there and is sent nothing, whatever is seen of it.
bool kept_from_a_follower(const Results& results, const NodesSaid& nodes) {
    constexpr int timeouts = 2;
    return withheld_entries(
        nodes.records, nodes.messages, timeouts * results.plan.timing.election_max);
}

bool led_on_unheard(const Results& results, const NodesSaid& nodes) {
    // A leader's clock may run slowly for a while.
    constexpr int timeouts = 3;
    return led_unheard(nodes.records,
                       nodes.messages,
                       results.plan.nodes,
                       timeouts * results.plan.timing.election_max);
}

bool lacked_votes(const Results& results, const TraceView& traces) {
    if (!results.plan.has(results.command == "sim" ? Ability::full_record
                                                   : Ability::strict_traces)) {
        // Another Raft may trace no votes, or change its members without tracing them.
        if (!traces.has<checker::TraceHardState>() ||
            (changes_members(results.plan) && !traces.has<checker::TraceConfiguration>())) {
            return false;
        }
        // The checker has then counted the votes, and allowed for those that a later term replaced.
        if (traces.tells_matches() && violated_check(results, "election-safety") == nullptr) {
            return false;
        }
    }
    return traces.led_without_majority();
}

std::string how_elected(std::span<const checker::TraceRecord> records) {
    // Behind in both ways is what every rule that is too weak lets pass.
    return voted_for_behind(records) == LogBehind::in_term ? ", elected in spite of its last term"
                                                           : ", elected in spite of its length";
}

/// The group goes by all votes of the run. The headline needs an election that was won wrongly:
/// that of the blamed leader, or an earlier one from whose winner it may have inherited its log.
Cause incomplete_leader(const Check& violation, std::span<const checker::TraceRecord> records) {
    Cause cause{violation.name, "led without a committed entry" + how_elected(records)};
    for (const checker::TraceRecord& record : records) {
        const auto* role = std::get_if<checker::TraceRole>(&record.body);
        if (role == nullptr || role->role != "leader" ||
            std::ranges::count(violation.traced, checker::TraceEventId::of(record)) == 0) {
            continue;
        }
        cause.node = record.node;
        if (const auto election = last_wrong_election(records, role->term)) {
            cause.node = election->leader;
            cause.account =
                election->older
                    ? "{} was elected although its last entry was older than that of a voter"
                    : "{} was elected although its log was shorter than that of a voter";
        }
    }
    return cause;
}

Cause diverged_state(const Check& violation, const TraceView::Divergence& divergence) {
    Cause cause{violation.name,
                divergence.from_snapshot != 0
                    ? "a state that began from a snapshot became another one"
                    : "the same entries made another state",
                divergence.from_snapshot};
    if (!divergence.same_entry) {
        cause.account = "different entries at one index were applied";
    }
    return cause;
}

/// The check names no node if no write was committed, or if the members were not restored.
Cause stuck_cluster(const Check& violation, const Plan& plan, const TraceView& traces) {
    if (traces.members_missing()) {
        return {violation.name, "the members are not those that the leader was asked for"};
    }
    Cause cause{violation.name, "no write is taken"};
    if (changes_members(plan)) {
        cause.account =
            "after healing, the cluster accepts no writes or does not restore its members";
    }
    return cause;
}

}  // namespace

Cause cause_of(const Results& results,
               const Check& violation,
               std::span<const history::Event> events,
               const NodesSaid& nodes) {
    const std::span<const checker::TraceRecord> records = nodes.records;
    const bool simulated = results.command == "sim";
    const TraceView traces(
        records, results.plan.nodes, simulated ? 0 : results.monotonic_origin.count());
    const Check* certificate = violated_check(results, "commit-certificate");
    if (certificate != nullptr && certificate->detector != "messages" &&
        certificate->anomaly == Anomaly::committed_without_majority) {
        return {
            certificate->name, std::string(in_words(*certificate->anomaly)), node_of(*certificate)};
    }
    const bool durability = violation.name.starts_with("durable") || violation.name == "no-crash";
    if (!durability && lacked_votes(results, traces)) {
        return {"election-safety", "led without a majority of votes"};
    }
    if (violation.name == "linearizable" || violation.name == "claimed-order") {
        if (auto seen = what_clients_saw(results, events, traces, nodes.messages)) {
            return *seen;
        }
    }
    if (violation.name == "leader-completeness") {
        return incomplete_leader(violation, records);
    }
    if (violation.name == "durable-hard-state") {
        return {violation.name, "recovered less than was durable", node_of(violation)};
    }
    if (violation.name == "applied-hash") {
        if (const auto divergence = traces.divergence()) {
            return diverged_state(violation, *divergence);
        }
    }
    if (checker::is_of_service(violation.name) && led_on_unheard(results, nodes)) {
        return {"progress", "a leader that hears no majority goes on leading"};
    }
    if (checker::is_of_service(violation.name) && kept_from_a_follower(results, nodes)) {
        return {"progress", "a leader does not send its entries to a node that follows it"};
    }
    if (violation.anomaly == Anomaly::behind_while_idle) {
        return {violation.name, "a node does not catch up without new requests", violation.node};
    }
    if (violation.anomaly == Anomaly::rival_leaders) {
        return {violation.name, ""};
    }
    if (violation.name == "convergence" && violation.anomaly) {
        return {violation.name,
                violation.anomaly == Anomaly::nobody_served ? "no node took over"
                                                            : "neither served nor redirected",
                violation.node};
    }
    if (violation.name == "convergence" && violation.node == 0 && !traces.empty()) {
        return stuck_cluster(violation, results.plan, traces);
    }
    if (violation.name == "convergence") {
        if (const auto trouble = traces.trouble(violation.node, results.plan.compaction_margin())) {
            return {violation.name, "a node " + *trouble + " does not catch up", violation.node};
        }
    }
    return {violation.name, "", node_of(violation)};
}

const Check* violated_check(const Results& results, std::string_view name) {
    const auto found = std::ranges::find_if(results.checks, [&](const Check& check) {
        return check.name == name && check.verdict == Verdict::invalid;
    });
    return found == results.checks.end() ? nullptr : &*found;
}

}  // namespace squall::harness::triage
