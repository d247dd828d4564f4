// Carries out local reads and digests that are hooks, and passes all other operations on.
// Every outcome passes through it, so it also hashes long digests and reports unreadable responses.
#pragma once

#include <map>
#include <memory>

#include "harness/drivers/process/service/service_hooks.hpp"
#include "harness/drivers/process/service/service_transport.hpp"

namespace squall::harness::process {

class ReplicaTransport final : public ServiceTransport {
  public:
    /// Both must outlive it.
    ReplicaTransport(ServiceTransport& inner, ServiceHooks& hooks) : inner_(inner), hooks_(hooks) {}

    void ask(ClientId client, NodeId node, const workloads::Request& request, Done done) override;
    void drop(ClientId client, NodeId node) override;

  private:
    void route(ClientId client, NodeId node, const workloads::Request& request, Done done);

    ServiceTransport& inner_;
    ServiceHooks& hooks_;
    std::map<ClientId, std::shared_ptr<ServiceHooks::Call>> calls_;
};

}  // namespace squall::harness::process
