#include "harness/process/node/unsynced_data.hpp"

#include <cstdint>
#include <filesystem>
#include <string>

#include <boost/asio/io_context.hpp>
#include <gtest/gtest.h>

#include "harness/os/child.hpp"
#include "harness/process/disk_shim/undo_record.hpp"
#include "harness/process/node/preload.hpp"
#include "support.hpp"

namespace squall::harness::process::test {

namespace {

using disk_shim::Kind;
using disk_shim::UndoRecord;

std::string noted(const UndoRecord& record, const std::string& bytes = "") {
    return std::string(reinterpret_cast<const char*>(&record), sizeof(record)) + bytes;
}

}  // namespace

TEST(UnsyncedChanges, AreThoseAfterTheLastSync) {
    const std::string first =
        noted({.length = 3, .offset = 5, .size_before = 9, .written = 3}, "old");
    const std::string second = noted({.offset = 9, .size_before = 9, .written = 4});
    const std::string synced = noted({.kind = Kind::synced, .offset = first.size()});

    EXPECT_EQ(unsynced_changes(first + second).size(), 2U);
    const auto left = unsynced_changes(first + second + synced);
    ASSERT_EQ(left.size(), 1U);
    EXPECT_EQ(left.front().offset, 9U);
    // A kill can tear the last note: its write had not begun.
    EXPECT_EQ(unsynced_changes(second + first.substr(0, first.size() - 1)).size(), 1U);
    EXPECT_EQ(unsynced_changes(second + first.substr(0, 7)).size(), 1U);
}

TEST(KeptChanges, AreNoneSomeInTheirOrderOrAll) {
    const std::vector<Unsynced> changes(3, Unsynced{.written = 10});
    int none = 0;
    int torn = 0;
    int all = 0;
    for (std::uint64_t bits = 0; bits < 200; ++bits) {
        const Kept kept = kept_of(changes, bits);
        ASSERT_LE(kept.whole, 3U);
        ASSERT_LE(kept.bytes, kept.whole == 3 ? 0U : 10U);
        none += kept == Kept{} ? 1 : 0;
        torn += kept.bytes > 0 ? 1 : 0;
        all += kept.whole == 3 ? 1 : 0;
    }
    EXPECT_GT(none, 80);
    EXPECT_GT(torn, 20);
    EXPECT_GT(all, 10);
    EXPECT_EQ(kept_of({}, 1), Kept{});
}

/// A program that does what the test says to the file `data/log`, under the preloaded library.
class UnsyncedData : public ::testing::Test {
  protected:
    void SetUp() override {
        std::filesystem::create_directories(directory / "data");
        std::filesystem::create_directories(directory / "lists");
    }

    void run(const std::string& script) {
        os::Command command{"/usr/bin/env",
                            {"python3", "-c", "import os\npath = '" + file + "'\n" + script},
                            directory / "out"};
        command.environment = {{disk_shim::folder_variable, directory / "data"},
                               {disk_shim::lists_variable, directory / "lists"}};
        preload(command.environment, DISK_SHIM);
        boost::asio::io_context io;
        std::optional<int> exited;
        const os::Child child(io, command, [&](int status) { exited = status; });
        ASSERT_TRUE(run_until(io, [&] { return exited.has_value(); }));
        ASSERT_EQ(*exited, 0) << read_file(directory / "out");
    }

    std::optional<std::uint64_t> lose(std::uint64_t bits) {
        return lose_unsynced(directory / "data", directory / "lists", bits);
    }

    /// Random bits of a loss that takes everything.
    static std::uint64_t whole() {
        std::uint64_t bits = 0;
        while (kept_of({Unsynced{.written = 1}}, bits + 1) != Kept{}) {
            ++bits;
        }
        return bits;
    }

    TemporaryDirectory directory;
    const std::string file = directory / "data/log";
};

TEST_F(UnsyncedData, IsLostAndWhatWasSyncedStays) {
    run("f = os.open(path, os.O_RDWR | os.O_CREAT)\n"
        "os.write(f, b'synced')\n"
        "os.fdatasync(f)\n"
        "os.write(f, b' lost')\n"
        "os.pwrite(f, b'SYN', 0)\n"
        "os.ftruncate(f, 4)\n");
    ASSERT_EQ(read_file(file), "SYNc");

    EXPECT_EQ(lose(whole()), 8U);
    EXPECT_EQ(read_file(file), "synced");
    EXPECT_EQ(lose(whole()), std::nullopt) << "what was lost once is noted no more";
}

TEST_F(UnsyncedData, IsLostAlsoByALaterProcess) {
    run("open(path, 'wb').write(b'never synced')\n");
    run("f = open(path, 'ab'); f.write(b' nor this'); f.flush()\n");

    EXPECT_EQ(lose(whole()), 21U);
    EXPECT_EQ(read_file(file), "");
}

TEST_F(UnsyncedData, OfFilesThatAreOpenedToSyncIsNone) {
    run("f = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_DSYNC)\n"
        "os.write(f, b'durable')\n");

    EXPECT_EQ(lose(whole()).value_or(0), 0U);
    EXPECT_EQ(read_file(file), "durable");
}

TEST_F(UnsyncedData, IsNoneOnceEverythingWasSynced) {
    run("import mmap\n"
        "f = os.open(path, os.O_RDWR | os.O_CREAT)\n"
        "os.ftruncate(f, 4096)\n"
        "mapped = mmap.mmap(f, 4096)\n"
        "mapped[0:3] = b'abc'\n"
        "mapped.flush()\n");
    EXPECT_EQ(lose(whole()).value_or(0), 0U);
    EXPECT_EQ(read_file(file).substr(0, 3), "abc");

    run("f = os.open(path, os.O_RDWR)\nos.write(f, b'xyz')\nos.sync()\n");
    EXPECT_EQ(lose(whole()).value_or(0), 0U);
    EXPECT_EQ(read_file(file).substr(0, 3), "xyz");
}

TEST_F(UnsyncedData, OfASizeThatADurableWriteFillsIsNone) {
    run("f = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_DSYNC)\n"
        "os.ftruncate(f, 100)\n"
        "os.pwrite(f, b'durable', 0)\n");
    EXPECT_EQ(lose(whole()).value_or(0), 0U);
    EXPECT_EQ(read_file(file).size(), 100U);
}

TEST_F(UnsyncedData, OfATornNoteIsForgotten) {
    run("f = os.open(path, os.O_RDWR | os.O_CREAT)\nos.write(f, b'abc')\n");
    const std::string list =
        std::filesystem::directory_iterator(directory / "lists")->path().string();
    const std::string whole_notes = read_file(list);
    std::ofstream(list, std::ios::app) << noted({.length = 500}, "the rest is missing");
    drop_torn_notes(directory / "lists");

    EXPECT_EQ(read_file(list), whole_notes);
    EXPECT_EQ(lose(whole()), 3U);
}

// Each of four threads syncs only its own appends; all of them count for whoever syncs later.
TEST_F(UnsyncedData, OfManyThreadsIsNoneOnceAllHaveSynced) {
    run("import threading\n"
        "f = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND)\n"
        "def work(i):\n"
        "    for _ in range(200):\n"
        "        os.write(f, b'%d' % i * 100)\n"
        "        os.fdatasync(f)\n"
        "threads = [threading.Thread(target=work, args=(i,)) for i in range(4)]\n"
        "[t.start() for t in threads]\n"
        "[t.join() for t in threads]\n");

    EXPECT_EQ(lose(whole()), 0U);
    EXPECT_EQ(read_file(file).size(), 80'000U);
}

}  // namespace squall::harness::process::test
