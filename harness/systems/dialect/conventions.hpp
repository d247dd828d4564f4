// Derives a program's conventions from the first messages of a run, in which all logs start empty,
// and validates mappings on them. A value that these messages leave ambiguous is not mapped.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "harness/systems/dialect/message_type.hpp"

namespace squall::harness::dialect {

struct Sample {
    std::unique_ptr<const std::string> text;  ///< `body` points into it.
    Body body;
    std::size_t type = 0;
    std::shared_ptr<Message> message;  ///< Shared with the network, and decoded again in place.
    std::size_t delivered = SIZE_MAX;  ///< The number of samples at its first delivery.
};

/// Returns one shape for each type.
[[nodiscard]] std::vector<Shape> guess_shapes(std::span<const MessageType> types,
                                              std::span<const Sample> samples);

struct Validation {
    std::string doubt{};      ///< A clause. Empty: the shapes may be used.
    bool too_early = false;   ///< The doubt is only a lack of messages.
    bool ample = false;       ///< Further samples would add nothing.
    bool empty_logs = false;  ///< The doubt concerns only entries, and no message suggests any.
};

struct Premises {
    bool given = false;   ///< The user wrote the shapes, and so vouches for their kinds.
    bool no_log = false;  ///< Votes suffice, unless a shape concerns a log.
};

/// Returns whether the shape is known to say nothing about a log.
[[nodiscard]] bool is_without_log(const Shape& shape);

/// Tests only whether the shapes read the messages correctly. It does not apply Raft's rules,
/// because a program may break those from its first message.
[[nodiscard]] Validation validate(std::span<const Shape> shapes,
                                  std::span<const Sample> samples,
                                  Premises premises = {});

}  // namespace squall::harness::dialect
