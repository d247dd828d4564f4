#include "raft/storage/disk_id.hpp"

#include <algorithm>
#include <memory>
#include <string>

#include "raft/bytes.hpp"
#include "raft/crc32c.hpp"
#include "raft/storage/recovery.hpp"
#include "raft/storage/snapshot_file.hpp"
#include "raft/storage/storage.hpp"

namespace squall::raft::storage {

namespace {

const std::string file_name = "disk-id";

}  // namespace

DiskId identify(Disk& disk, DiskId drawn) {
    const std::vector<std::string> names = disk.list();
    if (std::binary_search(names.begin(), names.end(), file_name)) {
        const std::string bytes = disk.open(file_name, false)->read(0, sizeof(DiskId) + 4);
        ByteReader reader(bytes);
        const auto id = reader.get<DiskId>();
        const auto checksum = reader.get<std::uint32_t>();
        if (!reader.complete() || id == 0 || checksum != crc32c(bytes.substr(0, sizeof(DiskId)))) {
            throw Corruption(file_name + " at offset 0: damaged");
        }
        return id;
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
    std::string bytes;
    put(bytes, id);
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
