// Finds the field with which a successful response states how far the logs match.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "harness/systems/dialect/message_type.hpp"

namespace squall::harness::dialect {

struct Acknowledgement {
    const Body* body = nullptr;
    std::vector<std::int64_t> ends{};  ///< Of the appends that its sender had received.
    std::int64_t stated = 0;           ///< The highest index in a field of those.
};

/// `origin` is the program's index before the first entry. Returns no path unless exactly one
/// reading fits.
[[nodiscard]] Number acknowledged_index(const MessageType& type,
                                        std::span<const Acknowledgement> all,
                                        std::int64_t origin,
                                        bool has_token);

}  // namespace squall::harness::dialect
