// Carries out operations on sets, lists and counters through another transport
// (services/collections.hpp), and passes all other operations on.
#pragma once

#include <memory>
#include <string>

#include "harness/drivers/process/service/service_transport.hpp"
#include "harness/systems/services/collections.hpp"

namespace squall::harness::process {

class CollectionTransport final : public ServiceTransport {
  public:
    /// `native` is the service's own function for the workload, which it may not offer.
    CollectionTransport(std::unique_ptr<ServiceTransport> inner,
                        std::string native,
                        services::OffersFunction offers);

    void ask(ClientId client, NodeId node, const workloads::Request& request, Done done) override;

    void drop(ClientId client, NodeId node) override { inner_->drop(client, node); }

    [[nodiscard]] std::string stored_key(const std::string& key) const override;

  private:
    void carry_out(ClientId client,
                   NodeId node,
                   const std::shared_ptr<services::CollectionOperation>& operation,
                   const workloads::Request& request,
                   const Done& done);

    std::unique_ptr<ServiceTransport> inner_;
    std::string native_;
    services::OffersFunction offers_;
    services::CollectionKeys keys_;
};

}  // namespace squall::harness::process
