#include "harness/drivers/process/netns/network_cable.hpp"

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <string_view>
#include <sys/socket.h>

#include "harness/support/os/descriptor.hpp"

namespace squall::harness::process {

namespace {

/// A request to the kernel's routing tables (rtnetlink(7)): a header and attributes that may nest.
class Request {
  public:
    Request() {
        header().nlmsg_type = RTM_NEWLINK;
        header().nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL;
        header().nlmsg_len = NLMSG_LENGTH(0);
        add_link();
    }

    /// What every description of a device begins with; nothing in it is decided here.
    void add_link() { header().nlmsg_len += NLMSG_ALIGN(sizeof(ifinfomsg)); }

    void add(std::uint16_t type, const void* value, std::size_t size) {
        const std::size_t at = begin(type);
        std::memcpy(bytes_.data() + header().nlmsg_len, value, size);
        header().nlmsg_len += static_cast<std::uint32_t>(size);
        end(at);
    }

    void add(std::uint16_t type, std::string_view text) { add(type, text.data(), text.size()); }

    /// Opens an attribute that holds what is added until `end`.
    [[nodiscard]] std::size_t begin(std::uint16_t type) {
        const std::size_t at = header().nlmsg_len;
        const rtattr attribute{.rta_len = 0, .rta_type = type};
        std::memcpy(bytes_.data() + at, &attribute, sizeof(attribute));
        header().nlmsg_len += sizeof(attribute);
        return at;
    }

    void end(std::size_t at) {
        const auto size = static_cast<std::uint16_t>(header().nlmsg_len - at);
        std::memcpy(bytes_.data() + at, &size, sizeof(size));
        header().nlmsg_len = NLMSG_ALIGN(header().nlmsg_len);
    }

    /// 0, or an errno.
    [[nodiscard]] int ask() {
        const os::Descriptor socket(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
        if (socket.number() < 0 ||
            ::send(socket.number(), bytes_.data(), header().nlmsg_len, 0) < 0) {
            return errno;
        }
        const ssize_t size = ::recv(socket.number(), bytes_.data(), bytes_.size(), 0);
        if (size < 0) {
            return errno;
        }
        nlmsgerr answer{};
        if (header().nlmsg_type != NLMSG_ERROR ||
            static_cast<std::size_t>(size) < NLMSG_LENGTH(sizeof(answer))) {
            return EPROTO;
        }
        std::memcpy(&answer, NLMSG_DATA(bytes_.data()), sizeof(answer));
        return -answer.error;
    }

  private:
    [[nodiscard]] nlmsghdr& header() { return *reinterpret_cast<nlmsghdr*>(bytes_.data()); }

    alignas(nlmsghdr) std::array<char, 1024> bytes_{};
};

}  // namespace

int make_cable(const char* near, const char* far, int far_namespace) {
    Request request;
    request.add(IFLA_IFNAME, {near, std::strlen(near) + 1});
    const std::size_t kind = request.begin(IFLA_LINKINFO);
    request.add(IFLA_INFO_KIND, "veth");
    const std::size_t details = request.begin(IFLA_INFO_DATA);
    const std::size_t peer = request.begin(VETH_INFO_PEER);
    request.add_link();
    request.add(IFLA_IFNAME, {far, std::strlen(far) + 1});
    request.add(IFLA_NET_NS_FD, &far_namespace, sizeof(far_namespace));
    request.end(peer);
    request.end(details);
    request.end(kind);
    return request.ask();
}

}  // namespace squall::harness::process
