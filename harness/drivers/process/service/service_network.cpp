#include "harness/drivers/process/service/service_network.hpp"

#include <cerrno>
#include <cstring>
#include <sys/socket.h>

#include <fmt/format.h>

#include "harness/drivers/process/netns/node_network.hpp"
#include "harness/drivers/process/netns/packet_switch.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::process {

namespace {

class PrivateNetwork final : public ServiceNetwork {
  public:
    explicit PrivateNetwork(const Plan& plan)
        : nodes_(plan.nodes), seed_(plan.seed), network_(plan.nodes) {}

    [[nodiscard]] Endpoint peer(NodeId node) const override {
        return {NodeNetwork::host(node), private_peer_port};
    }

    [[nodiscard]] Endpoint client(NodeId node) const override {
        return {NodeNetwork::host(node), private_client_port};
    }

    [[nodiscard]] int name_space(NodeId node) const override { return network_.name_space(node); }

    [[nodiscard]] int clients_name_space() const override {
        return network_.name_space(NodeNetwork::clients);
    }

    [[nodiscard]] int client_socket() const override { return network_.client_socket(); }

    [[nodiscard]] std::unique_ptr<Links> make_links(boost::asio::io_context& thread,
                                                    FrameTap tap) override {
        return std::make_unique<PacketSwitch>(thread, network_, nodes_, seed_, std::move(tap));
    }

  private:
    NodeId nodes_;
    std::uint64_t seed_;
    NodeNetwork network_;
};

/// The kernel carries everything, and nobody can keep it from that.
class FreeLinks final : public Links {
  public:
    void set_rule(nemesis::Link /*link*/, const nemesis::LinkRule& rule) override {
        if (rule != nemesis::LinkRule()) {
            throw Failure("the loopback network does not support link faults; use --network netns");
        }
    }
};

class LoopbackNetwork final : public ServiceNetwork {
  public:
    explicit LoopbackNetwork(const Plan& plan) : subnet_(plan.nodes) {}

    [[nodiscard]] Endpoint peer(NodeId node) const override { return subnet_.peer(node); }

    [[nodiscard]] Endpoint client(NodeId node) const override { return subnet_.client(node); }

    [[nodiscard]] int name_space(NodeId /*node*/) const override { return -1; }

    [[nodiscard]] int clients_name_space() const override { return -1; }

    [[nodiscard]] int client_socket() const override {
        const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
        if (socket < 0) {
            throw Failure(fmt::format("cannot open a socket: {}", std::strerror(errno)));
        }
        return socket;
    }

    [[nodiscard]] std::unique_ptr<Links> make_links(boost::asio::io_context& /*thread*/,
                                                    FrameTap /*tap*/) override {
        return std::make_unique<FreeLinks>();
    }

  private:
    Subnet subnet_;
};

}  // namespace

std::unique_ptr<ServiceNetwork> make_service_network(const Plan& plan) {
    if (plan.loopback) {
        return std::make_unique<LoopbackNetwork>(plan);
    }
    return std::make_unique<PrivateNetwork>(plan);
}

}  // namespace squall::harness::process
