#include "harness/verdict/triage/period_messages.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "harness/run/run.hpp"
#include "history/assert.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness::triage::stages {
namespace {

/// Returns the part of the name that a request shares with its response.
std::string_view family_of(const NodeMessage& message) {
    return std::string_view(message.name).substr(0, message.name.find('_'));
}

/// Returns the messages in the opposite direction that have the type of a response to the request.
Messages responses_for(const NodeMessage& request, const PeriodMessages& judged) {
    return only(judged.between(request.to, request.from), [&](const NodeMessage& message) {
        return message.opaque()
                   ? is_from_leader(request)
                   : message.name.ends_with("_reply") && family_of(message) == family_of(request);
    });
}

/// Returns null if there is no response, or if several messages could be the response.
///
/// Tokens may be absent or repeat, so messages with the same token are paired in the order of
/// arrival. An ignored request would shift all later pairs. A pair therefore counts only if, at
/// some time after it, every request has had a response.
const NodeMessage* response_to(const NodeMessage& request, const PeriodMessages& judged) {
    SQUALL_ASSERT(has_arrived(request));
    // Without a token, an unrecognized message need not be a response at all.
    const Messages responses = only(responses_for(request, judged), [&](const NodeMessage& each) {
        return each.token == request.token && (each.token || !each.opaque());
    });
    std::set<std::string_view> answered;
    for (const NodeMessage* message : judged.between(request.to, request.from)) {
        answered.insert(family_of(*message));
    }
    // Some Rafts answer heartbeats and snapshots with append responses.
    const auto competes = [&](const NodeMessage& other) {
        return other.name == request.name || (is_from_leader(request) && is_from_leader(other) &&
                                              !answered.contains(family_of(other)));
    };
    Messages requests =
        only(judged.between(request.from, request.to), [&](const NodeMessage& each) {
            return has_arrived(each) && competes(each) && each.token == request.token;
        });
    std::ranges::stable_sort(requests, {}, &NodeMessage::received);
    const NodeMessage* found = nullptr;
    auto oldest = requests.cbegin();  // The oldest request without a response.
    for (const NodeMessage* response : responses) {
        const auto is_open = [&] {
            return oldest != requests.cend() && (*oldest)->received <= response->sent;
        };
        if (is_open() && *oldest++ == &request) {
            found = response;
        }
        if (found != nullptr && !is_open()) {
            return found;
        }
    }
    return nullptr;
}

}  // namespace

bool is_from_leader(const NodeMessage& message) {
    return !message.opaque() && (message.name == "append_request" || message.name == "heartbeat" ||
                                 message.name == "snapshot_chunk");
}

bool has_unrecognized(const Messages& messages) {
    return std::ranges::any_of(messages, &NodeMessage::opaque);
}

bool has_arrived(const NodeMessage& message) {
    return message.fate == Fate::arrived;
}

Messages named(const Messages& messages, std::string_view name) {
    return only(messages, [name](const NodeMessage& message) { return message.name == name; });
}

PeriodMessages::PeriodMessages(const Plan& run_plan,
                               JudgedPeriod judged,
                               std::span<const NodeMessage> all)
    : plan(run_plan), period(std::move(judged)) {
    for (const NodeMessage& message : all) {
        if (message.copy || message.sent > period.to) {
            continue;
        }
        if (message.sent <= period.from) {
            before.push_back(&message);
        } else if (message.client >= 0) {
            of_clients.push_back(&message);
        } else if (is_active(message.from)) {
            during.push_back(&message);
        } else if (is_from_leader(message) || message.name == "vote_request") {
            // A node whose pause ends the period sends at its last instant.
            disturbed = disturbed || message.sent < period.to;
        }
    }
}

bool PeriodMessages::is_active(NodeId node) const {
    return std::ranges::contains(period.active, node);
}

bool PeriodMessages::is_majority(std::size_t count) const {
    return !changes_members(plan) && count >= nemesis::majority_of(plan.nodes);
}

Messages PeriodMessages::between(NodeId from, NodeId to) const {
    return only(during, [=](const NodeMessage& message) {
        return message.from == from && message.to == to;
    });
}

Stoppage PeriodMessages::with_round(Stoppage stoppage, const Messages& requests) const {
    constexpr std::size_t candidates_max = 10;
    // A paused node cannot respond, so its requests show nothing.
    Messages arrived = only(requests, [this](const NodeMessage& request) {
        return has_arrived(request) && is_active(request.to);
    });
    if (arrived.empty()) {
        return stoppage;
    }
    // The responses to the last requests may come after the period.
    const auto candidates = arrived | std::views::reverse |
                            std::views::drop(std::min(arrived.size(), several) - 1) |
                            std::views::take(candidates_max);
    const auto paired = std::ranges::find_if(candidates, [this](const NodeMessage* each) {
        return response_to(*each, *this) != nullptr;
    });
    stoppage.is_paired = paired != candidates.end();
    if (stoppage.is_paired) {
        stoppage.round = {*paired, response_to(**paired, *this)};
    } else {
        stoppage.round = {candidates.front()};
        const Messages responses = responses_for(*candidates.front(), *this);
        const auto next = std::ranges::lower_bound(
            responses, candidates.front()->received, {}, &NodeMessage::sent);
        if (next != responses.end()) {
            stoppage.round.push_back(*next);
        }
    }
    const NodeMessage& request = *stoppage.round.front();
    stoppage.repeats = only(arrived, [&request](const NodeMessage& other) {
                           return other.from == request.from && other.to == request.to &&
                                  other.name == request.name && other.term == request.term &&
                                  other.index == request.index;
                       }).size();
    return stoppage;
}

}  // namespace squall::harness::triage::stages
