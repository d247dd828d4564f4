// The changes of one file that are not durable yet. The file itself always has the latest content;
// this class keeps the overwritten sectors, and computes the rollback for a power loss.
//
// After a loss, each sector has one of the contents that it had since it was last synced. Size
// changes survive whole and in order. One append survives as a prefix of its sectors.
//
// If the changes have positions in a Journal, a new page or size survives only with all earlier
// entries, and an overwrite regardless of them. Otherwise no write survives a lost size change
// before it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/drivers/disk/byte_ranges.hpp"
#include "harness/drivers/disk/position.hpp"
#include "harness/drivers/disk/survival.hpp"

namespace squall::harness::disk {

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

    void apply_to(std::string& content) const {
        content.resize(size);
        for (const Extent& extent : extents) {
            content.replace(extent.offset, extent.bytes.size(), extent.bytes);
        }
    }
};

/// The default is an fsync.
struct SyncScope {
    std::optional<ByteRange> range{};  ///< The bytes of a synchronous write.
    bool data_only = false;            ///< As fdatasync and O_DSYNC.
};

class UnsyncedFile {
  public:
    /// The file has this size and is durable.
    explicit UnsyncedFile(std::uint64_t size) : size_(size), durable_size_(size) {}

    /// `before` is the previous content of `sectors_of(range)`. Missing bytes at its end are zeros.
    void write(ByteRange range, std::string_view before);

    /// Records a write under a journal. `before` is the previous content of `pages_of(range)`.
    void write_pages(ByteRange range, std::string_view before, Position at);

    /// Like `write_pages` with zeros, but the pages inside `range` lose their blocks.
    void punch(ByteRange range, std::string_view before, Position at);

    /// Records that fallocate covered the file up to `end`, after any change of the size.
    void reserve(std::uint64_t end, Position at);

    /// Records a change of the inode that only fsync commits: its times, mode or links.
    void touch(Position at) { touched_at_ = at; }

    /// Records a change that fdatasync commits too: the inode's creation, size or blocks.
    void touch_layout(Position at) { touched_at_ = layout_at_ = at; }

    /// Returns the position up to which this sync needs the journal.
    [[nodiscard]] Position needs(SyncScope scope) const;

    /// `before` is the previous content from the sector with the new end on, as sector-aligned
    /// extents. Holes may be left out.
    void resize(std::uint64_t size, std::span<const Extent> before, Position at = 0);

    /// Makes everything durable, except for sectors whose sync failed.
    void sync();

    /// Makes the sectors of `range` durable, and the size changes so far, as O_DSYNC does.
    void sync(ByteRange range);

    /// As on Linux, later syncs skip the affected sectors until their page is written again.
    /// Returns the written bytes among them. Without a range, the whole file is affected.
    std::vector<ByteRange> fail_sync(std::optional<ByteRange> range = std::nullopt);

    /// Afterwards the file counts as durable, so the caller must apply the result.
    /// `cut` comes from Journal::cut.
    [[nodiscard]] Rollback lose(Fate fate, std::optional<Position> cut = std::nullopt);

    [[nodiscard]] std::uint64_t size() const { return size_; }

    [[nodiscard]] bool durable() const { return sectors_.empty() && resizes_.empty(); }

    [[nodiscard]] bool has_failed_sectors() const;

    /// The approximate memory in use, in bytes.
    [[nodiscard]] std::uint64_t footprint() const {
        return footprint_ + interim_sizes_.size() * sizeof(Resize);
    }

  private:
    /// One change of one sector. Changes are numbered in the order in which they were made.
    struct Change {
        std::uint64_t number = 0;
        ByteRange written;       ///< Empty for a truncation.
        bool continues = false;  ///< The previous number is the same append in the previous sector.
        std::string before;      ///< Without trailing zeros.
        Position at = 0;
        Position mapped_at = 0;  ///< When its page got or lost its block, unless that is synced.
        bool grows = false;
    };

    struct Sector {
        std::vector<Change> changes;  ///< Never empty.
        bool failed = false;
    };

    struct Resize {
        std::uint64_t number = 0;
        std::uint64_t size = 0;
        bool shrinks = false;
        Position at = 0;
    };

    using Sectors = std::map<std::uint64_t, Sector>;

    void add(std::uint64_t index, Change change, std::string_view before);
    Sectors::iterator forget(Sectors::iterator sector, std::size_t changes);
    void commit_resizes(std::size_t count);
    [[nodiscard]] std::uint64_t commit_surviving_resizes(Fate fate, Position cut);
    void clip_last_sector(const Resize& resize);

    [[nodiscard]] bool journaled() const { return touched_at_ != 0; }

    [[nodiscard]] Position own_cut(Fate fate) const;
    [[nodiscard]] Position mapped_at(std::uint64_t offset) const;
    [[nodiscard]] std::size_t written_back(Fate fate, std::uint64_t index) const;
    [[nodiscard]] std::optional<std::uint64_t> interim_size(Fate fate, Position cut) const;

    std::uint64_t size_;
    std::uint64_t durable_size_;
    Sectors sectors_;  ///< By index.
    std::vector<Resize> resizes_;
    std::uint64_t first_number_ = 0;  ///< Since the last sync.
    std::uint64_t next_number_ = 0;
    std::uint64_t footprint_ = 0;
    bool append_may_continue_ = false;
    Position touched_at_ = 0;
    Position layout_at_ = 0;
    /// The sizes that writeback may have put into the journal, with or without their data.
    std::vector<Resize> interim_sizes_;
    /// The pages that were written, by index. Any other page of zeros counts as having no block,
    /// which makes a sync save more, never less.
    std::vector<bool> mapped_;
};

}  // namespace squall::harness::disk
