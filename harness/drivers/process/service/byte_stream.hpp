// Finds the messages in one direction of a connection between two nodes: by itself if they are JSON
// objects, and otherwise in the responses of the user's decoder (docs/reference/emulator.md). Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "history/event.hpp"

namespace squall::harness::process {

struct Frame {
    std::size_t end = 0;  ///< Behind its last byte, within the bytes that completed it.
    std::string body;     ///< A JSON object on one line.
};

/// Objects may follow each other directly or on lines. After anything else, the stream is opaque.
class JsonFramer {
  public:
    [[nodiscard]] std::vector<Frame> feed(std::string_view bytes);

    [[nodiscard]] bool opaque() const { return opaque_; }

  private:
    /// Returns whether the byte completes an object.
    bool take(char letter);

    std::string partial_;
    std::size_t depth_ = 0;
    bool in_string_ = false;
    bool escaped_ = false;
    bool opaque_ = false;
};

struct StreamPlace {
    std::uint64_t stream = 0;  ///< Unique in a run.
    history::NodeId from = 0;
    history::NodeId to = 0;
    std::uint16_t port = 0;  ///< At which the connection was accepted.
    bool dialer = false;     ///< The sender has dialed.
};

/// Returns the line, with its newline, that gives a decoder the next bytes of a stream.
[[nodiscard]] std::string decoder_request(const StreamPlace& place, std::string_view bytes);

/// Reads its response to a request of `size` bytes. Throws Failure with the problem.
[[nodiscard]] std::vector<Frame> decoder_response(std::string_view line, std::size_t size);

/// What the rules miss if no message was found.
inline constexpr const char* undecoded_messages =
    "peer messages in JSON, or peers.decoder in the definition";

/// What they miss if only some connections carry JSON. The others might carry snapshots.
inline constexpr const char* undecoded_connections =
    "peers.decoder, because not all connections between the nodes carry JSON";

/// Returns the name of a message for reports and faults: its `type`, `method` or standard `kind`.
[[nodiscard]] std::string type_of_body(std::string_view body);

}  // namespace squall::harness::process
