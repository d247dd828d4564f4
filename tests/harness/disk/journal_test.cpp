// The ordering rules of the journal, each with a script that it saves and a twin that it does not.
// scripts/measure ext4 compares the same model with the real file system.
#include "harness/drivers/disk/journal.hpp"

#include <set>

#include <gtest/gtest.h>

#include "tests/harness/disk/scripted_volume.hpp"

namespace squall::harness::disk {
namespace {

constexpr Rules as_ext4{.ordered_journal = true};
constexpr Rules as_posix{.strict_names = true, .ordered_journal = true};

/// Starts with the durable files `old` and `log`, and gives all files the same fate.
harness::test::Tree after_crash(const std::string& script,
                                Rules rules = as_ext4,
                                Fate journal = {},
                                Fate files = {}) {
    return harness::test::ScriptedVolume(
               rules, "create old; create log; write log 0 4 o; fsync log; fsync .;" + script)
        .lose_power([&](InodeId id) { return id == 0 ? journal : files; });
}

bool saves_rename(const std::string& before, const std::string& after, Rules rules = as_ext4) {
    return after_crash(before + "rename old new;" + after, rules).contains("new");
}

/// The log if the journal keeps nothing, although all data was written back.
std::string log_without_commit(const std::string& script, Rules rules = as_ext4) {
    return after_crash(script, rules, {}, {Survival::all}).at("log").substr(2);
}

TEST(OrderedJournal, FdatasyncCommitsOnlyForANewFileSizeOrBlock) {
    EXPECT_FALSE(saves_rename("", "write log 0 2 x; fdatasync log"));
    EXPECT_FALSE(saves_rename("", "touch log; fdatasync log"));
    EXPECT_FALSE(saves_rename("", "fdatasync new"));
    EXPECT_TRUE(saves_rename("", "write log 4 6 x; fdatasync log"));
    EXPECT_TRUE(saves_rename("", "truncate log 2; fdatasync log"));
    EXPECT_TRUE(saves_rename("", "create other; fdatasync other"));
}

TEST(OrderedJournal, OnlyWrittenBlocksNeedNoCommit) {
    const std::string write = "write log 5000 5010 x; fdatasync log";
    EXPECT_FALSE(saves_rename("write log 0 9000; fsync log;", write));
    EXPECT_TRUE(saves_rename("allocate log 0 9000; fsync log;", write));
    EXPECT_TRUE(saves_rename("write log 0 9000; punch log 4096 8192; fsync log;", write));
    EXPECT_TRUE(
        saves_rename("write log 0 9000; truncate log 0; truncate log 9000; fsync log;", write));
}

TEST(OrderedJournal, FsyncCommitsOnlyForAChangedFileOrADirectory) {
    EXPECT_FALSE(saves_rename("", "fsync log"));
    EXPECT_TRUE(saves_rename("", "write log 0 2 x; fsync log"));
    EXPECT_TRUE(saves_rename("", "touch log; fsync log"));
    EXPECT_TRUE(saves_rename("", "fsync new"));
    EXPECT_TRUE(saves_rename("mkdir d;", "fsync d"));
}

TEST(OrderedJournal, ASynchronousWriteCommitsOnlyForItsOwnPages) {
    EXPECT_FALSE(saves_rename("", "write log 5000 5010 x; dsync log 0 2 x"));
    EXPECT_TRUE(saves_rename("", "dsync log 4 6 x"));
}

TEST(OrderedJournal, ACommitTakesTheWholeRunningTransaction) {
    EXPECT_TRUE(saves_rename("truncate log 2;", "fsync log"));
    EXPECT_FALSE(saves_rename("truncate log 2; fsync .;", "fsync log"));
}

TEST(OrderedJournal, ACommitSavesTheSizesOfOtherFilesButNotTheirData) {
    EXPECT_EQ(after_crash("write log 0 4 x; truncate log 2; fsync .").at("log"), "1:oo");
    EXPECT_EQ(after_crash("write log 0 4 x; truncate log 2").at("log"), "1:oooo");
}

TEST(OrderedJournal, NamesAndSizesSurviveAsAPrefix) {
    std::set<harness::test::Tree> states;
    for (std::uint64_t bits = 0; bits < 24; ++bits) {
        states.insert(after_crash("rename old new; truncate log 0; unlink new",
                                  as_ext4,
                                  {Survival::scatter, bits},
                                  draw_fate(bits, 1)));
    }

    EXPECT_EQ(states,
              (std::set<harness::test::Tree>{{{"old", "1:"}, {"log", "1:oooo"}},
                                             {{"new", "1:"}, {"log", "1:oooo"}},
                                             {{"new", "1:"}, {"log", "1:"}},
                                             {{"log", "1:"}}}));
}

TEST(OrderedJournal, OnlyChangesInPlaceOvertakeALostEntry) {
    EXPECT_EQ(log_without_commit("write log 4 6 x; rename old new"), "ooooxx");
    EXPECT_EQ(log_without_commit("rename old new; write log 4 6 x"), "oooo");
    EXPECT_EQ(log_without_commit("rename old new; write log 0 2 x"), "xxoo");
    EXPECT_EQ(log_without_commit("rename old new; punch log 0 4096"), "oooo");
    EXPECT_EQ(log_without_commit("truncate log 0; write log 0 2 x"), "oooo");
    EXPECT_EQ(log_without_commit("truncate log 2"), std::string("oo\0\0", 4));
}

TEST(OrderedJournal, AnAppendCanLeaveItsSizeWithoutItsData) {
    Journal journal(as_ext4);
    UnsyncedFile file(1);
    file.write_pages({1, 2}, "o", journal.stamp());
    std::set<std::string> states;
    for (std::uint64_t bits = 0; bits < 500; ++bits) {
        std::string content = "ox";
        UnsyncedFile copy = file;
        copy.lose(draw_fate(bits, 1), journal.cut({})).apply_to(content);
        states.insert(content);
    }

    EXPECT_EQ(states, (std::set<std::string>{"o", "ox", std::string("o\0", 2)}));
}

TEST(OrderedJournal, TheSizeCanEndAtAnyPageOfAnUnwrittenAppend) {
    UnsyncedFile file(0);
    file.write_pages({0, 9000}, "", 1);
    std::set<std::uint64_t> sizes;
    for (std::uint64_t bits = 0; bits < 200; ++bits) {
        UnsyncedFile copy = file;
        const Rollback rollback = copy.lose({Survival::scatter, bits}, end_of_journal);
        if (rollback.lost == std::vector<ByteRange>{{0, 9000}}) {
            sizes.insert(rollback.size);
        }
    }

    EXPECT_EQ(sizes, (std::set<std::uint64_t>{0, 4096, 8192, 9000}));
}

TEST(OrderedJournal, AFailedSyncCommitsNoSize) {
    Journal journal(as_ext4);
    UnsyncedFile file(0);
    file.resize(9, {}, journal.add_entry());
    file.fail_sync();

    EXPECT_EQ(file.lose({}, journal.cut({})).size, 0U);
}

TEST(OrderedJournal, StrictNamesShareNoOrderWithFiles) {
    EXPECT_FALSE(saves_rename("", "write log 4 6 x; fsync log", as_posix));
    EXPECT_TRUE(saves_rename("", "fsync .", as_posix));
    EXPECT_EQ(log_without_commit("rename old new; truncate log 0", as_posix), "");
    EXPECT_EQ(after_crash("truncate log 0; fsync .", as_posix).at("log"), "1:oooo");
}

TEST(OrderedJournal, PlansWithoutItKeepTheirRules) {
    EXPECT_TRUE(saves_rename("", "fdatasync log", {}));
    EXPECT_EQ(log_without_commit("rename old new; truncate log 0", {}), "");
}

}  // namespace
}  // namespace squall::harness::disk
