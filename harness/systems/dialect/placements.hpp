// Compares the position of an append with the indices that its entries carry themselves.
//
// Such a field need not be a log index: it may skip no-op entries, or count from a snapshot. It is
// therefore trusted only while it has agreed with every position, and a disagreement counts only if
// it repeats a known entry. After any other disagreement, positions alone decide.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "harness/systems/dialect/body.hpp"
#include "harness/systems/dialect/mapping.hpp"

namespace squall::harness::dialect {

class Placements {
  public:
    /// `by_index`: followers store an entry at its own index, so they skip those that a request
    /// repeats from before its position.
    explicit Placements(bool by_index) : by_index_(by_index) {}

    /// Takes each decoded message with its origin once, in the order of sending. If an append is
    /// out of place, this removes the entries that its follower skips, or else sets `misplaced` and
    /// removes its log.
    void review(const Shape& shape, const Body& body, Message& message);

  private:
    using Index = checker::rules::Index;
    using LogId = checker::rules::LogId;

    [[nodiscard]] std::optional<Index> own_index(std::string_view entry, std::int64_t origin) const;
    [[nodiscard]] bool repeats(LogId position, LogId own, std::string_view entry) const;
    void remember(Index previous, std::span<const std::string_view> texts, const Message& message);

    bool by_index_;
    bool trusted_ = true;
    bool continued_ = false;  ///< An append with a position above 0 has agreed.
    std::string path_;        ///< Of the index within an entry. Empty until the first entry.
    std::map<LogId, std::uint64_t> digests_;  ///< Of the latest entries in place.
};

}  // namespace squall::harness::dialect
