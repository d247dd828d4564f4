// Asks the nodes of a described service over HTTP, on one connection for each client and node.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "harness/drivers/process/service/http_connection.hpp"
#include "harness/drivers/process/service/service_runtime.hpp"
#include "harness/drivers/process/service/service_transport.hpp"
#include "harness/systems/services/conversation.hpp"
#include "harness/systems/services/description.hpp"

namespace squall::harness::process {

/// What the answer of a node, or its absence, means for the request.
[[nodiscard]] ServiceTransport::Outcome outcome_of(const services::Description& service,
                                                   const workloads::Request& request,
                                                   const HttpConnection::Outcome& heard);

class HttpTransport final : public ServiceTransport {
  public:
    /// References must outlive it.
    HttpTransport(ServiceRuntime& runtime,
                  const services::Description& service,
                  std::map<NodeId, Endpoint> nodes);
    ~HttpTransport() override;

    void ask(ClientId client, NodeId node, const workloads::Request& request, Done done) override;

    /// Its connection is closed, so that a late answer cannot be taken for another one.
    void drop(ClientId client, NodeId node) override;

  private:
    /// One that can be asked at once.
    [[nodiscard]] HttpConnection& connection_of(ClientId client, NodeId node);

    void carry_out(ClientId client,
                   NodeId node,
                   const std::shared_ptr<services::Conversation>& conversation,
                   const services::HttpRequest& request,
                   const Done& done);

    ServiceRuntime& runtime_;
    const services::Description& service_;
    std::map<NodeId, Endpoint> nodes_;
    std::map<std::pair<ClientId, NodeId>, std::shared_ptr<HttpConnection>> connections_;
};

}  // namespace squall::harness::process
