// Cuts the bytes between two nodes at the ends of their messages, so that each message is a segment
// of its own, which rules can read and faults can hold or drop.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/emulated/helper.hpp"
#include "harness/drivers/process/service/byte_stream.hpp"
#include "harness/systems/services/description.hpp"

namespace squall::harness::emulated {

class PeerStreams {
  public:
    struct Piece {
        lockstep::PeerMessage message;
        std::string meaning{};  ///< The message that it completes, in an envelope, or nothing.
    };

    /// `context` must outlive it. Throws Failure if the decoder does not exist.
    PeerStreams(Helper::Context& context, const services::Description& service);

    /// Throws Failure if the decoder is broken.
    [[nodiscard]] std::vector<Piece> split(NodeId from, lockstep::PeerMessage&& message);

    /// Whether any stream without a decoder has carried something else than JSON.
    [[nodiscard]] bool saw_opaque() const { return saw_opaque_; }

  private:
    struct Stream {
        process::StreamPlace place;
        process::JsonFramer framer{};
    };

    [[nodiscard]] std::vector<process::Frame> decode(const process::StreamPlace& place,
                                                     std::string_view bytes);

    const lockstep::HostSession& session_;
    std::shared_ptr<Helper> decoder_;
    std::map<std::pair<std::string, NodeId>, Stream> streams_;  ///< By connection and sender.
    std::uint64_t numbered_ = 0;
    bool saw_opaque_ = false;
};

}  // namespace squall::harness::emulated
