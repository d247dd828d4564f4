#include "harness/drivers/process/netns/node_network.hpp"

#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <cstring>
#include <exception>
#include <fcntl.h>
#include <fstream>
#include <functional>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

#include <fmt/format.h>
#include <net/if.h>
#include <net/if_arp.h>

#include "harness/drivers/process/netns/network_cable.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::process {

namespace {

constexpr const char* device_name = "eth0";
constexpr const char* own_namespace = "/proc/thread-self/ns/net";
constexpr std::size_t mac_bytes = 6;
/// Far from the nodes', so that nobody takes the one for the other in a log.
constexpr unsigned clients_host = 250;
/// With a cut that lasts, TCP asks more and more rarely. Where the kernel can (since 6.15), this is
/// bounded, so that a cluster can be judged soon after it was healed.
constexpr const char* retransmission_limit = "/proc/sys/net/ipv4/tcp_rto_max_ms";
constexpr int retransmission_ms = 1000;
/// BBR, the default on some machines, nearly stops for a round trip every ten seconds, which turns
/// a long delay into a cut. Every kernel has Reno.
constexpr const char* congestion_control = "/proc/sys/net/ipv4/tcp_congestion_control";
/// The defaults of these keep congestion windows small, with the same effect.
constexpr const char* shrinks_when_idle = "/proc/sys/net/ipv4/tcp_slow_start_after_idle";
constexpr const char* forgets_losses = "/proc/sys/net/ipv4/tcp_no_metrics_save";
constexpr const char* no_ipv6 = "/proc/sys/net/ipv6/conf/default/disable_ipv6";

[[nodiscard]] unsigned last_byte(history::NodeId member) {
    return member == NodeNetwork::clients ? clients_host : member;
}

/// Locally administered, so no real card has it.
[[nodiscard]] std::array<char, mac_bytes> mac_of(history::NodeId member) {
    return {0x02, 0, 0, 0, 0, static_cast<char>(last_byte(member))};
}

[[noreturn]] void fail(const char* what) {
    const int error = errno;
    const char* remedy =
        error == EPERM || error == EACCES ? "; run Squall as root, allow user namespaces, or run "
                                            "without link faults (--network loopback)"
        : error == EOPNOTSUPP ? "; load the kernel module veth, or use --network loopback"
                              : "";
    throw Failure(fmt::format("cannot {}: {}{}", what, std::strerror(error), remedy));
}

void require(bool good, const char* what) {
    if (!good) {
        fail(what);
    }
}

[[nodiscard]] ifreq request_for(const char* device) {
    ifreq request{};
    std::strncpy(request.ifr_name, device, IFNAMSIZ - 1);
    return request;
}

void set_address(sockaddr& target, const std::string& host) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    ::inet_pton(AF_INET, host.c_str(), &address.sin_addr);
    std::memcpy(&target, &address, sizeof(address));
}

void switch_on(int socket, const char* device) {
    ifreq request = request_for(device);
    require(::ioctl(socket, SIOCGIFFLAGS, &request) == 0, "read the flags of a network device");
    request.ifr_flags = static_cast<short>(request.ifr_flags | IFF_UP | IFF_RUNNING);
    require(::ioctl(socket, SIOCSIFFLAGS, &request) == 0, "switch a network device on");
}

/// Else the kernel leaves checksums and the division into packets to a device that does neither.
void leave_no_work_to(int socket, const char* device) {
    for (const unsigned feature : {std::uint32_t{ETHTOOL_STXCSUM}, std::uint32_t{ETHTOOL_STSO}}) {
        ethtool_value off{.cmd = feature, .data = 0};
        ifreq request = request_for(device);
        request.ifr_data = reinterpret_cast<char*>(&off);
        require(::ioctl(socket, SIOCETHTOOL, &request) == 0, "configure a network device");
    }
}

void configure(int socket, history::NodeId member) {
    ifreq request = request_for(device_name);
    request.ifr_hwaddr.sa_family = ARPHRD_ETHER;
    const auto mac = mac_of(member);
    std::memcpy(request.ifr_hwaddr.sa_data, mac.data(), mac.size());
    require(::ioctl(socket, SIOCSIFHWADDR, &request) == 0, "give a network device its address");
    request = request_for(device_name);
    set_address(request.ifr_addr, NodeNetwork::host(member));
    require(::ioctl(socket, SIOCSIFADDR, &request) == 0, "give a node its address");
    request = request_for(device_name);
    set_address(request.ifr_netmask, "255.255.255.0");
    require(::ioctl(socket, SIOCSIFNETMASK, &request) == 0, "give a node its network");
    leave_no_work_to(socket, device_name);
    switch_on(socket, device_name);
    switch_on(socket, "lo");
}

