// Carries operations to the nodes of a described service and their answers back: which node is
// asked, and what the answers amount to.
#pragma once

#include <chrono>
#include <functional>
#include <map>

#include "harness/drivers/process/service/service_runtime.hpp"
#include "harness/drivers/process/service/service_transport.hpp"
#include "harness/run/attempts.hpp"

namespace squall::harness::process {

class ServiceClients {
  public:
    using OnAnswer = std::function<void(OpId, const Answer&)>;

    /// The references must outlive it.
    ServiceClients(const ServiceRuntime& runtime,
                   ServiceTransport& transport,
                   NodeId nodes,
                   OnAnswer on_answer);

    void invoke(const Invocation& invocation);
    void abandon(OpId op);

    /// Returns the highest client.position of any response.
    [[nodiscard]] std::uint64_t position() const { return position_; }

  private:
    struct Open {
        Attempts attempts;
        Time since{};
    };

    void disconnect(ClientId client);
    void take(OpId op, const Attempts::Step& step);
    void heard(OpId op, const ServiceTransport::Outcome& outcome);

    const ServiceRuntime& runtime_;
    ServiceTransport& transport_;
    NodeId nodes_;
    OnAnswer on_answer_;
    std::uint64_t position_ = 0;
    std::map<OpId, Open> open_;
};

}  // namespace squall::harness::process
