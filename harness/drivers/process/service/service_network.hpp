// Where the nodes of a described service live, and how whoever asks them reaches them: in a private
// network whose links can be cut, or on addresses of the loopback network, which needs no rights.
#pragma once

#include <memory>
#include <string>

#include "harness/drivers/process/link/addresses.hpp"
#include "harness/drivers/process/link/links.hpp"
#include "harness/drivers/process/netns/packet_switch.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::process {

class TlsContext;

/// The ports of a node that has an address of its own.
inline constexpr std::uint16_t private_peer_port = 7001;
inline constexpr std::uint16_t private_client_port = 7002;

class ServiceNetwork {
  public:
    ServiceNetwork() = default;
    ServiceNetwork(const ServiceNetwork&) = delete;
    ServiceNetwork& operator=(const ServiceNetwork&) = delete;
    virtual ~ServiceNetwork() = default;

    /// Where the node listens for other nodes.
    [[nodiscard]] virtual Endpoint peer(NodeId node) const = 0;

    /// Where it listens for clients.
    [[nodiscard]] virtual Endpoint client(NodeId node) const = 0;

    /// Of the network namespace in which the node's process runs; -1: ours.
    [[nodiscard]] virtual int name_space(NodeId node) const = 0;

    /// The same for programs that ask the nodes.
    [[nodiscard]] virtual int clients_name_space() const = 0;

    /// A TCP socket that can be connected to a node. The caller owns it. Throws Failure.
    [[nodiscard]] virtual int client_socket() const = 0;

    /// What carries the nodes' messages to one another. It belongs to the thread of the io_context.
    [[nodiscard]] virtual std::unique_ptr<Links> make_links(boost::asio::io_context& thread,
                                                            FrameTap tap) = 0;

    /// Makes all later connections of clients use TLS.
    void use_tls(std::shared_ptr<TlsContext> context) { tls_ = std::move(context); }

    [[nodiscard]] TlsContext* tls() const { return tls_.get(); }

  private:
    std::shared_ptr<TlsContext> tls_;
};

/// As the plan wants it. Throws Failure.
[[nodiscard]] std::unique_ptr<ServiceNetwork> make_service_network(const Plan& plan);

}  // namespace squall::harness::process
