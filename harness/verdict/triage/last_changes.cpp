#include "harness/verdict/triage/last_changes.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include <fmt/format.h>

#include "checker/trace/invariant.hpp"
#include "harness/verdict/triage/judged_period.hpp"
#include "history/fault_rows.hpp"

namespace squall::harness::triage {
namespace {

/// A node and the time in which its state changed.
struct Suspicion {
    NodeId node = 0;
    Time since{};
    Time until{};

    [[nodiscard]] bool covers(Time time) const { return since <= time && time <= until; }

    [[nodiscard]] bool received(const NodeMessage& message) const {
        return message.to == node && message.client < 0 && message.fate == Fate::arrived &&
               !message.opaque() && message.received <= until;
    }
};

bool concerns_log(const checker::Check& check) {
    constexpr auto checks = std::to_array<std::string_view>({"log-rules",
                                                             "log-matching",
                                                             "leader-completeness",
                                                             "leader-append-only",
                                                             "applied-hash",
                                                             "no-crash"});
    constexpr auto rules =
        std::to_array<std::string_view>({"candidate-log", "vote-up-to-date", "persistent-log"});
    return std::ranges::count(checks, check.name) + std::ranges::count(rules, check.rule) > 0;
}

Clue change_at(Time at, NodeId node, const std::string& predicate) {
    return {.label = "before",
            .lines = {fmt::format("n{} {}", node, predicate)},
            .at = at,
            .node = node};
}

/// Returns when the node last accepted new entries, long enough before the violation to have
/// applied them.
Time last_growth(const Suspicion& suspicion,
                 Duration margin,
                 std::span<const NodeMessage> messages) {
    Time offered{};
    Time grown{};
    for (const NodeMessage& message : messages) {
        if (suspicion.received(message) && message.name == "append_request") {
            offered = message.entries > 0 ? message.received : Time{};
        } else if (message.from == suspicion.node && message.name == "append_reply" &&
                   message.agreed && message.sent + margin < suspicion.until) {
            grown = std::max(grown, offered);
        }
    }
    return std::min(grown, suspicion.until - margin);
}

std::optional<Clue> last_snapshot(const Suspicion& suspicion, Time origin, const NodesSaid& nodes) {
    std::optional<Clue> latest;
    for (const NodeMessage& message : nodes.messages) {
        if (suspicion.received(message) && message.name == "snapshot_chunk" &&
            suspicion.covers(message.received)) {
            latest = change_at(
                message.received,
                suspicion.node,
                fmt::format("received a snapshot that n{} had sent {:.3f} s earlier: {}",
                            message.from,
                            history::to_seconds(message.received - message.sent),
                            message.text
                                ? *message.text
                                : fmt::format("index {}",
                                              checker::own_index(message.index, message.origin))));
        }
    }
    if (latest) {
        return latest;
    }
    for (const checker::TraceRecord& record : nodes.records) {
        const auto* snapshot = std::get_if<checker::TraceSnapshot>(&record.body);
        const Time at = Time(record.raw_time_ns) - origin;
        if (snapshot != nullptr && !snapshot->installed && record.node == suspicion.node &&
            suspicion.covers(at)) {
            latest =
                change_at(at,
                          suspicion.node,
                          fmt::format("began a snapshot after applying index {}", snapshot->index));
        }
    }
    return latest;
}

std::optional<Clue> last_overtaken_append(const Suspicion& suspicion,
                                          std::span<const NodeMessage> messages) {
    std::vector<const NodeMessage*> appends;
    for (const NodeMessage& message : messages) {
        if (suspicion.received(message) && message.name == "append_request") {
            appends.push_back(&message);
        }
    }
    std::ranges::stable_sort(appends, {}, &NodeMessage::received);
    const auto end_of = [](const NodeMessage* append) { return append->index + append->entries; };
    std::optional<Clue> latest;
    const NodeMessage* longest = nullptr;
    for (const NodeMessage* append : appends) {
        if (longest == nullptr || append->term > longest->term ||
            (append->term == longest->term && end_of(append) >= end_of(longest))) {
            longest = append;
        } else if (append->term == longest->term && append->sent < longest->sent &&
                   suspicion.covers(append->received)) {
            latest = change_at(append->received,
                               suspicion.node,
                               fmt::format("received an append of n{} that ends at index {}, after "
                                           "a later one that ends at {}",
                                           append->from,
                                           checker::own_index(end_of(append), append->origin),
                                           checker::own_index(end_of(longest), append->origin)));
        }
    }
    return latest;
}

std::optional<Clue> last_restart(const Suspicion& suspicion,
                                 std::span<const history::Event> events) {
    std::optional<Clue> latest;
    for (const history::FaultRow& fault : history::fault_rows(events)) {
        const Time back = std::min(fault.end.value_or(suspicion.until), suspicion.until);
        if (!fault.takes_down() || fault.skipped || fault.begin >= suspicion.until ||
            back < suspicion.since ||
            std::ranges::count(fault.targets, suspicion.node, &history::FaultTarget::node) == 0) {
            continue;
        }
        std::string words = fault.cuts_power()     ? "lost power"
                            : fault.name == "kill" ? "was killed"
                                                   : "was stopped";
        const auto lost = std::ranges::find(fault.lost, suspicion.node, &history::FileLoss::node);
        words += lost == fault.lost.end()
                     ? ""
                     : fmt::format(", and with it unsynced changes of {}", lost->file);
        latest = change_at(fault.begin, suspicion.node, words);
        latest->is_restart = true;
    }
    return latest;
}

}  // namespace

const NodeMessage* quoted_response(const checker::Check& violation,
                                   std::span<const NodeMessage> messages) {
    const auto found = std::ranges::find_if(messages, [&violation](const NodeMessage& message) {
        return message.to == violation.node && message.fate == Fate::arrived &&
               message.name.ends_with("_reply") &&
               std::ranges::any_of(violation.messages, [&message](const auto& quoted) {
                   return quoted.from == message.from && quoted.to == message.to &&
                          quoted.sent == message.sent &&
                          (!message.text || quoted.text == *message.text);
               });
    });
    return found == messages.end() ? nullptr : &*found;
}

std::vector<Clue> last_changes(const Results& results,
                               const checker::Check& violation,
                               Time moment,
                               std::span<const history::Event> events,
                               const NodesSaid& nodes) {
    const bool of_log = concerns_log(violation);
    Suspicion suspicion{.node = violation.node == 0 && !violation.traced.empty()
                                    ? violation.traced.front().node
                                    : violation.node,
                        .since = moment,
                        .until = moment};
    if (suspicion.node == 0 || (!of_log && violation.messages.empty())) {
        return {};
    }
    for (const checker::QuotedMessage& message : violation.messages) {
        if (message.from == suspicion.node) {
            suspicion.since = std::min(suspicion.since, message.sent);
        }
    }
    if (suspicion.since == moment && of_log) {
        suspicion.since = last_growth(suspicion, results.plan.timing.heartbeat, nodes.messages);
    }
    std::vector<Clue> clues;
    const auto add = [&clues](std::optional<Clue> clue) {
        if (clue) {
            clues.push_back(std::move(*clue));
        }
    };
    add(last_restart(suspicion, events));
    // A process does not inherit the mistakes that its predecessor made in memory.
    suspicion.since =
        clues.empty() ? suspicion.since : std::max(suspicion.since, *clues.front().at);
    if (of_log && decoded_until(nodes.messages) >= moment) {
        add(last_snapshot(suspicion, results.monotonic_origin, nodes));
        add(last_overtaken_append(suspicion, nodes.messages));
    }
    std::ranges::stable_sort(clues, {}, &Clue::at);
    return clues;
}

}  // namespace squall::harness::triage
