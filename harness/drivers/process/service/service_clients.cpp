#include "harness/drivers/process/service/service_clients.hpp"

#include <utility>

#include "harness/support/overloaded.hpp"

namespace squall::harness::process {

ServiceClients::ServiceClients(const ServiceRuntime& runtime,
                               ServiceTransport& transport,
                               NodeId nodes,
                               OnAnswer on_answer)
    : runtime_(runtime), transport_(transport), nodes_(nodes), on_answer_(std::move(on_answer)) {}

void ServiceClients::invoke(const Invocation& invocation) {
    // Nothing tells a service that a request is an earlier one again.
    Invocation once = invocation;
    once.sequence = 0;
    const auto entry = open_.emplace(once.op, Open{Attempts(once, nodes_), runtime_.now()}).first;
    take(once.op, entry->second.attempts.start());
}

void ServiceClients::abandon(OpId op) {
    const auto found = open_.find(op);
    if (found != open_.end()) {
        disconnect(found->second.attempts.invocation().client);
        open_.erase(found);
    }
}

void ServiceClients::disconnect(ClientId client) {
    for (NodeId node = 1; node <= nodes_; ++node) {
        transport_.drop(client, node);
    }
}

void ServiceClients::take(OpId op, const Attempts::Step& step) {
    const auto* next = std::get_if<Attempts::Send>(&step);
    const Open& open = open_.at(op);
    const Invocation& invocation = open.attempts.invocation();
    if (next == nullptr) {
        // The client is retired. Dropping one that was granted a lock would release the lock.
        if (std::get<Answer>(step).outcome == history::Outcome::info ||
            (runtime_.now() - open.since >= invocation.timeout &&
             invocation.request.function != "acquire")) {
            disconnect(invocation.client);
        }
        open_.erase(op);
        on_answer_(op, std::get<Answer>(step));
        return;
    }

    transport_.ask(invocation.client,
                   next->node,
                   invocation.request,
                   [this, op](const ServiceTransport::Outcome& outcome) { heard(op, outcome); });
}

void ServiceClients::heard(OpId op, const ServiceTransport::Outcome& outcome) {
    const auto found = open_.find(op);
    if (found == open_.end()) {
        return;
    }
    if (const auto* reply = std::get_if<NodeReply>(&outcome)) {
        position_ = std::max(position_, reply->position.index);
    }
    Attempts& attempts = found->second.attempts;
    take(op,
         std::visit(
             Overloaded{[&](const NodeReply& reply) { return attempts.on_reply(reply); },
                        [&](const ServiceTransport::Refused&) { return attempts.on_refused(); },
                        [&](const ServiceTransport::Lost&) { return attempts.on_lost(); }},
             outcome));
}

}  // namespace squall::harness::process
