#include "checker/rules/requests.hpp"

#include <algorithm>

#include "history/assert.hpp"

namespace squall::checker::rules {

Claim keep(const Message& message, Claim request) {
    auto copy = std::make_shared<Message>(message);
    copy->request = std::move(request);
    if (copy->text) {
        copy->entries = std::vector<Entry>();
    }
    return copy;
}

Requests::Key Requests::key_of(const Message& message, NodeId requester, Term term) {
    // Some Rafts acknowledge a snapshot with an append response.
    Family family = Family::log;
    if (message.kind == Kind::vote_request || message.kind == Kind::vote_response) {
        family = message.pre_vote ? Family::pre_vote : Family::vote;
    } else if (message.kind == Kind::heartbeat || message.kind == Kind::heartbeat_response) {
        family = Family::heartbeat;
    }
    return {requester, family, message.token, term};
}

Request& Requests::add(const Message& request,
                       const ClaimedTerm& term,
                       const Acknowledgement& acknowledged) {
    constexpr std::size_t requests_max = 8192;
    if (order_.size() == requests_max) {
        requests_.erase(order_.front());
        order_.pop_front();
    }
    if (request.kind == Kind::heartbeat) {
        Term& earliest = heartbeat_terms_.try_emplace(request.from, request.term).first->second;
        earliest = std::min(earliest, request.term);
    }
    const auto [place, first] = requests_.try_emplace(key_of(request, request.from, request.term));
    Request& known = place->second;
    known.obsolete =
        known.obsolete || request.sent < newest_ || (!first && request.sent == known.latest->sent);
    newest_ = std::max(newest_, request.sent);
    known.latest = keep(request);
    known.term_before_latest = term;
    if (first) {
        order_.push_back(place->first);
        known.first = known.latest;
        known.log = request.log;
        known.term_before = term;
        known.acknowledged_before = acknowledged;
    }
    SQUALL_ASSERT(order_.size() == requests_.size());
    // The response to a chunk may only acknowledge its receipt.
    const bool chunk = request.kind == Kind::snapshot;
    if (chunk || known.log != request.log) {
        known.log.reset();
    }
    const Index end = request.log ? request.log->index + request.entries.size() : 0;
    known.end_min = std::min(known.end_min, chunk ? 0 : end);
    known.end_max = std::max(known.end_max, request.log ? end : any_index);
    return known;
}

bool Requests::fits_heartbeat(const Message& response) const {
    return requests_.contains({response.to, Family::heartbeat, response.token, response.term});
}

Pairing Requests::pair(const Message& response) const {
    const auto begin = requests_.lower_bound(key_of(response, response.to, 0));
    const auto current = requests_.lower_bound(key_of(response, response.to, response.term));
    // With a token, a response may carry the term that its sender had before the request.
    const auto end = requests_.upper_bound(key_of(
        response, response.to, response.token ? std::numeric_limits<Term>::max() : response.term));
    Pairing pairing;
    for (auto each = current; each != end; ++each) {
        pairing.possible.push_back(&each->second);
    }
    const bool earlier_term = current == end && begin != end;
    // A restarted leader reuses its tokens, and the rejection of a delayed request from its earlier
    // term carries the current one. Without a token, that request may also be a heartbeat.
    const auto heartbeat = heartbeat_terms_.find(response.to);
    const bool delayed =
        begin != current || (!response.token && heartbeat != heartbeat_terms_.end() &&
                             heartbeat->second < response.term);
    if (response.kind == Kind::append_response && !response.granted && delayed && !earlier_term) {
        return pairing;
    }
    // Some Rafts grant a request without adopting its term, so a later one may fit as well.
    if (const Key last = key_of(response, response.to, std::numeric_limits<Term>::max());
        response.kind == Kind::vote_response && earlier_term &&
        end != requests_.upper_bound(last)) {
        return pairing;
    }
    if (earlier_term) {
        for (auto each = begin; each != end; ++each) {
            pairing.possible.push_back(&each->second);
        }
    }
    if (pairing.possible.size() == 1) {
        pairing.request = pairing.possible.front();
    } else if (!earlier_term) {
        return pairing;
    }
    // A later term in the response alone proves nothing: a thread may read it after its decision.
    const Request& request = *pairing.possible.back();
    const ClaimedTerm& known = earlier_term ? request.term_before_latest : request.term_before;
    pairing.outdated_by = known.term > request.first->term ? &known : nullptr;
    pairing.quote = request.latest;
    return pairing;
}

}  // namespace squall::checker::rules
