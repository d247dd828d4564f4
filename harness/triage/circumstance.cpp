#include "harness/triage/circumstance.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/triage/service_view.hpp"
#include "history/fault_rows.hpp"
#include "history/operation.hpp"

namespace squall::harness::triage {
namespace {

using history::NodeId;
using history::Operation;

/// The answer that cannot be explained, and the latest mutation before it that it contradicts.
struct Wrong {
    std::optional<Operation> answer;
    std::optional<Operation> before;
};

/// Returns whether `answer` shows the value or element of `mutation`.
bool shows(const Operation& answer, const Operation& mutation) {
    const history::Value::List* pair = mutation.argument.as_list();
    const history::Value& value =
        pair != nullptr && !pair->empty() ? pair->back() : mutation.argument;
    const history::Value::List* elements = answer.result.as_list();
    return elements != nullptr
               ? std::ranges::count(*elements, value) > 0
               : mutation.function != "add" && !value.is_null() && answer.result == value;
}

/// A counterexample also holds writes that were seen, and violations in which none is missing.
bool was_missed(const Operation& mutation,
                const Operation& answer,
                const checker::Check& violation) {
    const bool misses = violation.anomaly == checker::Anomaly::stale_read ||
                        violation.anomaly == checker::Anomaly::lost_write;
    return misses && mutation.applied != false && mutation.completed < answer.invoked &&
           !shows(answer, mutation);
}

Wrong wrong_of(const checker::Check& violation, std::span<const Operation> operations) {
    Wrong wrong;
    const std::set<std::uint64_t> blamed(violation.evidence.begin(), violation.evidence.end());
    for (const Operation& operation : operations) {
        if (!blamed.contains(operation.invoked) || operation.outcome != history::Outcome::ok) {
            continue;
        }
        if (wrong.answer && wrong.answer->function != "read") {
            wrong.before = std::move(wrong.answer);
        }
        wrong.answer = operation;
    }
    if (wrong.before && wrong.answer && !was_missed(*wrong.before, *wrong.answer, violation)) {
        wrong.before.reset();
    }
    return wrong;
}

std::string words_of_nodes(const std::set<NodeId>& nodes, const NodeNames& names) {
    std::vector<std::string> words;
    words.reserve(nodes.size());
    for (const NodeId node : nodes) {
        words.push_back(names.name(node));
    }
    const std::string last = words.back();
    words.pop_back();
    return words.empty() ? last : fmt::format("{} and {}", fmt::join(words, ", "), last);
}

std::set<NodeId> nodes_of(const history::FaultRow& fault) {
    std::set<NodeId> nodes;
    for (const history::FaultTarget& target : fault.targets) {
        nodes.insert(target.node);
    }
    return nodes;
}

struct FaultsAround {
    /// The latest that hit the node which answered, and spared others.
    const history::FaultRow* near = nullptr;
    std::set<NodeId> killed;  ///< Since the write that is missing.
    bool without_power = false;
};

/// `patience`: for how long a fault that has ended still counts.
FaultsAround faults_around(const Operation& answer,
                           const std::optional<Operation>& before,
                           const std::vector<history::FaultRow>& faults,
                           history::Duration patience,
                           std::uint32_t cluster) {
    FaultsAround around;
    for (const history::FaultRow& fault : faults) {
        if (fault.skipped || fault.begin > answer.completed_at) {
            continue;
        }
        const std::set<NodeId> nodes = nodes_of(fault);
        const bool counts = !fault.end || answer.invoked_at - *fault.end <= patience;
        if (counts && nodes.contains(answer.node) && nodes.size() < cluster) {
            around.near = &fault;
        }
        const bool power = fault.cuts_power();
        if ((power || fault.name == "kill") && before && fault.begin >= before->invoked_at) {
            around.killed.insert(nodes.begin(), nodes.end());
            around.without_power = around.without_power || power;
        }
    }
    return around;
}

/// By who took the writes at the time; empty where that says nothing.
std::string words_of_roles(const Operation& answer,
                           const std::optional<Operation>& contradicted,
                           Later later,
                           const ServiceView& service,
                           const NodeTiming& timing,
                           const NodeNames& names) {
    const history::Duration around = 2 * timing.election_max;
    if (service.any_node_writes()) {
        return "";
    }
    if (const auto two = service.two_writers(answer.completed_at, around, timing.election_min)) {
        return fmt::format("{} and {} accepted writes at the same time",
                           names.name(two->first),
                           names.name(two->second));
    }
    const NodeId writer = service.writer_at(answer.completed_at);
    const std::string node = names.name(answer.node);
    if (writer != answer.node && writer != 0 && later != Later::gone) {
        if (contradicted && contradicted->node == writer && !service.any_node_reads() &&
            service.next_writer(answer.completed_at) == answer.node) {
            return fmt::format(
                "{} responded before it had learned of a write that {} had acknowledged",
                node,
                names.name(writer));
        }
        const bool deposed =
            !service.any_node_reads() && service.wrote_earlier(answer.node, answer.completed_at);
        return deposed ? fmt::format("{} kept serving requests after {} had taken over",
                                     node,
                                     names.name(writer))
                       : fmt::format("{} responded while {} was accepting the writes",
                                     node,
                                     names.name(writer));
    }
    if (!contradicted || contradicted->node == 0) {
        return "";
    }
    if (contradicted->node == answer.node) {
        const bool led_since = writer == answer.node && service.writer_since(answer.completed_at) <
                                                            contradicted->completed_at;
        return led_since ? fmt::format("{} missed a write that it had acknowledged itself", node)
                         : "";
    }
    const std::string before = names.name(contradicted->node);
    if (later == Later::seen) {
        return fmt::format(
            "{} responded before it had learned of a write that {} had acknowledged", node, before);
    }
    return later == Later::gone
               ? fmt::format("{} acknowledged a write that {} did not have", before, node)
               : "";
}

}  // namespace

Circumstance circumstance_of(const checker::Check& violation,
                             std::span<const history::Event> events,
                             const NodeTiming& timing,
                             const NodeNames& names) {
    const std::vector<Operation> operations = history::pair(events).operations;
    const Wrong wrong = wrong_of(violation, operations);
    if (!wrong.answer || wrong.answer->node == 0) {
        return {};
    }
    const Operation& answer = *wrong.answer;
    const history::Duration patience = 2 * timing.election_max;
    Later later =
        wrong.before ? what_became_of(*wrong.before, answer, operations, patience) : Later::unknown;
    const std::vector<history::FaultRow> faults = history::fault_rows(events);
    const auto [near, killed, without_power] =
        faults_around(answer, wrong.before, faults, patience, names.nodes());
    if (names.nodes() == 1 && later == Later::unknown && !killed.empty()) {
        later = Later::gone;  // There is nobody else who could have it.
    }
    const bool lost = later == Later::gone;
    const std::string node = names.name(answer.node);
    const ServiceView service(operations);
    // Who does not lead may just be behind.
    const bool may_lead =
        service.any_node_writes() || service.writer_at(answer.completed_at) == answer.node;
    // One node that is killed loses nothing that others have.
    const bool several = killed.size() > 1;
    const bool enough = several || (killed.size() == 1 && near == nullptr);
    const bool leads_next = service.next_writer(answer.completed_at) == answer.node;
    const bool may_be_lost = later == Later::unknown && (may_lead || (several && leads_next));
    if (enough && (lost || may_be_lost)) {
        return {fmt::format("an acknowledged write was missing after {} had {}",
                            words_of_nodes(killed, names),
                            without_power ? "lost power" : "been killed"),
                lost};
    }
    if (std::string words = words_of_roles(answer, wrong.before, later, service, timing, names);
        !words.empty()) {
        return {std::move(words), lost};
    }
    if (near == nullptr) {
        return {fmt::format(
                    "the response of {} for key {} contradicts other operations", node, answer.key),
                lost};
    }
    const auto end = near->end;
    const bool in_force = !end || *end >= answer.invoked_at;
    // A fault that ended before the write says less than a kill since then.
    if (!killed.empty() && wrong.before && end && *end < wrong.before->invoked_at) {
        return {fmt::format("{} responded after {} had {}",
                            node,
                            words_of_nodes(killed, names),
                            without_power ? "lost power" : "been killed"),
                lost};
    }
    return {fmt::format(
                "{} responded {} \"{}\"", node, in_force ? "during" : "soon after", near->detail),
            lost};
}

}  // namespace squall::harness::triage
