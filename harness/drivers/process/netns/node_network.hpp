// A private Ethernet for one run: a network namespace for each node and one for the clients, each
// with an address of its own, joined by nothing but the switch that holds the other ends of their
// cables (packet_switch.hpp). No file names it, so the kernel takes all of it away when the last
// process or descriptor is gone, however this program ends.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/drivers/process/netns/packet_port.hpp"
#include "harness/support/os/descriptor.hpp"
#include "history/event.hpp"

namespace squall::harness::process {

class NodeNetwork {
  public:
    /// Whoever connects to the nodes from outside, as a member of the network.
    static constexpr history::NodeId clients = 0;

    /// Throws Failure with what is missing. Who may not make namespaces calls gain_network_rights
    /// first (user_namespace.hpp).
    explicit NodeNetwork(history::NodeId nodes);

    /// Numeric; the same in every run, since nobody else is in the network.
    [[nodiscard]] static std::string host(history::NodeId member);

    /// For setns.
    [[nodiscard]] int name_space(history::NodeId member) const;

    /// The other end of that member's cable.
    [[nodiscard]] PacketPort& port(history::NodeId member) const;

    /// A TCP socket with which clients reach the nodes. The caller owns it. Throws Failure.
    [[nodiscard]] int client_socket() const;

  private:
    struct Member {
        os::Descriptor name_space;
        std::unique_ptr<PacketPort> port;
    };

    [[nodiscard]] static Member make_member(history::NodeId member,
                                            history::NodeId nodes,
                                            const os::Descriptor& switch_space);

    std::vector<Member> members_;  ///< By number; the clients first.
    os::Descriptor home_;          ///< The namespace of this program.
};

/// To whom an Ethernet frame is addressed; nothing: to several, or to nobody here.
[[nodiscard]] std::optional<history::NodeId> receiver_of(std::string_view frame);

}  // namespace squall::harness::process
