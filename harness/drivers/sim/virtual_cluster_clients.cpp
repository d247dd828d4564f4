// The simulated cluster: clients' connections, each operation with its attempts.
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/sim/client_requests.hpp"
#include "harness/drivers/sim/virtual_cluster.hpp"
#include "raft/assert.hpp"

namespace squall::harness::sim {

using raft::server::RequestToken;

namespace {

/// A token names an operation and one of its attempts.
constexpr unsigned attempt_bits = 16;

constexpr RequestToken token_of(OpId op, std::uint64_t attempt) {
    return (op << attempt_bits) | (attempt & ((std::uint64_t{1} << attempt_bits) - 1));
}

constexpr OpId op_of(RequestToken token) {
    return token >> attempt_bits;
}

}  // namespace

VirtualCluster::OpenOperation::OpenOperation(const Invocation& invocation,
                                             std::uint32_t nodes,
                                             Application* application)
    : attempts(invocation, nodes),
      request(to_server_request(application == nullptr ? invocation
                                                       : application->carrier(invocation))) {}

void VirtualCluster::invoke(const Invocation& invocation) {
    ASSERT(op_of(token_of(invocation.op, 0)) == invocation.op);
    const auto [place, fresh] = open_.try_emplace(
        invocation.op, invocation, static_cast<std::uint32_t>(members_.size()), application_);
    carry_out(invocation.op, place->second, place->second.attempts.start());
}

void VirtualCluster::abandon(OpId op) {
    open_.erase(op);
}

void VirtualCluster::carry_out(OpId op, OpenOperation& open, Attempts::Step&& step) {
    if (auto* answer = std::get_if<Answer>(&step)) {
        inputs_.emplace_back(std::in_place_type<Replied>, op, std::move(*answer));
        open_.erase(op);
        return;
    }
    const NodeId node = std::get<Attempts::Send>(step).node;
    const VirtualNode& target = member(node).node;
    const RequestToken token = token_of(op, ++open.attempt);
    events_.emplace<RequestArrives>(now_ + client_latency(token, false),
                                    node,
                                    target.up() ? target.incarnation() : 0,
                                    token,
                                    open.request,
                                    messages_.asked(now_, open.attempts.invocation().client, node));
}

void VirtualCluster::answer(RequestToken token, AttemptResult&& result, NodeId from) {
    MessageLog::Id logged = 0;
    const auto open = open_.find(op_of(token));
    if (const auto* reply = std::get_if<NodeReply>(&result); reply && open != open_.end()) {
        logged = messages_.answered(now_, open->second.attempts.invocation().client, from, *reply);
    }
    events_.emplace<ResultArrives>(
        now_ + client_latency(token, true), token, std::move(result), logged);
}

std::string VirtualCluster::describe(RequestToken token) {
    return fmt::format("operation {} of the run", op_of(token));
}

void VirtualCluster::on(RequestArrives&& event) {
    Member& target = member(event.node);
    const bool taken = target.node.up() && event.incarnation == target.node.incarnation();
    messages_.ended(now_, event.logged, taken ? Fate::arrived : Fate::nobody);
    if (event.incarnation == 0) {
        answer(event.token, Refused{});
        return;
    }
    if (!taken) {
        answer(event.token, Lost{});
        return;
    }
    if (target.node.offer<raft::replica::ClientInput>(
            raft::server::client_input(event.token, std::move(event.request)))) {
        target.unanswered.push_back(event.token);
    }
    run_node(target);
}

void VirtualCluster::on(ResultArrives&& event) {
    messages_.ended(now_, event.logged, Fate::arrived);
    const auto found = open_.find(op_of(event.token));
    if (found == open_.end() || event.token != token_of(found->first, found->second.attempt)) {
        return;  // The client has given up.
    }
    Attempts& attempts = found->second.attempts;
    if (const auto* reply = std::get_if<NodeReply>(&event.result)) {
        carry_out(found->first, found->second, attempts.on_reply(*reply));
    } else if (std::holds_alternative<Refused>(event.result)) {
        carry_out(found->first, found->second, attempts.on_refused());
    } else {
        carry_out(found->first, found->second, attempts.on_lost());
    }
}

}  // namespace squall::harness::sim
