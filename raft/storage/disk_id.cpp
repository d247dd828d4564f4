#include "raft/storage/disk_id.hpp"

#include <algorithm>
#include <memory>
#include <string>

#include "raft/assert.hpp"
#include "raft/bytes.hpp"
#include "raft/crc32c.hpp"
#include "raft/limits.hpp"
#include "raft/storage/recovery.hpp"
#include "raft/storage/snapshot_file.hpp"
#include "raft/storage/storage.hpp"

namespace squall::raft::storage {

namespace {

const std::string file_name = "disk-id";

}  // namespace

std::vector<DiskId> disk_ids(Disk& disk) {
    if (!std::ranges::binary_search(disk.list(), file_name)) {
        return {};
    }
    constexpr std::size_t checksum_bytes = 4;
    const std::string bytes =
        disk.open(file_name, false)->read(0, limits::disk_ids * sizeof(DiskId) + checksum_bytes);
    ByteReader reader(bytes);
    std::vector<DiskId> ids(std::max<std::size_t>(bytes.size() / sizeof(DiskId), 1));
    std::ranges::generate(ids, [&reader] { return reader.get<DiskId>(); });
    const auto checksum = reader.get<std::uint32_t>();
    if (!reader.complete() || std::ranges::count(ids, 0) > 0 ||
        checksum != crc32c(bytes.substr(0, ids.size() * sizeof(DiskId)))) {
        throw Corruption(file_name + " at offset 0: damaged");
    }
    return ids;
}

DiskId identify(Disk& disk, DiskId drawn) {
    if (const std::vector<DiskId> ids = disk_ids(disk); !ids.empty()) {
        return ids.back();
    }
    if (const auto header = newest_header(disk); header && header->version >= identity_level) {
        throw Corruption(file_name + ": missing");
    }
    const DiskId id = std::max<DiskId>(drawn, 1);
    set_disk_id(disk, id);
    return id;
}

Disk& with_its_log(Disk& disk) {
    const std::vector<std::string> names = disk.list();
    if (std::ranges::binary_search(names, file_name) &&
        std::ranges::none_of(names,
                             [](const std::string& name) { return name.starts_with("wal-"); })) {
        throw Corruption(file_name + ": a disk id, but the log is missing");
    }
    return disk;
}

void set_disk_id(Disk& disk, DiskId id) {
    set_disk_ids(disk, {id});
}

void set_disk_ids(Disk& disk, const std::vector<DiskId>& ids) {
    ASSERT(!ids.empty() && ids.size() <= limits::disk_ids);
    std::string bytes;
    for (const DiskId id : ids) {
        put(bytes, id);
    }
    put(bytes, crc32c(bytes));
    const std::string temporary = file_name + std::string(temporary_suffix);
    {
        const std::unique_ptr<File> file = disk.open(temporary, true);
        file->write(0, bytes);
        file->sync_data();
    }
    disk.rename(temporary, file_name);
    disk.sync_directory();
}

}  // namespace squall::raft::storage
