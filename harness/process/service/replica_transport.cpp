#include "harness/process/service/replica_transport.hpp"

#include <utility>

namespace squall::harness::process {

void ReplicaTransport::ask(ClientId client,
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
