// Asks the nodes of a service how they are: by [status], or else by a read.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/drivers/process/service/service_hooks.hpp"
#include "harness/drivers/process/service/service_logs.hpp"
#include "harness/drivers/process/service/service_transport.hpp"

namespace squall::harness::process {

class ServiceStatus {
  public:
    /// All references must outlive it.
    ServiceStatus(ServiceHooks& hooks,
                  ServiceTransport& transport,
                  ServiceLogs& logs,
                  std::function<void(Observed)> observed);

    /// Reads the logs and asks the nodes, from now on.
    void poll();

    /// Returns the node that leads the highest term by its own account, or 0.
    [[nodiscard]] NodeId leader() const;

    /// Returns the value at status.self in the node's latest response.
    [[nodiscard]] std::string id_of(NodeId node) { return nodes_[node].id; }

    /// Returns why the latest question to the node failed, or nothing.
    [[nodiscard]] std::string problem_of(NodeId node) const;

    /// Returns the latest response from before any node led.
    [[nodiscard]] const std::string& leaderless_response() const { return leaderless_; }

  private:
    static constexpr Time long_ago = -std::chrono::hours(1);

    struct Node {
        std::shared_ptr<ServiceHooks::Call> call;
        Time since = long_ago;
        bool waits = false;
        Observed latest;
        std::string id;
        std::string problem;
    };

    void ask(NodeId node);
    void hear_status(NodeId node,
                     const services::StatusQuestion& question,
                     const ServiceHooks::Result& result);
    void hear_read(NodeId node, const ServiceTransport::Outcome& outcome);
    void tell(NodeId node, Observed observed);

    ServiceHooks& hooks_;
    ServiceTransport& transport_;
    ServiceLogs& logs_;
    std::function<void(Observed)> observed_;
    ServiceTimer timer_;
    std::map<NodeId, Node> nodes_;
    std::string leaderless_;
    bool leader_seen_ = false;
    Time served_ = long_ago;  ///< When a node last served the read.
};

}  // namespace squall::harness::process
