#include "harness/drivers/process/node/unsynced_data.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <sys/stat.h>

#include <fmt/format.h>

#include "harness/drivers/process/disk_shim/undo_record.hpp"

namespace squall::harness::process {
namespace {

namespace fs = std::filesystem;
using disk_shim::Kind;
using disk_shim::ListHeader;
using disk_shim::UndoRecord;

struct WatchedFile {
    std::string list;
    disk_shim::Stamp stamp;
};

/// By path, with one path for each inode.
std::map<std::string, WatchedFile> watched_files(const std::string& data,
                                                 const std::string& lists) {
    std::map<std::string, WatchedFile> files;
    std::set<std::uint64_t> inodes;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(data)) {
        struct statx status {};

        if (::statx(AT_FDCWD,
                    entry.path().c_str(),
                    AT_SYMLINK_NOFOLLOW,
                    disk_shim::status_mask,
                    &status) == 0 &&
            S_ISREG(status.stx_mode) && inodes.insert(status.stx_ino).second) {
            files[entry.path()] = {
                fmt::format("{}/{}-{}", lists, status.stx_ino, disk_shim::birth_of(status)),
                disk_shim::stamp_of(status)};
        }
    }
    return files;
}

/// Returns nothing if the list is incomplete. A record is written before its change, so the size
/// that the file had afterwards tells how much of the change took place.
std::optional<disk::UnsyncedFile> replay_undo_list(std::istream& list, const ListHeader& header) {
    const auto next = [&list](UndoRecord& record) {
        return list.read(reinterpret_cast<char*>(&record), sizeof(record)).good();
    };
    UndoRecord record;
    if (!list.seekg(static_cast<std::streamoff>(sizeof(header) + header.begin)) || !next(record)) {
        return std::nullopt;
    }
    disk::UnsyncedFile file(record.size_before);
    for (std::uint64_t at = header.begin; at < header.end;) {
        const UndoRecord change = record;
        at += sizeof(change) + change.length;
        std::array before{disk::Extent{disk::sectors_of({change.offset, change.offset}).begin,
                                       std::string(std::min(change.length, header.end), '\0')}};
        if (!list.read(before[0].bytes.data(),
                       static_cast<std::streamsize>(before[0].bytes.size())) ||
            (at < header.end && !next(record))) {
            return std::nullopt;
        }
        const std::uint64_t size_after = at < header.end ? record.size_before : header.stamp.size;
        const disk::ByteRange range{change.offset,
                                    std::min(change.offset + change.count, size_after)};
        if (change.kind == Kind::resize) {
            file.resize(size_after, before);
        } else {
            file.write(range, before[0].bytes);
        }
        if (change.kind == Kind::durable_write) {
            file.sync(range);
        }
    }
    return file;
}

}  // namespace

void reset_undo_lists(const std::string& data, const std::string& lists) {
    fs::remove_all(lists);
    fs::create_directories(lists);
    for (const auto& [path, file] : watched_files(data, lists)) {
        const ListHeader header{.stamp = file.stamp};
        std::ofstream(file.list, std::ios::binary)
            .write(reinterpret_cast<const char*>(&header), sizeof(header));
    }
}

volume::LossReport lose_unsynced(const std::string& data,
                                 const std::string& lists,
                                 std::uint64_t bits,
                                 bool unseen_sync,
                                 bool ordered_journal) {
    volume::LossReport report;
    volume::LossReport unobserved;
    std::uint64_t part = 0;
    for (const auto& [path, file] : watched_files(data, lists)) {
        std::ifstream list(file.list, std::ios::binary);
        ListHeader header;
        list.read(reinterpret_cast<char*>(&header), sizeof(header));
        header.notice(file.stamp);
        if (!header.unobserved && header.begin == header.end) {
            continue;
        }
        const std::string name = path.substr(data.size() + 1);
        if (auto changes =
                header.unobserved || unseen_sync ? std::nullopt : replay_undo_list(list, header)) {
            if (ordered_journal) {
                changes->sync(disk::ByteRange{});
            }
            const disk::Rollback rollback = changes->lose(disk::draw_fate(bits, ++part));
            volume::roll_back(volume::open_for_changes(AT_FDCWD, path).number(), rollback);
            report.add(name, rollback);
        } else {
            unobserved.add(name, "unobserved");
        }
    }
    // These decide the verdict, so they do not share the bound on the other files.
    report.files.insert(report.files.begin(), unobserved.files.begin(), unobserved.files.end());
    reset_undo_lists(data, lists);
    return report;
}

}  // namespace squall::harness::process
