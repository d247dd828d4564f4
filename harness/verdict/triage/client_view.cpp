#include "harness/verdict/triage/client_view.hpp"

#include <algorithm>
#include <cstddef>

#include "harness/verdict/triage/confirmation.hpp"

namespace squall::harness::triage {
namespace {

using history::Operation;
using history::Outcome;

bool is_read(const Operation& operation) {
    return operation.function == "read";
}

bool has_place(const Operation& operation) {
    return operation.outcome == Outcome::ok && operation.position.has_value();
}

bool is_blamed(const Operation& operation, const checker::Check* check) {
    return check != nullptr &&
           std::ranges::find(check->evidence, operation.invoked) != check->evidence.end();
}

}  // namespace

ClientView::ClientView(std::span<const history::Event> events,
                       const TraceView& traces,
                       std::span<const NodeMessage> messages)
    : operations_(history::pair(events).operations), traces_(traces), messages_(messages) {}

std::optional<NodeId> ClientView::acknowledged_uncommitted() const {
    if (!traces_.tells_commits()) {
        return std::nullopt;
    }
    const auto early = std::ranges::find_if(operations_, [&](const Operation& operation) {
        return has_place(operation) && !is_read(operation) &&
               !traces_.committed(operation.position->index, operation.completed_at);
    });
    return early == operations_.end() ? std::nullopt : std::optional(early->node);
}

std::optional<ServedBehind> ClientView::read_behind(const checker::Check* check) const {
    const auto is_behind = [&](const Operation& read) {
        return is_read(read) && read.outcome == Outcome::ok &&
               (read.position ? went_back(read) : is_blamed(read, check));
    };
    // The one that the check speaks of, if possible: readers see both names side by side.
    // Without positions it is the last one, because earlier reads show the newer value.
    auto behind = operations_.end();
    for (auto read = operations_.begin(); read != operations_.end(); ++read) {
        if (is_blamed(*read, check) && is_behind(*read) &&
            (behind == operations_.end() ||
             (!read->position && read->completed > behind->completed))) {
            behind = read;
        }
    }
    if (behind == operations_.end()) {
        behind = std::ranges::find_if(operations_, is_behind);
    }
    if (behind == operations_.end()) {
        return std::nullopt;
    }
    if (messages_.empty() && !traces_.tells_roles(behind->node)) {
        return std::nullopt;
    }
    const std::string server =
        any_node_serves() ? std::string(no_leader_words) : server_of(*behind);
    return ServedBehind{
        std::string(read_behind_words) + server, behind->node, account_of(*behind, server, check)};
}

bool ClientView::blames_stale_read(const checker::Check& check) const {
    return std::ranges::any_of(operations_, [&](const Operation& read) {
        return is_read(read) && has_place(read) && is_blamed(read, &check) && went_back(read);
    });
}

/// The group is chosen from the whole run, but the headline speaks of this read.
std::optional<std::string> ClientView::account_of(const Operation& read,
                                                  const std::string& server,
                                                  const checker::Check* check) const {
    if (!read.position && (check == nullptr || check->anomaly != checker::Anomaly::stale_read)) {
        return "";  // The read is part of a counterexample, but it need not be stale.
    }
    const auto how = confirmation_of(read, messages_);
    if (!how && !traces_.tells_roles(read.node)) {
        return "{} returned stale data";
    }
    const bool led =
        traces_.role(read.node, how ? how->answered_at : read.completed_at).role == "leader";
    if (how && !how->by_leader && !led) {
        return "{} served a read from its local state, although it was not the leader";
    }
    if (server != no_leader_words) {
        return std::nullopt;
    }
    // Without messages, the node may have forwarded the read.
    return led ? "leader {} returned stale data"
               : "{} returned stale data, and was not the leader when the read completed";
}

bool ClientView::place_taken(const checker::Check& check) const {
    const Operation* last = nullptr;
    for (const Operation& operation : operations_) {
        if (has_place(operation) && is_blamed(operation, &check)) {
            last = &operation;
        }
    }
    return last != nullptr && std::ranges::any_of(operations_, [&](const Operation& other) {
               return &other != last && has_place(other) && !is_read(other) &&
                      other.position->index == last->position->index;
           });
}

/// Whoever answers without leading may answer while it leads, too: one read may not show it.
bool ClientView::any_node_serves() const {
    constexpr std::size_t reads_max = 2000;  // The last ones, which are read everywhere.
    std::size_t looked_at = 0;
    for (auto read = operations_.rbegin(); read != operations_.rend(); ++read) {
        if (!is_read(*read) || read->outcome != Outcome::ok) {
            continue;
        }
        const auto how = confirmation_of(*read, messages_);
        if (how && !how->by_leader && traces_.role(read->node, how->answered_at).role != "leader") {
            return true;
        }
        if (++looked_at == reads_max) {
            break;
        }
    }
    return false;
}

/// How a leader came to answer.
std::string ClientView::server_of(const Operation& read) const {
    if (const auto how = confirmation_of(read, messages_)) {
        const std::uint32_t others = traces_.others_needed();
        if (how->by_leader) {
            return "a follower that had asked the leader";
        }
        if (others > 0 && !how->asked_others) {
            return "a leader that asked nobody";
        }
        if (how->told_by < others) {
            return "a leader that no majority had answered";
        }
        return unconfirmed(read.node, how->came_at, how->answered_at)
                   ? "a leader that had committed nothing yet"
                   : "the leader";
    }
    if (traces_.role(read.node, read.completed_at).role != "leader") {
        return std::string(no_leader_words);
    }
    if (traces_.deposed(read.node, read.completed_at)) {
        return "a leader of an earlier term";
    }
    return unconfirmed(read.node, read.invoked_at, read.completed_at)
               ? "a leader that had committed nothing yet"
               : "the leader";
}

/// At some time between the two nothing was committed yet by the node as the leader of its term.
bool ClientView::unconfirmed(NodeId node, history::Time from, history::Time until) const {
    const RoleAt before = traces_.role(node, from);
    const RoleAt after = traces_.role(node, until);
    return after.unconfirmed || before.unconfirmed || before.term != after.term ||
           before.role != "leader";
}

bool ClientView::went_back(const Operation& read) const {
    return std::ranges::any_of(operations_, [&](const Operation& before) {
        return has_place(before) && before.completed < read.invoked &&
               before.position->index > read.position->index;
    });
}

}  // namespace squall::harness::triage
