#include "harness/drivers/process/service/http_transport.hpp"

#include "harness/support/overloaded.hpp"
#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/creating.hpp"
#include "harness/systems/services/guarded_transaction.hpp"
#include "harness/systems/services/versioned_cas.hpp"

namespace squall::harness::process {

namespace {

/// Nothing: one request is enough.
std::shared_ptr<services::Conversation> conversation_for(const services::Description& service,
                                                         const workloads::Request& request) {
    if (request.function == "txn" && service.transactions) {
        return std::make_shared<services::GuardedTransaction>(service, request);
    }
    if (request.function == "cas" && service.cas && service.cas->by_version) {
        return std::make_shared<services::VersionedCas>(service, request);
    }
    if (service.creation && services::request_for(service, request)) {
        return std::make_shared<services::CreatingOperation>(service, request);
    }
    return nullptr;
}

}  // namespace

ServiceTransport::Outcome outcome_of(const services::Description& service,
                                     const workloads::Request& request,
                                     const HttpConnection::Outcome& heard) {
    using Outcome = ServiceTransport::Outcome;
    return std::visit(Overloaded{[&](const services::HttpAnswer& answer) -> Outcome {
                                     return services::reply_in(service, request, answer);
                                 },
                                 [](const auto& failure) -> Outcome { return failure; }},
                      heard);
}

HttpTransport::HttpTransport(ServiceRuntime& runtime,
                             const services::Description& service,
                             std::map<NodeId, Endpoint> nodes)
    : runtime_(runtime), service_(service), nodes_(std::move(nodes)) {}

HttpTransport::~HttpTransport() {
    for (const auto& [key, connection] : connections_) {
        connection->close();
    }
}

HttpConnection& HttpTransport::connection_of(ClientId client, NodeId node) {
    const auto found = connections_.find({client, node});
    if (found != connections_.end() && found->second->idle()) {
        return *found->second;
    }
    drop(client, node);
    const auto opened = runtime_.open(service_, nodes_.at(node));
    connections_[{client, node}] = opened;
    return *opened;
}

void HttpTransport::ask(ClientId client,
                        NodeId node,
                        const workloads::Request& request,
                        Done done) {
    if (const auto conversation = conversation_for(service_, request)) {
        carry_out(client, node, conversation, conversation->first_request(), done);
        return;
    }
    const auto text = services::request_for(service_, request);
    if (!text) {
        runtime_.call_later({},
                            [done = std::move(done)] { done(services::refusal("not-offered")); });
        return;
    }
    connection_of(client, node)
        .ask(*text,
             [this, request, done = std::move(done)](const HttpConnection::Outcome& outcome) {
                 done(outcome_of(service_, request, outcome));
             });
}

void HttpTransport::carry_out(ClientId client,
                              NodeId node,
                              const std::shared_ptr<services::Conversation>& conversation,
                              const services::HttpRequest& request,
                              const Done& done) {
    const auto heard = [this, client, node, conversation, done](
                           const HttpConnection::Outcome& outcome) {
        const auto* answer = std::get_if<services::HttpAnswer>(&outcome);
        if (answer == nullptr) {
            done(std::holds_alternative<HttpConnection::Refused>(outcome) ? Outcome(Refused{})
                                                                          : conversation->lost());
            return;
        }
        const services::Conversation::Next next = conversation->heard(*answer);
        if (const auto* another = std::get_if<services::HttpRequest>(&next)) {
            carry_out(client, node, conversation, *another, done);
        } else {
            done(services::quoting(std::get<NodeReply>(next), service_, *answer));
        }
    };
    connection_of(client, node).ask(request, heard);
}

void HttpTransport::drop(ClientId client, NodeId node) {
    if (const auto found = connections_.find({client, node}); found != connections_.end()) {
        found->second->close();
        connections_.erase(found);
    }
}

}  // namespace squall::harness::process
