#include "harness/drivers/process/service/replica_transport.hpp"

#include <utility>

#include <fmt/format.h>

#include "harness/drivers/process/service/http_connection.hpp"
#include "harness/support/bounded_text.hpp"

namespace squall::harness::process {

namespace {

/// A digest may be a dump of all data, which would exceed the line limit of audit.jsonl.
NodeReply with_short_digest(NodeReply reply) {
    constexpr std::size_t digest_bytes_max = 4096;
    const std::string text = reply.value ? history::to_text(*reply.value) : "";
    if (text.size() > digest_bytes_max) {
        BoundedText hashed(0);
        hashed.append(text);
        reply.value = history::Value(hashed.text());
    }
    return reply;
}

}  // namespace

void ReplicaTransport::ask(ClientId client,
                           NodeId node,
                           const workloads::Request& request,
                           Done done) {
    Done heard = [this, function = request.function, next = std::move(done)](
                     const Outcome& outcome) {
        const auto* reply = std::get_if<NodeReply>(&outcome);
        const auto* lost = std::get_if<Lost>(&outcome);
        if (lost != nullptr && (lost->why == oversized_response || lost->why == malformed_resp)) {
            hooks_.warn(fmt::format(
                "the result of some {} requests is not checked: {}", function, lost->why));
        }
        if (reply != nullptr && function == "digest") {
            next(with_short_digest(*reply));
        } else {
            next(outcome);
        }
    };
    workloads::Request routed = request;
    if (request.function == "local-read") {
        routed.key = inner_.stored_key(request.key);
    }
    route(client, node, routed, std::move(heard));
}

void ReplicaTransport::route(ClientId client,
                             NodeId node,
                             const workloads::Request& request,
                             Done done) {
    const services::Description& service = hooks_.service();
    const auto& read = request.function == "digest" ? service.digest : service.local_read;
    if ((request.function != "digest" && request.function != "local-read") || !read ||
        read->request.hook.name.empty()) {
        inner_.ask(client, node, request, std::move(done));
        return;
    }
    services::Names names = hooks_.names(node);
    names["key"] = request.key;
    calls_[client] = hooks_.call(
        node,
        services::filled(read->request, names),
        [this, client, request, name = read->request.hook.name, done = std::move(done)](
            const ServiceHooks::Result& result) {
            calls_.erase(client);
            if (!result.answer) {
                done(Lost{result.problem});
                return;
            }
            const NodeReply reply = services::reply_in(hooks_.service(), request, *result.answer);
            if (reply.status == NodeReply::Status::ok) {
                hooks_.excuse(name);  // Also with a status that means "no value".
            }
            done(reply);
        });
}

void ReplicaTransport::drop(ClientId client, NodeId node) {
    calls_.erase(client);
    inner_.drop(client, node);
}

}  // namespace squall::harness::process
