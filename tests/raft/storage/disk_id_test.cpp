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

TEST(DiskId, WithoutALogIsRefused) {
    MemoryDisk disk;
    { const Storage storage(with_its_log(disk), {}); }
    static_cast<void>(identify(disk, 7));
    with_its_log(disk).remove("wal-0000000000000001");
    EXPECT_THROW(static_cast<void>(with_its_log(disk)), Corruption);
}

}  // namespace
}  // namespace squall::raft::storage
