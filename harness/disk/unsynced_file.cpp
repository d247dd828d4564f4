#include "harness/disk/unsynced_file.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "history/random.hpp"

namespace squall::harness::disk {
namespace {

constexpr std::uint64_t page_bytes = 4096;
constexpr std::uint64_t never = std::numeric_limits<std::uint64_t>::max();

/// Of a map node, a vector and a change.
constexpr std::uint64_t change_overhead = 160;

/// The kernel passes a long write on in pieces of at least this size.
constexpr std::uint64_t piece_bytes_min = 32 * page_bytes;

std::string_view sector_in(std::string_view bytes, std::uint64_t offset) {
    return bytes.substr(std::min<std::uint64_t>(offset, bytes.size()), sector_bytes);
}

}  // namespace

std::vector<ByteRange> merged(std::vector<ByteRange> ranges) {
    std::erase_if(ranges, [](ByteRange range) { return range.begin == range.end; });
    std::ranges::sort(ranges, {}, &ByteRange::begin);
    std::vector<ByteRange> joined;
    for (const ByteRange& range : ranges) {
        if (!joined.empty() && range.begin <= joined.back().end) {
            joined.back().end = std::max(joined.back().end, range.end);
        } else {
            joined.push_back(range);
        }
    }
    return joined;
}

void UnsyncedFile::write(ByteRange range, std::string_view before) {
    if (range.begin >= range.end) {
        return;
    }
    // The kernel writes whole pages, so the neighbouring sectors get another chance.
    for (auto at = sectors_.lower_bound(range.begin / page_bytes * page_bytes / sector_bytes);
         at != sectors_.end() && at->first * sector_bytes / page_bytes * page_bytes < range.end;
         ++at) {
        at->second.failed = false;
    }
    const bool appends = range.end > size_;
    bool continues = append_may_continue_ && range.begin == size_;
    const ByteRange whole = sectors_of(range);
    for (std::uint64_t at = whole.begin; at < whole.end; at += sector_bytes) {
        add(at / sector_bytes,
            {.number = next_number_++,
             .written = {std::max(at, range.begin), std::min(at + sector_bytes, range.end)},
             .continues = std::exchange(continues, appends)},
            sector_in(before, at - whole.begin));
    }
    size_ = std::max(size_, range.end);
    // One system call arrives in pieces if it is long, or if it begins in a page that is not
    // cached.
    append_may_continue_ =
        appends && range.end % page_bytes == 0 &&
        (range.begin % page_bytes != 0 || range.end - range.begin >= piece_bytes_min);
}

void UnsyncedFile::resize(std::uint64_t size, std::span<const Extent> before) {
    if (size == size_) {
        return;
    }
    const std::uint64_t number = next_number_++;
    if (size < size_) {
        for (const Extent& extent : before) {
            for (std::uint64_t at = 0; at < extent.bytes.size(); at += sector_bytes) {
                add((extent.offset + at) / sector_bytes,
                    {.number = number},
                    sector_in(extent.bytes, at));
            }
        }
    }
    resizes_.push_back({number, size, size < size_});
    footprint_ += change_overhead;
    size_ = size;
    append_may_continue_ = false;
}

void UnsyncedFile::add(std::uint64_t index, Change change, std::string_view before) {
    change.before = before.substr(0, before.find_last_not_of('\0') + 1);
    if (change.before.empty() && change.written.end == 0) {
        return;  // Cutting off zeros changes no content.
    }
    footprint_ += change_overhead + change.before.size();
    sectors_[index].changes.push_back(std::move(change));
}

/// Drops the sector's first changes, and returns the next sector.
UnsyncedFile::Sectors::iterator UnsyncedFile::forget(Sectors::iterator sector,
                                                     std::size_t changes) {
    std::vector<Change>& all = sector->second.changes;
    for (std::size_t i = 0; i < changes; ++i) {
        footprint_ -= change_overhead + all[i].before.size();
    }
    all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(changes));
    return all.empty() ? sectors_.erase(sector) : std::next(sector);
}

/// A durable truncation ends the history of the sectors that it cut, including the one with the new
/// end.
void UnsyncedFile::commit_resizes(std::size_t count) {
    for (const Resize& resize : std::span(resizes_).first(count)) {
        durable_size_ = resize.size;
        footprint_ -= change_overhead;
        for (auto at = sectors_.lower_bound(resize.size / sector_bytes);
             resize.shrinks && at != sectors_.end();) {
            const auto& changes = at->second.changes;
            const auto later =
                std::ranges::upper_bound(changes, resize.number, {}, &Change::number);
            at = forget(at, static_cast<std::size_t>(later - changes.begin()));
        }
    }
    resizes_.erase(resizes_.begin(), resizes_.begin() + static_cast<std::ptrdiff_t>(count));
}

