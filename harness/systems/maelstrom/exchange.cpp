#include "harness/systems/maelstrom/exchange.hpp"

#include <algorithm>
#include <utility>

#include "harness/systems/maelstrom/errors.hpp"
#include "harness/systems/maelstrom/messages.hpp"

namespace squall::harness::maelstrom {

Exchange::Step Exchange::invoke(const Invocation& invocation) {
    // Nothing in the protocol tells a server that a request is an earlier one again.
    Invocation once = invocation;
    once.sequence = 0;
    const auto entry = open_.emplace(once.op, Open{Attempts(once, names_.nodes())}).first;
    return take(once.op, entry->second.attempts.start());
}

Exchange::Step Exchange::refused(OpId op) {
    Open& open = open_.at(op);
    request_of(open).op = 0;
    leader_ = leader_ == open.node ? 0 : leader_;
    return take(op, open.attempts.on_refused());
}

std::vector<Exchange::Step> Exchange::node_ended(NodeId node) {
    std::vector<OpId> lost;
    for (const auto& [op, open] : open_) {
        if (open.node == node) {
            lost.push_back(op);
        }
    }
    std::sort(lost.begin(), lost.end());
    std::vector<Step> steps;
    for (const OpId op : lost) {
        Open& open = open_.at(op);
        request_of(open).op = 0;
        steps.push_back(take(op, open.attempts.on_lost()));
    }
    return steps;
}

void Exchange::abandon(OpId op) {
    if (const auto found = open_.find(op); found != open_.end()) {
        request_of(found->second).op = 0;
        leader_ = leader_ == found->second.node ? 0 : leader_;
        open_.erase(found);
    }
}

Exchange::Said Exchange::said_by(const Envelope& envelope) {
    if (envelope.type != "error") {
        return envelope.type.ends_with("_ok") ? Said::done : Said::nothing;
    }
    return envelope.code && is_definite(find_error(*envelope.code)) ? Said::refused : Said::nothing;
}

Exchange::Asked& Exchange::request_of(const Open& open) {
    return asked_.at(open.attempts.invocation().client).at(open.msg_id - 1);
}

Exchange::Heard Exchange::heard(const Envelope& envelope, std::string_view line) {
    const std::optional<ClientId> client = client_of(envelope.dest);
    if (!client || !knows(*client)) {
        return {.step = {}, .breach = Breach::no_such_receiver};
    }
    std::vector<Asked>& requests = asked_.at(*client);
    const std::uint64_t id = envelope.in_reply_to.value_or(0);
    if (id == 0 || id > requests.size()) {
        return {.step = {}, .breach = Breach::reply_to_nobody};
    }
    Asked& asked = requests[id - 1];
    const Said before = asked.said;
    const Said now = asked.mutation ? said_by(envelope) : Said::nothing;
    asked.said = now == Said::nothing ? before : now;
    if (std::exchange(asked.answered, true)) {
        const bool contradicts = before != Said::nothing && now != Said::nothing && before != now;
        return {.step = {},
                .breach = contradicts ? Breach::contradicting_replies : Breach::second_reply};
    }
    const OpId op = std::exchange(asked.op, 0);
    if (op == 0) {
        return {};  // Late.
    }
    Open& open = open_.at(op);
    NodeReply reply = read_reply(envelope, line, open.attempts.invocation().request);
    if (remembers_leader_ && now == Said::done) {
        leader_ = open.node;
    } else if (reply.status == NodeReply::Status::not_leader) {
        leader_ = leader_ == open.node ? 0 : leader_;
        reply.leader = leader_;
    }
    Heard heard;
    if (reply.error == unexpected_reply_error) {
        heard.breach = Breach::unexpected_reply;
    }
    heard.step = take(op, open.attempts.on_reply(reply));
    if (auto* done = std::get_if<Done>(&*heard.step)) {
        // Any node may answer, as the one that applied the request after an election.
        const NodeId by = node_of(envelope.src, names_);
        done->answer.node = by == 0 ? done->answer.node : by;
    }
    return heard;
}

bool Exchange::knows(ClientId client) const {
    return asked_.contains(client);
}

Exchange::Step Exchange::take(OpId op, const Attempts::Step& step) {
    Open& open = open_.at(op);
    if (const auto* answer = std::get_if<Answer>(&step)) {
        Done done{op, *answer};
        open_.erase(op);
        return done;
    }
    const Invocation& invocation = open.attempts.invocation();
    const ClientId client = invocation.client;
    asked_[client].push_back(
        {.op = op, .mutation = workloads::is_mutation(invocation.request.function)});
    open.msg_id = asked_[client].size();
    open.node = std::get<Attempts::Send>(step).node;
    return Send{
        op,
        open.node,
        request_line(invocation.client, open.node, open.msg_id, invocation.request, names_)};
}

}  // namespace squall::harness::maelstrom
