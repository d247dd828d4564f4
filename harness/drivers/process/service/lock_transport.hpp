// Asks a described service for locks, and lets another transport ask for everything else.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "harness/drivers/process/service/lock_session.hpp"

namespace squall::harness::process {

class LockTransport final : public ServiceTransport {
  public:
    /// References must outlive it.
    LockTransport(LockSession::Place place,
                  std::map<NodeId, Endpoint> nodes,
                  std::unique_ptr<ServiceTransport> others);
    ~LockTransport() override;

    void ask(ClientId client, NodeId node, const workloads::Request& request, Done done) override;
    void drop(ClientId client, NodeId node) override;

  private:
    void acquire(ClientId client, NodeId node, const workloads::Request& request, const Done& done);
    void release(ClientId client, NodeId node, const workloads::Request& request, Done done);

    /// The client is retired when an operation on a lock stays open: it keeps none of its locks.
    void retire(ClientId client);

    LockSession::Place place_;
    std::map<NodeId, Endpoint> nodes_;
    std::unique_ptr<ServiceTransport> others_;
    std::map<std::pair<ClientId, std::string>, std::shared_ptr<LockSession>> locks_;  ///< By name.
    std::map<ClientId, bool> asks_for_locks_;  ///< What was asked last.
};

}  // namespace squall::harness::process
