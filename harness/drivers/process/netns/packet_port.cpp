#include "harness/drivers/process/netns/packet_port.hpp"

#include <arpa/inet.h>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include <fmt/format.h>
#include <net/if.h>

#include "harness/support/failure.hpp"

namespace squall::harness::process {

namespace {

/// Room for the largest frame and for what the kernel says about it.
constexpr std::size_t slot_bytes = 2048;
constexpr std::size_t slots = 512;
constexpr std::size_t ring_bytes = slot_bytes * slots;
constexpr std::size_t ring_block_bytes = std::size_t{64} << 10U;

void port_needs(bool good, const char* what) {
    if (!good) {
        throw Failure(fmt::format("cannot {}: {}", what, std::strerror(errno)));
    }
}

template <typename Value>
void set_option(int socket, int name, const Value& value, const char* what) {
    port_needs(::setsockopt(socket, SOL_PACKET, name, &value, sizeof(value)) == 0, what);
}

}  // namespace

PacketPort::PacketPort(const char* device)
    : socket_(::socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)) {
    port_needs(socket_.number() >= 0, "open a packet socket");
    const int version = TPACKET_V2;
    set_option(socket_.number(), PACKET_VERSION, version, "choose a format for packets");
    const int yes = 1;
    set_option(socket_.number(), PACKET_IGNORE_OUTGOING, yes, "leave out own packets");
    const tpacket_req ring{.tp_block_size = ring_block_bytes,
                           .tp_block_nr = ring_bytes / ring_block_bytes,
                           .tp_frame_size = slot_bytes,
                           .tp_frame_nr = slots};
    set_option(socket_.number(), PACKET_RX_RING, ring, "make room for packets");
    void* memory =
        ::mmap(nullptr, ring_bytes, PROT_READ | PROT_WRITE, MAP_SHARED, socket_.number(), 0);
    port_needs(memory != MAP_FAILED, "share memory for packets");
    ring_ = static_cast<char*>(memory);
    // Receives from here on.
    sockaddr_ll address{};
    address.sll_family = AF_PACKET;
    address.sll_protocol = htons(ETH_P_ALL);
    address.sll_ifindex = static_cast<int>(::if_nametoindex(device));
    if (::bind(socket_.number(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) !=
        0) {
        const int problem = errno;
        ::munmap(ring_, ring_bytes);
        throw Failure(fmt::format("cannot listen to {}: {}", device, std::strerror(problem)));
    }
}

PacketPort::~PacketPort() {
    ::munmap(ring_, ring_bytes);
}

tpacket2_hdr* PacketPort::slot() const {
    return reinterpret_cast<tpacket2_hdr*>(ring_ + at_ * slot_bytes);
}

std::string_view PacketPort::next() {
    for (;;) {
        if (held_ != nullptr) {
            std::atomic_ref(held_->tp_status).store(TP_STATUS_KERNEL, std::memory_order_release);
            held_ = nullptr;
        }
        tpacket2_hdr* const header = slot();
        const std::uint32_t status =
            std::atomic_ref(header->tp_status).load(std::memory_order_acquire);
        if ((status & TP_STATUS_USER) == 0) {
            return {};
        }
        held_ = header;
        at_ = (at_ + 1) % slots;
        if (header->tp_snaplen == header->tp_len) {
            return {reinterpret_cast<const char*>(header) + header->tp_mac, header->tp_len};
        }
    }
}

void PacketPort::send(std::string_view frame) const {
    // What the receiver's kernel has no room for is lost, and TCP sends it again.
    static_cast<void>(::send(socket_.number(), frame.data(), frame.size(), MSG_DONTWAIT));
}

}  // namespace squall::harness::process