void UnsyncedFile::sync() {
    commit_resizes(resizes_.size());
    for (auto at = sectors_.begin(); at != sectors_.end();) {
        at = forget(at, at->second.failed ? 0 : at->second.changes.size());
    }
    durable_size_ = size_;
    first_number_ = next_number_;
}

void UnsyncedFile::sync(ByteRange range) {
    commit_resizes(resizes_.size());
    for (auto at = sectors_.lower_bound(range.begin / sector_bytes);
         at != sectors_.end() && at->first * sector_bytes < range.end;) {
        for (const Change& change : at->second.changes) {
            durable_size_ = std::max(durable_size_, change.written.end);
        }
        at = forget(at, at->second.changes.size());
    }
}

std::vector<ByteRange> UnsyncedFile::fail_sync(std::optional<ByteRange> range) {
    commit_resizes(resizes_.size());
    std::vector<ByteRange> unwritten;
    for (auto at = sectors_.lower_bound(range ? range->begin / sector_bytes : 0);
         at != sectors_.end() && (!range || at->first * sector_bytes < range->end);
         ++at) {
        if (!std::exchange(at->second.failed, true)) {
            std::ranges::transform(
                at->second.changes, std::back_inserter(unwritten), &Change::written);
        }
    }
    return merged(std::move(unwritten));
}

bool UnsyncedFile::has_failed_sectors() const {
    return std::ranges::any_of(sectors_, [](const auto& entry) { return entry.second.failed; });
}

/// Returns the number from which on every change is lost.
std::uint64_t UnsyncedFile::commit_surviving_resizes(Fate fate) {
    const history::Stream stream(fate.bits, "file");
    std::uint64_t limit = fate.survival == Survival::none ? 0 : never;
    if (fate.survival == Survival::prefix) {
        limit = first_number_ + stream.bits(0, 0) % (next_number_ - first_number_ + 1);
    } else if (fate.survival == Survival::scatter) {
        const std::uint64_t kept = stream.below(resizes_.size() + 1, 0, 0);
        limit = kept < resizes_.size() ? resizes_[kept].number : never;
    }
    const auto lost = std::ranges::lower_bound(resizes_, limit, {}, &Resize::number);
    commit_resizes(static_cast<std::size_t>(lost - resizes_.begin()));
    return limit;
}

Rollback UnsyncedFile::lose(Fate fate) {
    const history::Stream stream(fate.bits, "sectors");
    const std::uint64_t limit = commit_surviving_resizes(fate);
    Rollback rollback{.size = durable_size_, .resize_lost = !resizes_.empty()};
    std::uint64_t previous_lost = never;  // The first lost change of the previous sector.
    std::uint64_t previous_index = never;
    for (auto& [index, sector] : sectors_) {
        std::vector<Change>& changes = sector.changes;
        const std::size_t allowed = sector.failed ? 0
                                    : fate.survival == Survival::scatter
                                        ? stream.below(changes.size() + 1, index, 0)
                                        : changes.size();
        const std::uint64_t torn_from = previous_index + 1 == index ? previous_lost : never;
        std::size_t kept = 0;
        for (; kept < allowed && changes[kept].number < limit &&
               !(changes[kept].continues && changes[kept].number > torn_from);
             ++kept) {
            rollback.size = std::max(rollback.size, changes[kept].written.end);
        }
        previous_index = index;
        previous_lost = kept < changes.size() ? changes[kept].number : never;
        if (kept < changes.size()) {
            rollback.extents.push_back({index * sector_bytes, std::move(changes[kept].before)});
        }
        for (const Change& change : std::span(changes).subspan(kept)) {
            rollback.lost.push_back(change.written);
        }
    }
    std::erase_if(rollback.extents,
                  [&](const Extent& each) { return each.offset >= rollback.size; });
    for (Extent& extent : rollback.extents) {
        extent.bytes.resize(std::min(sector_bytes, rollback.size - extent.offset));
    }
    rollback.lost = merged(std::move(rollback.lost));
    *this = UnsyncedFile(rollback.size);
    return rollback;
}

}  // namespace squall::harness::disk
