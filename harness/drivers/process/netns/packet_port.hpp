// The end of a network cable that a program holds: the Ethernet frames that come out of it, and
// those that are put into it. Frames are received through memory that is shared with the kernel,
// without a system call for each. What finds no room there is lost, as in any switch.
#pragma once

#include <cstddef>
#include <string_view>

#include "harness/support/os/descriptor.hpp"

struct tpacket2_hdr;

namespace squall::harness::process {

class PacketPort {
  public:
    /// Of a device in the network namespace of the calling thread. Throws Failure.
    explicit PacketPort(const char* device);
    ~PacketPort();
    PacketPort(const PacketPort&) = delete;
    PacketPort& operator=(const PacketPort&) = delete;

    /// Readable when a frame waits.
    [[nodiscard]] int number() const { return socket_.number(); }

    /// The next frame; empty: none waits. It is valid until the next call.
    [[nodiscard]] std::string_view next();

    /// Does not block.
    void send(std::string_view frame) const;

  private:
    [[nodiscard]] tpacket2_hdr* slot() const;

    os::Descriptor socket_;
    char* ring_ = nullptr;
    std::size_t at_ = 0;
    tpacket2_hdr* held_ = nullptr;  ///< The slot of the latest frame.
};

}  // namespace squall::harness::process
