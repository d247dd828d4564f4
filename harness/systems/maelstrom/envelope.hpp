// What a router has to know of a message: `{"src": "n1", "dest": "c2", "body": {"type": ...}}` on a
// line. The message is checked to be JSON through its end, but only the envelope is kept: what else
// the body says is between sender and receiver. Taken for a message is what Maelstrom takes for
// one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

namespace squall::harness::maelstrom {

struct Envelope {
    std::string src;
    std::string dest;
    std::string type;  ///< Empty: the body has none. Nodes may send one another any body.
    std::optional<std::uint64_t> msg_id;
    std::optional<std::uint64_t> in_reply_to;
    std::optional<std::int64_t> code;  ///< Of an error.
    /// Bytes of the message, from the line's beginning. Maelstrom ignores what follows on the line.
    std::size_t size = 0;
};

/// Nesting beyond this is refused, as Maelstrom's parser does.
inline constexpr std::size_t depth_max = 1000;

/// The envelope, or what is wrong with the line. `line` is without its newline and may hold
/// anything.
[[nodiscard]] std::variant<Envelope, std::string> read_envelope(std::string_view line);

}  // namespace squall::harness::maelstrom
