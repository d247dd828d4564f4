#include "harness/drivers/disk/unsynced_file.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <set>
#include <utility>

#include "history/random.hpp"

namespace squall::harness::disk {
namespace {

constexpr std::uint64_t never = std::numeric_limits<std::uint64_t>::max();

/// Of a map node, a vector and a change.
constexpr std::uint64_t change_overhead = 160;

/// The kernel passes a long write on in pieces of at least this size.
constexpr std::uint64_t piece_bytes_min = 32 * page_bytes;

/// This covers 16 GiB of a file with 512 KiB.
constexpr std::uint64_t mapped_pages_max = std::uint64_t{1} << 22U;

/// Calls `visit` with the offset and the state of each changed sector in the pages of `range`.
void visit_pages(auto& sectors, ByteRange range, const auto& visit) {
    const ByteRange pages = pages_of(range);
    for (auto at = sectors.lower_bound(pages.begin / sector_bytes);
         at != sectors.end() && at->first * sector_bytes < pages.end;
         ++at) {
        visit(at->first * sector_bytes, at->second);
    }
}

std::string_view bytes_from(std::string_view bytes, std::uint64_t offset) {
    return bytes.substr(std::min<std::uint64_t>(offset, bytes.size()));
}

std::string_view sector_in(std::string_view bytes, std::uint64_t offset) {
    return bytes_from(bytes, offset).substr(0, sector_bytes);
}

}  // namespace

void UnsyncedFile::write(ByteRange range, std::string_view before) {
    if (range.begin >= range.end) {
        return;
    }
    // The kernel writes whole pages, so the neighbouring sectors get another chance.
    visit_pages(sectors_, range, [](auto, Sector& sector) { sector.failed = false; });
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

Position UnsyncedFile::mapped_at(std::uint64_t offset) const {
    Position latest = 0;
    visit_pages(sectors_, {offset, offset + 1}, [&](auto, const Sector& sector) {
        latest = std::max(latest, sector.changes.back().mapped_at);
    });
    return latest;
}

void UnsyncedFile::write_pages(ByteRange range, std::string_view before, Position at) {
    const ByteRange pages = pages_of(range);
    const std::uint64_t old_size = size_;
    std::vector<Position> mappings;
    for (std::uint64_t page = pages.begin; page < pages.end; page += page_bytes) {
        const std::string_view content =
            bytes_from(before, page - pages.begin).substr(0, page_bytes);
        const bool mapped = (page / page_bytes < mapped_.size() && mapped_[page / page_bytes]) ||
                            content.find_first_not_of('\0') != std::string_view::npos;
        mappings.push_back(mapped ? mapped_at(page) : at);
    }
    write(range, bytes_from(before, sectors_of(range).begin - pages.begin));
    if (at == 0 || range.begin >= range.end) {
        return;
    }
    touch(at);
    for (std::uint64_t offset = sectors_of(range).begin; offset < range.end;
         offset += sector_bytes) {
        Change& change = sectors_.at(offset / sector_bytes).changes.back();
        change.at = at;
        change.mapped_at = mappings.at((offset - pages.begin) / page_bytes);
        change.grows = change.written.end > old_size;
        change.continues = change.continues && offset >= old_size;
        if (const std::uint64_t page = offset / page_bytes; page < mapped_pages_max) {
            mapped_.resize(std::max<std::size_t>(mapped_.size(), page + 1));
            mapped_[page] = true;
        }
    }
    reserve(pages_of({0, std::min(old_size, range.begin + 1)}).end, at);
    for (std::uint64_t page = pages.begin; page < pages.end; page += page_bytes) {
        reserve(page + page_bytes, at);
    }
}

void UnsyncedFile::punch(ByteRange range, std::string_view before, Position at) {
    write_pages(range, before, at);
    visit_pages(sectors_, range, [&](std::uint64_t offset, Sector& sector) {
        const ByteRange page = pages_of({offset, offset + 1});
        if (range.begin <= page.begin && std::min(page.end, size_) <= range.end) {
            sector.changes.back().mapped_at = at;
            if (offset / page_bytes < mapped_.size()) {
                mapped_[offset / page_bytes] = false;
            }
        }
    });
}

void UnsyncedFile::reserve(std::uint64_t end, Position at) {
    touch(at);
    end = std::min(end, size_);
    const bool known = !interim_sizes_.empty() && interim_sizes_.back().size == end &&
                       (resizes_.empty() || resizes_.back().at < interim_sizes_.back().at);
    if (at != 0 && !known && end > (resizes_.empty() ? durable_size_ : resizes_.back().size)) {
        interim_sizes_.push_back({.size = end, .at = at});
    }
}

Position UnsyncedFile::needs(SyncScope scope) const {
    if (!scope.data_only) {
        return touched_at_;
    }
    Position needed = layout_at_;
    visit_pages(
        sectors_, scope.range.value_or(ByteRange{0, size_}), [&](auto, const Sector& sector) {
            for (const Change& change : sector.changes) {
                needed = std::max(needed, change.grows ? change.at : change.mapped_at);
            }
        });
    return needed;
}

void UnsyncedFile::resize(std::uint64_t size, std::span<const Extent> before, Position at) {
    touch(at);
    if (size == size_) {
        return;
    }
    touch_layout(at);
    const std::uint64_t number = next_number_++;
    if (size < size_) {
        // ext4 zeroes the rest of the new last page in place, which does not wait for the journal.
        const std::uint64_t freed = pages_of({size, size}).end;
        const Position last_mapped_at = mapped_at(size);
        for (const Extent& extent : before) {
            for (std::uint64_t i = 0; i < extent.bytes.size(); i += sector_bytes) {
                add((extent.offset + i) / sector_bytes,
                    {.number = number,
                     .at = at,
                     .mapped_at = extent.offset + i < freed ? last_mapped_at : at},
                    sector_in(extent.bytes, i));
            }
        }
        if (journaled()) {
            visit_pages(
                sectors_, {size, size}, [](auto, Sector& sector) { sector.failed = false; });
        }
        mapped_.resize(std::min<std::size_t>(mapped_.size(), freed / page_bytes));
    }
    resizes_.push_back({number, size, size < size_, at});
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

/// Removes the bytes that a truncation cut off from the earlier versions of the new last sector.
void UnsyncedFile::clip_last_sector(const Resize& resize) {
    const auto last = sectors_.find(resize.size / sector_bytes);
    if (last == sectors_.end()) {
        return;
    }
    for (Change& change : last->second.changes) {
        if (change.number <= resize.number) {
            const std::size_t length =
                std::min<std::size_t>(change.before.size(), resize.size % sector_bytes);
            footprint_ -= change.before.size() - length;
            change.before.resize(length);
            change.written = {std::min(change.written.begin, resize.size),
                              std::min(change.written.end, resize.size)};
        }
    }
}

/// A durable truncation ends the history of the sectors that it cut. Without a journal, that
/// includes the one with the new end.
void UnsyncedFile::commit_resizes(std::size_t count) {
    for (const Resize& resize : std::span(resizes_).first(count)) {
        durable_size_ = resize.size;
        footprint_ -= change_overhead;
        const ByteRange last = sectors_of({resize.size, resize.size});
        if (journaled() && resize.shrinks) {
            clip_last_sector(resize);
        }
        for (auto at = sectors_.lower_bound((journaled() ? last.end : last.begin) / sector_bytes);
             resize.shrinks && at != sectors_.end();) {
            const auto& changes = at->second.changes;
            const auto later =
                std::ranges::upper_bound(changes, resize.number, {}, &Change::number);
            at = forget(at, static_cast<std::size_t>(later - changes.begin()));
        }
    }
    if (count > 0) {
        std::erase_if(interim_sizes_,
                      [&](const Resize& each) { return each.at < resizes_[count - 1].at; });
    }
    resizes_.erase(resizes_.begin(), resizes_.begin() + static_cast<std::ptrdiff_t>(count));
}

void UnsyncedFile::sync() {
    commit_resizes(resizes_.size());
    for (auto at = sectors_.begin(); at != sectors_.end();) {
        at = forget(at, at->second.failed ? 0 : at->second.changes.size());
    }
    durable_size_ = size_;
    interim_sizes_.clear();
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
    std::erase_if(interim_sizes_,
                  [this](const Resize& each) { return each.size <= durable_size_; });
    // These pages were written ahead of the earlier part of their append.
    visit_pages(sectors_, journaled() ? range : ByteRange{}, [](auto, Sector& sector) {
        for (Change& change : sector.changes) {
            change.continues = false;
        }
    });
}

std::vector<ByteRange> UnsyncedFile::fail_sync(std::optional<ByteRange> range) {
    commit_resizes(journaled() ? 0 : resizes_.size());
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
std::uint64_t UnsyncedFile::commit_surviving_resizes(Fate fate, Position cut) {
    const history::Stream stream(fate.bits, "file");
    std::uint64_t limit = fate.survival == Survival::none ? 0 : never;
    if (fate.survival == Survival::prefix) {
        limit = first_number_ + stream.bits(0, 0) % (next_number_ - first_number_ + 1);
    } else if (fate.survival == Survival::scatter && !journaled()) {
        const std::uint64_t kept = stream.below(resizes_.size() + 1, 0, 0);
        limit = kept < resizes_.size() ? resizes_[kept].number : never;
    }
    const auto lost = journaled() ? std::ranges::upper_bound(resizes_, cut, {}, &Resize::at)
                                  : std::ranges::lower_bound(resizes_, limit, {}, &Resize::number);
    commit_resizes(static_cast<std::size_t>(lost - resizes_.begin()));
    return limit;
}

Position UnsyncedFile::own_cut(Fate fate) const {
    const std::size_t kept = surviving_prefix(fate, resizes_.size());
    return journaled() && kept < resizes_.size() ? resizes_[kept].at - 1 : end_of_journal;
}

/// Returns how many changes of the sector reached the disk. Under a journal, half of the scattered
/// losses keep each page as it was at one moment, as writeback does.
std::size_t UnsyncedFile::written_back(Fate fate, std::uint64_t index) const {
    const auto& [changes, failed] = sectors_.at(index);
    if (failed || fate.survival != Survival::scatter) {
        return failed ? 0 : changes.size();
    }
    const history::Stream stream(fate.bits, "sectors");
    if (!journaled() || stream.below(2, 0, 1) == 0) {
        return stream.below(changes.size() + 1, index, 0);
    }
    const std::uint64_t offset = index * sector_bytes;
    std::set<Position> moments{0};
    visit_pages(sectors_, {offset, offset + 1}, [&](auto, const Sector& sector) {
        std::ranges::transform(sector.changes, std::inserter(moments, moments.end()), &Change::at);
    });
    const auto drawn =
        static_cast<std::ptrdiff_t>(stream.below(moments.size(), offset / page_bytes, 2));
    const Position moment = *std::next(moments.begin(), drawn);
    return static_cast<std::size_t>(std::ranges::upper_bound(changes, moment, {}, &Change::at) -
                                    changes.begin());
}

/// In half of the scattered losses, the size is independent of the data that survives.
std::optional<std::uint64_t> UnsyncedFile::interim_size(Fate fate, Position cut) const {
    const history::Stream stream(fate.bits, "size");
    if (!journaled() || fate.survival != Survival::scatter || stream.below(2, 0, 0) == 0) {
        return std::nullopt;
    }
    const auto count = static_cast<std::size_t>(
        std::ranges::upper_bound(interim_sizes_, cut, {}, &Resize::at) - interim_sizes_.begin());
    const std::size_t drawn = stream.below(count + 1, 1, 0);
    return drawn < count ? interim_sizes_[drawn].size : durable_size_;
}

Rollback UnsyncedFile::lose(Fate fate, std::optional<Position> cut) {
    const Position last = cut.value_or(own_cut(fate));
    const std::uint64_t limit = commit_surviving_resizes(fate, last);
    std::vector<ByteRange> written;
    Rollback rollback{.size = durable_size_, .resize_lost = !resizes_.empty()};
    std::uint64_t previous_lost = never;  // The first lost change of the previous sector.
    std::uint64_t previous_index = never;
    for (auto& [index, sector] : sectors_) {
        std::vector<Change>& changes = sector.changes;
        const std::size_t allowed = written_back(fate, index);
        const std::uint64_t torn_from = previous_index + 1 == index ? previous_lost : never;
        std::size_t kept = 0;
        for (; kept < allowed && changes[kept].number < limit && changes[kept].mapped_at <= last &&
               !(changes[kept].continues && changes[kept].number > torn_from);
             ++kept) {
            written.push_back(changes[kept].written);
            if (changes[kept].at <= last) {
                rollback.size = std::max(rollback.size, changes[kept].written.end);
            }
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
    rollback.size = interim_size(fate, last).value_or(rollback.size);
    for (const ByteRange& range : written) {
        rollback.lost.push_back({std::clamp(rollback.size, range.begin, range.end), range.end});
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
