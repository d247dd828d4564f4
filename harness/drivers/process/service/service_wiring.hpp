// Nodes of a service that a file describes (docs/reference/services.md): each in a network
// namespace of its own, on ports of its own choice, with clients that ask by HTTP.
#pragma once

#include <memory>

#include "harness/drivers/process/link/wiring.hpp"

namespace squall::harness::process {

/// `plan.service` is the description, and `directories` are those of the nodes. References must
/// outlive it. Throws Failure.
[[nodiscard]] std::unique_ptr<Wiring> make_service_wiring(
    boost::asio::io_context& io,
    const Plan& plan,
    const std::map<NodeId, std::string>& directories,
    Wiring::News news);

}  // namespace squall::harness::process
