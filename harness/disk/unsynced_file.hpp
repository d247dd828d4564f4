// The changes of one file that are not durable yet. The file itself always has the latest content;
// this class keeps the overwritten sectors, and computes the rollback for a power loss.
//
// After a loss, each sector has one of the contents that it had since it was last synced. Size
// changes survive whole and in order, and no write survives a lost size change before it. One
// append survives as a prefix of its sectors.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/disk/survival.hpp"
#include "history/event.hpp"

namespace squall::harness::disk {

using history::ByteRange;

inline constexpr std::uint64_t sector_bytes = 512;

/// Returns the smallest range of whole sectors that contains `range`.
[[nodiscard]] constexpr ByteRange sectors_of(ByteRange range) {
    return {range.begin / sector_bytes * sector_bytes,
            (range.end + sector_bytes - 1) / sector_bytes * sector_bytes};
}

/// Sorts the ranges, joins those that touch, and drops empty ones.
[[nodiscard]] std::vector<ByteRange> merged(std::vector<ByteRange> ranges);

struct Extent {
    std::uint64_t offset = 0;
    std::string bytes;
};

/// To apply it, set the file's size, then write the extents.
struct Rollback {
    std::uint64_t size = 0;
    std::vector<Extent> extents{};
    std::vector<ByteRange> lost{};  ///< The written bytes that it discards, ascending.
    bool resize_lost = false;
};

class UnsyncedFile {
  public:
    /// The file has this size and is durable.
    explicit UnsyncedFile(std::uint64_t size) : size_(size), durable_size_(size) {}

    /// `before` is the previous content of `sectors_of(range)`. Missing bytes at its end are zeros.
    void write(ByteRange range, std::string_view before);

    /// `before` is the previous content from the sector with the new end on, as sector-aligned
    /// extents. Holes may be left out.
    void resize(std::uint64_t size, std::span<const Extent> before);

    /// Makes everything durable, except for sectors whose sync failed.
    void sync();

    /// Makes the sectors of `range` durable, and the size changes so far, as O_DSYNC does.
    void sync(ByteRange range);

    /// As on Linux, later syncs skip the affected sectors until their page is written again.
    /// Returns the written bytes among them. Without a range, the whole file is affected.
    std::vector<ByteRange> fail_sync(std::optional<ByteRange> range = std::nullopt);

    /// Afterwards the file counts as durable, so the caller must apply the result.
    [[nodiscard]] Rollback lose(Fate fate);

    [[nodiscard]] std::uint64_t size() const { return size_; }

    [[nodiscard]] bool durable() const { return sectors_.empty() && resizes_.empty(); }

    [[nodiscard]] bool has_failed_sectors() const;

    /// The approximate memory in use, in bytes.
    [[nodiscard]] std::uint64_t footprint() const { return footprint_; }

  private:
    /// One change of one sector. Changes are numbered in the order in which they were made.
    struct Change {
        std::uint64_t number = 0;
        ByteRange written;       ///< Empty for a truncation.
        bool continues = false;  ///< The previous number is the same append in the previous sector.
        std::string before;      ///< Without trailing zeros.
    };

    struct Sector {
        std::vector<Change> changes;  ///< Never empty.
        bool failed = false;
    };

    struct Resize {
        std::uint64_t number = 0;
        std::uint64_t size = 0;
        bool shrinks = false;
    };

    using Sectors = std::map<std::uint64_t, Sector>;

    void add(std::uint64_t index, Change change, std::string_view before);
    Sectors::iterator forget(Sectors::iterator sector, std::size_t changes);
    void commit_resizes(std::size_t count);
    [[nodiscard]] std::uint64_t commit_surviving_resizes(Fate fate);

    std::uint64_t size_;
    std::uint64_t durable_size_;
    Sectors sectors_;  ///< By index.
    std::vector<Resize> resizes_;
    std::uint64_t first_number_ = 0;  ///< Since the last sync.
    std::uint64_t next_number_ = 0;
    std::uint64_t footprint_ = 0;
    bool append_may_continue_ = false;
};

}  // namespace squall::harness::disk
