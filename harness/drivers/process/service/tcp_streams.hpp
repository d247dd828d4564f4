// Rebuilds the TCP streams between nodes from the Ethernet frames that reach their receivers. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "harness/drivers/process/service/byte_stream.hpp"

namespace squall::harness::process {

class TcpStreams {
  public:
    struct Progress {
        StreamPlace place{};  ///< Its `stream` is 0 if the frame belongs to none.
        bool opened = false;  ///< The frame is the first SYN of the stream.
        std::string bytes{};  ///< Those that the receiver can read only now.
    };

    /// Frames may be repeated, overlap, or come in any order.
    [[nodiscard]] Progress add(history::NodeId from, history::NodeId to, std::string_view frame);

    /// Ignores the rest of the stream to which the latest frame belonged.
    void drop_latest();

    /// Returns the size of the segments that wait behind a gap.
    [[nodiscard]] std::size_t waiting_bytes() const { return waiting_bytes_; }

  private:
    struct Stream {
        StreamPlace place;
        std::uint32_t first_number = 0;  ///< The sequence number of the SYN.
        std::int64_t length = 0;
        std::map<std::int64_t, std::string> waiting{};  ///< By offset.
        bool dropped = false;
    };

    /// By sender, receiver and their ports.
    std::map<std::tuple<history::NodeId, history::NodeId, std::uint32_t>, Stream> streams_;
    Stream* latest_ = nullptr;
    std::uint64_t numbered_ = 0;
    std::size_t waiting_bytes_ = 0;
};

}  // namespace squall::harness::process
