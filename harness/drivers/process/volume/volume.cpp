#include "harness/drivers/process/volume/volume.hpp"

#include <algorithm>
#include <cstdio>
#include <fcntl.h>
#include <unistd.h>
#include <utility>

#include "harness/drivers/process/volume/restore_names.hpp"

namespace squall::harness::process::volume {
namespace {

std::uint64_t bytes_in(const std::vector<ByteRange>& ranges) {
    std::uint64_t bytes = 0;
    for (const ByteRange& range : ranges) {
        bytes += range.end - range.begin;
    }
    return bytes;
}

/// Returns the sectors or pages of these ranges, or nothing if that is too much to keep.
std::optional<std::vector<disk::Extent>> read_sectors(
    int file,
    const std::vector<ByteRange>& ranges,
    ByteRange (*widen)(ByteRange) = disk::sectors_of) {
    if (bytes_in(ranges) > Volume::unsynced_bytes_max / 2) {
        return std::nullopt;
    }
    std::vector<disk::Extent> extents;
    for (const ByteRange& range : ranges) {
        const ByteRange whole = widen(range);
        extents.push_back({whole.begin, read_at(file, whole)});
    }
    return extents;
}

std::uint64_t size_of(int file) {
    return static_cast<std::uint64_t>(status_of(file).st_size);
}

}  // namespace

Volume::Volume(std::string directory, disk::Rules rules)
    : directory_(std::move(directory)), inodes_(directory_), journal_(rules) {}

InodeId Volume::look_up(const Entry& entry) {
    const InodeId id = inodes_.find(entry);
    if (id != 0) {
        ++inode(id).lookups;
    }
    return id;
}

void Volume::forget(InodeId id, std::uint64_t lookups) {
    inode(id).lookups -= std::min(lookups, inode(id).lookups);
    release_if_unused(id);
}

InodeId Volume::create(const Entry& entry, const std::function<int(int, const char*)>& make) {
    checked(make(inode(entry.directory).fd(), entry.name.c_str()), "create");
    const InodeId id = look_up(entry);
    record({{entry, 0, id}}, false);
    if (status_of(inode(id).fd()).st_nlink == 1 && inode(id).unsynced.size() == 0) {
        inode(id).unsynced.touch_layout(journal_.stamp());  // It is new, and no further link.
    }
    return id;
}

InodeId Volume::create_unnamed(InodeId directory, mode_t mode) {
    os::Descriptor file(checked(
        ::openat(inode(directory).fd(), ".", O_TMPFILE | O_RDWR | O_CLOEXEC, mode & ALLPERMS),
        "open"));
    const InodeId id = inodes_.add(std::move(file));
    inode(id).unsynced.touch_layout(journal_.stamp());
    ++inode(id).lookups;
    return id;
}

void Volume::remove(const Entry& entry, bool directory) {
    const InodeId id = inodes_.find(entry);
    checked(
        ::unlinkat(inode(entry.directory).fd(), entry.name.c_str(), directory ? AT_REMOVEDIR : 0),
        "unlink");
    record({{entry, id, 0}}, directory);
}

void Volume::rename(const Entry& from, const Entry& to, unsigned flags) {
    if ((flags & RENAME_WHITEOUT) != 0) {
        throw_error(EINVAL, "rename");
    }
    const InodeId moved = inodes_.find(from);
    const InodeId replaced = inodes_.find(to);
    checked(::renameat2(inode(from.directory).fd(),
                        from.name.c_str(),
                        inode(to.directory).fd(),
                        to.name.c_str(),
                        flags),
            "rename");
    if (moved != replaced) {
        record(
            {{from, moved, (flags & RENAME_EXCHANGE) != 0 ? replaced : 0}, {to, replaced, moved}},
            S_ISDIR(inode(moved).type) || (replaced != 0 && S_ISDIR(inode(replaced).type)));
    }
}

void Volume::record(const std::vector<disk::Rebinding>& rebindings, bool unlinks_directory) {
    constexpr std::uint64_t block_bytes = 512;
    if (journal_.names().size() == 0) {
        removed_bytes_ = 0;
    }
    if (const InodeId gone = rebindings.back().from; gone != 0 && inode(gone).unlinked()) {
        removed_bytes_ +=
            static_cast<std::uint64_t>(status_of(inode(gone).fd()).st_blocks) * block_bytes;
    }
    const disk::Position at = journal_.add_names(rebindings, unlinks_directory);
    for (const disk::Rebinding& each : rebindings) {
        for (const InodeId id : {each.from, each.to}) {
            if (id != 0) {
                inode(id).unsynced.touch(at);
            }
        }
    }
    if (journal_.names().size() > unsynced_names_max || removed_bytes_ > unsynced_bytes_max) {
        overflowed_ = true;
        journal_.sync_all();
        release_names();
    }
}

void Volume::write(InodeId id, std::uint64_t offset, std::string_view bytes) {
    Inode& file = inode(id);
    const ByteRange range{offset, offset + bytes.size()};
    ByteRange old = disk::pages_of(range);
    old.end = std::clamp(file.unsynced.size(), old.begin, old.end);
    const std::string before = old.begin < old.end ? read_at(file.fd(), old) : std::string();
    write_at(file.fd(), offset, bytes);
    update(file,
           [&](disk::UnsyncedFile& model) { model.write_pages(range, before, journal_.stamp()); });
}

void Volume::resize(InodeId id, std::uint64_t size) {
    Inode& file = inode(id);
    const std::uint64_t old = file.unsynced.size();
    const auto before =
        read_sectors(file.fd(),
                     size < old ? data_ranges(file.fd(), {disk::sectors_of({size, old}).begin, old})
                                : std::vector<ByteRange>());
    checked(::ftruncate(file.fd(), static_cast<off_t>(size)), "ftruncate");
    file.reserved = size <= old ? 0 : file.reserved;
    update(file, [&](disk::UnsyncedFile& model) {
        if (before) {
            model.resize(size, *before, size == old ? journal_.stamp() : journal_.add_entry());
        } else {
            write_back(model, size);
        }
    });
}

void Volume::allocate(InodeId id, int mode, ByteRange range) {
    Inode& file = inode(id);
    const bool zeroes = (mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0;
    const std::vector<ByteRange> zeroed =
        zeroes ? data_ranges(file.fd(), range) : std::vector<ByteRange>();
    const auto before = read_sectors(file.fd(), zeroed, disk::pages_of);
    const struct stat old = status_of(file.fd());
    checked(::fallocate(file.fd(),
                        mode,
                        static_cast<off_t>(range.begin),
                        static_cast<off_t>(range.end - range.begin)),
            "fallocate");
    file.reserved = std::max(file.reserved, (mode & FALLOC_FL_PUNCH_HOLE) == 0 ? range.end : 0);
    update(file, [&](disk::UnsyncedFile& model) {
        if (!before) {
            write_back(model, size_of(file.fd()));
            return;
        }
        const struct stat now = status_of(file.fd());
        const bool changes_layout = now.st_blocks != old.st_blocks || now.st_size != old.st_size;
        const disk::Position at = changes_layout ? journal_.add_entry() : journal_.stamp();
        if (changes_layout) {
            model.touch_layout(at);
        }
        for (std::size_t i = 0; i < zeroed.size(); ++i) {
            model.punch(zeroed[i], (*before)[i].bytes, at);
        }
        model.resize(size_of(file.fd()), {}, at);
        model.reserve(zeroes || (mode & FALLOC_FL_KEEP_SIZE) == 0 ? range.end : 0, at);
    });
}

void Volume::write_back(disk::UnsyncedFile& model, std::uint64_t size) {
    overflowed_ = true;
    journal_.commit(disk::end_of_journal);
    model = disk::UnsyncedFile(size);
}

void Volume::update(Inode& inode, const std::function<void(disk::UnsyncedFile&)>& change) {
    footprint_ -= inode.unsynced.footprint();
    change(inode.unsynced);
    footprint_ += inode.unsynced.footprint();
    if (footprint_ > unsynced_bytes_max) {
        for (auto& [id, each] : inodes_.all()) {
            write_back(each.unsynced, each.unsynced.size());
        }
        footprint_ = 0;
    }
}

void Volume::sync(InodeId id, disk::SyncScope scope) {
    if (S_ISDIR(inode(id).type)) {
        journal_.sync_directory(id);
    } else {
        update(inode(id), [&](disk::UnsyncedFile& model) { journal_.sync_file(model, scope); });
    }
    release_names();
}

void Volume::fail_sync(InodeId id, std::optional<ByteRange> range, LossReport& report) {
    update(inode(id), [&](disk::UnsyncedFile& model) {
        if (std::vector<ByteRange> unwritten = model.fail_sync(range); !unwritten.empty()) {
            report.add(inodes_.path_of(id), "failed-sync", std::move(unwritten));
        }
    });
}

void Volume::sync_all() {
    for (auto& [id, each] : inodes_.all()) {
        update(each, [](disk::UnsyncedFile& model) { model.sync(); });
    }
    journal_.sync_all();
    release_names();
}

void Volume::release_names() {
    for (const InodeId id : journal_.take_released()) {
        release_if_unused(id);
    }
}

void Volume::release_if_unused(InodeId id) {
    const auto found = inodes_.all().find(id);
    if (id == root_inode || found == inodes_.all().end() || found->second.lookups > 0 ||
        journal_.names().refers_to(id)) {
        return;
    }
    const disk::UnsyncedFile& model = found->second.unsynced;
    if ((model.durable() && !journal_.awaits(model)) || found->second.unlinked()) {
        footprint_ -= found->second.unsynced.footprint();
        inodes_.erase(id);
    }
}

void Volume::forget_all() {
    std::vector<InodeId> ids;
    for (auto& [id, each] : inodes_.all()) {
        each.lookups = 0;
        each.synchronous_writes.clear();
        ids.push_back(id);
    }
    for (const InodeId id : ids) {
        release_if_unused(id);
    }
}

bool Volume::has_failed_sectors() {
    return std::ranges::any_of(inodes_.all(), [](const auto& entry) {
        return entry.second.unsynced.has_failed_sectors();
    });
}

void Volume::drop_failed_sectors() {
    for (auto& entry : inodes_.all()) {
        Inode& file = entry.second;
        if (file.unsynced.has_failed_sectors()) {
            journal_.commit(file.unsynced.needs({}));
            update(file, [&file](disk::UnsyncedFile& model) {
                roll_back(file.fd(), model.lose({disk::Survival::all}));
            });
        }
    }
}

void Volume::lose_power(std::uint64_t bits, LossReport& report) {
    lose_power([bits](InodeId id) { return disk::draw_fate(bits, id); }, report);
}

void Volume::lose_power(const std::function<disk::Fate(InodeId)>& fate_of, LossReport& report) {
    struct Damaged {
        InodeId id;
        std::optional<std::string> path;
        disk::Rollback rollback;
    };

    const auto path_if_linked = [this](InodeId id) {
        return inode(id).unlinked() ? std::nullopt : std::optional(inodes_.path_of(id));
    };
    std::vector<Damaged> damaged;
    for (auto& [id, file] : inodes_.all()) {
        if (!file.unsynced.durable()) {
            damaged.push_back({id,
                               path_if_linked(id),
                               file.unsynced.lose(fate_of(id), journal_.cut(fate_of(0)))});
            roll_back(file.fd(), damaged.back().rollback);
        }
    }
    const disk::UnsyncedNames::Loss names = journal_.lose(fate_of(0));
    std::vector<std::pair<std::string, const char*>> entries;
    entries.reserve(names.undo.size());
    for (const auto& [entry, from, to] : names.undo) {
        entries.emplace_back(inodes_.path_of(entry),
                             to == 0     ? "creation"
                             : from == 0 ? "removal"
                                         : "replacement");
    }
    restore_names(directory_, inodes_, names.undo);
    for (const auto& [id, path, rollback] : damaged) {
        // A file that stays deleted has lost nothing.
        const auto restored = std::ranges::find(names.undo, id, &disk::Rebinding::to);
        if (path || restored != names.undo.end()) {
            report.add(path
                           ? *path
                           : entries[static_cast<std::size_t>(restored - names.undo.begin())].first,
                       rollback);
        }
    }
    for (const auto& [path, kind] : entries) {
        report.add(path, kind);
    }
    report.directory_changes += names.calls;
}

}  // namespace squall::harness::process::volume