/// Nobody has to ask for anybody's address, which a cut would make impossible and a heal slow.
void introduce(int socket, history::NodeId other) {
    arpreq entry{};
    set_address(entry.arp_pa, NodeNetwork::host(other));
    entry.arp_ha.sa_family = ARPHRD_ETHER;
    const auto mac = mac_of(other);
    std::memcpy(entry.arp_ha.sa_data, mac.data(), mac.size());
    entry.arp_flags = ATF_PERM | ATF_COM;
    std::strncpy(entry.arp_dev, device_name, sizeof(entry.arp_dev) - 1);
    require(::ioctl(socket, SIOCSARP, &entry) == 0, "make a node known to another");
}

void introduce_all(int socket, history::NodeId member, history::NodeId nodes) {
    for (history::NodeId other = 0; other <= nodes; ++other) {
        if (other != member) {
            introduce(socket, other);
        }
    }
}

/// In a thread that ends afterwards, so that only this thread changes its namespace.
void apart(const std::function<void()>& work) {
    std::exception_ptr failure;
    std::thread worker([&] {
        try {
            work();
        } catch (...) {
            failure = std::current_exception();
        }
    });
    worker.join();
    if (failure) {
        std::rethrow_exception(failure);
    }
}

[[nodiscard]] os::Descriptor enter_new_namespace() {
    require(::unshare(CLONE_NEWNET) == 0, "make a network namespace");
    os::Descriptor made(::open(own_namespace, O_RDONLY | O_CLOEXEC));
    require(made.number() >= 0, "open a network namespace");
    return made;
}

[[nodiscard]] os::Descriptor control_socket() {
    os::Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    require(socket.number() >= 0, "open a socket");
    return socket;
}

}  // namespace

NodeNetwork::NodeNetwork(history::NodeId nodes) {
    if (nodes >= clients_host) {
        throw Failure(
            fmt::format("{} nodes: a network of its own has room for {}", nodes, clients_host - 1));
    }
    home_ = os::Descriptor(::open(own_namespace, O_RDONLY | O_CLOEXEC));
    require(home_.number() >= 0, "open the network namespace of Squall");
    os::Descriptor switch_space;
    apart([&] {
        switch_space = enter_new_namespace();
        std::ofstream(no_ipv6) << 1;  // Its devices would speak by themselves.
    });
    for (history::NodeId member = 0; member <= nodes; ++member) {
        members_.push_back(make_member(member, nodes, switch_space));
    }
}

std::string NodeNetwork::host(history::NodeId member) {
    return fmt::format("10.0.0.{}", last_byte(member));
}

int NodeNetwork::name_space(history::NodeId member) const {
    return members_.at(member).name_space.number();
}

PacketPort& NodeNetwork::port(history::NodeId member) const {
    return *members_.at(member).port;
}

NodeNetwork::Member NodeNetwork::make_member(history::NodeId member,
                                             history::NodeId nodes,
                                             const os::Descriptor& switch_space) {
    Member made;
    apart([&] {
        made.name_space = enter_new_namespace();
        const std::string far_end = fmt::format("node{}", member);
        errno = make_cable(device_name, far_end.c_str(), switch_space.number());
        require(errno == 0, "make a network device");
        {
            const os::Descriptor socket = control_socket();
            configure(socket.number(), member);
            introduce_all(socket.number(), member, nodes);
            std::ofstream(retransmission_limit) << retransmission_ms;
            std::ofstream(congestion_control) << "reno";
            std::ofstream(shrinks_when_idle) << 0;
            std::ofstream(forgets_losses) << 1;
        }
        require(::setns(switch_space.number(), CLONE_NEWNET) == 0, "enter a network namespace");
        switch_on(control_socket().number(), far_end.c_str());
        made.port = std::make_unique<PacketPort>(far_end.c_str());
    });
    return made;
}

int NodeNetwork::client_socket() const {
    require(::setns(name_space(clients), CLONE_NEWNET) == 0, "enter the network of the nodes");
    const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    const int error = errno;
    require(::setns(home_.number(), CLONE_NEWNET) == 0, "leave the network of the nodes");
    errno = error;
    require(socket >= 0, "open a socket in the network of the nodes");
    return socket;
}

std::optional<history::NodeId> receiver_of(std::string_view frame) {
    if (frame.size() <= mac_bytes) {
        return std::nullopt;
    }
    const auto last = static_cast<unsigned char>(frame[mac_bytes - 1]);
    const history::NodeId member = last == clients_host ? NodeNetwork::clients : last;
    const auto mac = mac_of(member);
    return frame.starts_with(std::string_view(mac.data(), mac.size())) ? std::optional(member)
                                                                       : std::nullopt;
}

}  // namespace squall::harness::process
