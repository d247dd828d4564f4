#include "harness/verdict/triage/outage.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "history/notes.hpp"

namespace squall::harness::triage {
namespace {

/// A healthy recovery may need a few elections or snapshots, but not so many.
constexpr int repeats_of_a_loop = 5;

struct OutageSpan {
    Time from{};
    Time to = Time::max();
};

OutageSpan outage_span(const checker::Check& violation,
                       std::span<const history::Event> events,
                       Duration bound) {
    OutageSpan span;
    const bool bounded = violation.name == "availability" && !violation.evidence.empty();
    for (const history::Event& event : events) {
        if (bounded ? event.index == violation.evidence.front()
                    : history::begins(event, history::RunPhase::settle)) {
            span.from = event.time;
        }
        if (bounded && event.index == violation.evidence.back()) {
            span.to = event.time;
        }
    }
    // A late recovery says nothing about the outage.
    if (violation.name == "progress" && violation.node == 0) {
        span.to = span.from + bound;
    }
    return span;
}

/// What one node has traced up to the end of the outage. The counts cover only the outage.
struct NodeInOutage {
    std::uint64_t led_term = 0;  ///< 0: it does not lead.
    bool voter = true;
    int elections = 0;
    int snapshots = 0;

    void add(const checker::TraceRecord& record, bool during) {
        if (const auto* role = std::get_if<checker::TraceRole>(&record.body)) {
            const std::uint64_t term = role->role == "leader" ? role->term : 0;
            elections += during && term > led_term ? 1 : 0;
            led_term = term;
        } else if (std::holds_alternative<checker::TraceInit>(record.body)) {
            led_term = 0;
        } else if (const auto* snapshot = std::get_if<checker::TraceSnapshot>(&record.body)) {
            snapshots += during && snapshot->installed ? 1 : 0;
        } else if (const auto* members = std::get_if<checker::TraceConfiguration>(&record.body)) {
            voter = std::ranges::count(members->voters, record.node) > 0 ||
                    std::ranges::count(members->outgoing, record.node) > 0;
        }
    }
};

/// The trace of a leader that is down or isolated may still end with that role.
bool is_heard(NodeId node, const OutageSpan& span, std::span<const NodeMessage> messages) {
    bool others = false;
    for (const NodeMessage& message : messages) {
        if (message.client < 0 && message.fate == Fate::arrived && message.sent > span.from &&
            message.sent <= span.to) {
            if (message.from == node) {
                return true;
            }
            others = true;
        }
    }
    return !others;
}

/// A node may reject each snapshot without a trace. Chunks within `gap` count once.
bool keeps_receiving_snapshots(NodeId node,
                               const OutageSpan& span,
                               Duration gap,
                               std::span<const NodeMessage> messages) {
    int transfers = 0;
    Time next = span.from;
    for (const NodeMessage& message : messages) {
        if (message.to == node && message.name == "snapshot_chunk" &&
            message.fate == Fate::arrived && message.sent > next && message.sent <= span.to) {
            ++transfers;
            next = message.sent + gap;
        }
    }
    return transfers >= repeats_of_a_loop;
}

std::string usual_error(const OutageSpan& span, std::span<const history::Event> events) {
    std::map<std::string, int> counts;
    for (const history::Event& event : events) {
        // Nodes that the plan leaves down refuse connections, whatever the defect is.
        if (!event.error.empty() && event.error != "connection-refused" && event.time > span.from &&
            event.time <= span.to) {
            ++counts[event.error];
        }
    }
    const auto most = std::ranges::max_element(counts, {}, &decltype(counts)::value_type::second);
    return most == counts.end() ? "" : most->first;
}

}  // namespace

Outage outage_of(const Results& results,
                 const checker::Check& violation,
                 std::span<const history::Event> events,
                 const NodesSaid& nodes) {
    using Leader = Outage::Leader;
    Outage outage;
    const bool of_clients = violation.name == "progress" || violation.name == "availability";
    if (!of_clients && violation.name != "convergence") {
        return outage;
    }
    const OutageSpan span = outage_span(violation, events, results.plan.recovery_bound);
    std::map<NodeId, NodeInOutage> states;
    for (const checker::TraceRecord& record : nodes.records) {
        if (const Time at = Time(record.raw_time_ns) - results.monotonic_origin; at <= span.to) {
            states[record.node].add(record, at > span.from);
        }
        if (std::holds_alternative<checker::TraceRole>(record.body)) {
            outage.leader = Leader::none;
        }
    }
    std::uint64_t term = 0;
    int elections = 0;
    for (const auto& [node, state] : states) {
        elections += state.elections;
        outage.repeated_snapshots |=
            (state.snapshots >= repeats_of_a_loop ||
             keeps_receiving_snapshots(
                 node, span, results.plan.timing.election_max, nodes.messages)) &&
            (violation.node == 0 || violation.node == node);
        if (state.led_term > term && is_heard(node, span, nodes.messages)) {
            term = state.led_term;
            outage.leader = state.voter ? Leader::stable : Leader::removed;
        }
    }
    if (elections >= repeats_of_a_loop) {
        outage.leader = Leader::changing;
    }
    if (of_clients && (outage.leader == Leader::stable || outage.leader == Leader::unknown)) {
        outage.error = usual_error(span, events);
    }
    return outage;
}

std::string to_text(const Outage& outage) {
    constexpr std::array words{
        "", "no leader", "changing leaders", "removed leader", "stable leader"};
    const std::string leader = words.at(static_cast<std::size_t>(outage.leader));
    return leader + (leader.empty() || outage.error.empty() ? "" : ", ") + outage.error;
}

}  // namespace squall::harness::triage
