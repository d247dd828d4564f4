#include "raft/storage/disk_id.hpp"

#include <gtest/gtest.h>

#include "raft/storage/memory_disk.hpp"
#include "raft/storage/storage.hpp"

namespace squall::raft::storage {
namespace {

TEST(DiskId, StaysWithTheDisk) {
    MemoryDisk disk;
    EXPECT_EQ(identify(disk, 7), 7U);
    disk.crash({CrashPolicy::Unsynced::drop, 0});
    EXPECT_EQ(identify(disk, 8), 7U);

    MemoryDisk other;
    EXPECT_EQ(identify(other, 8), 8U);
}

TEST(DiskId, IsNoObstacleToWhatWasThereBefore) {
    MemoryDisk disk;
    StorageConfig config;
    config.node = 1;
    static_cast<void>(Storage(disk, config).take_recovered());
    EXPECT_EQ(identify(disk, 7), 7U);
    EXPECT_NO_THROW(Storage(disk, config));
}

TEST(DiskId, DamagedIsSaid) {
    MemoryDisk disk;
    ASSERT_EQ(identify(disk, 7), 7U);
    disk.open("disk-id", false)->write(0, "x");
    EXPECT_THROW(static_cast<void>(identify(disk, 8)), Corruption);
}

TEST(DiskId, FurtherOnesAreDurableWithTheirWriteAndCannotBeCutOff) {
    MemoryDisk disk;
    Storage storage(disk, {});
    ASSERT_EQ(identify(disk, 7), 7U);
    Persist write;
    write.disks = {7, 9};
    storage.write({&write, 1});
    disk.crash({CrashPolicy::Unsynced::drop, 0});

    EXPECT_EQ(disk_ids(disk), write.disks);
    EXPECT_EQ(identify(disk, 8), 9U);
    const std::string whole = disk.contents("disk-id");
    for (std::size_t size = 0; size < whole.size(); ++size) {
        disk.remove("disk-id");
        disk.open("disk-id", true)->write(0, whole.substr(0, size));
        EXPECT_THROW(static_cast<void>(disk_ids(disk)), Corruption) << size;
    }
}

TEST(DiskId, WithoutALogIsRefused) {
    MemoryDisk disk;
    { const Storage storage(with_its_log(disk), {}); }
    static_cast<void>(identify(disk, 7));
    with_its_log(disk).remove("wal-0000000000000001");
    EXPECT_THROW(static_cast<void>(with_its_log(disk)), Corruption);
}

}  // namespace
}  // namespace squall::raft::storage
