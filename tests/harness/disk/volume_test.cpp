// Power loss on real directories. The oracle is a copy of the tree after each call.
#include "harness/drivers/process/volume/volume.hpp"

#include <algorithm>
#include <cstdio>
#include <fcntl.h>
#include <fstream>
#include <set>
#include <system_error>
#include <unistd.h>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "harness/drivers/process/volume/corruption.hpp"
#include "tests/harness/disk/tree.hpp"

namespace squall::harness::process::volume {
namespace {

using harness::test::Tree;
using harness::test::tree_of;

/// Addresses the volume by paths, as the kernel would.
class Directory {
  public:
    explicit Directory(bool strict) : files(scratch_.path(), {.strict_names = strict}) {}

    [[nodiscard]] const std::string& path() const { return scratch_.path(); }

    InodeId find(const std::string& name) {
        const InodeId id = name.empty() ? root_inode : files.look_up(entry(name));
        if (id == 0) {
            throw_error(ENOENT, "find");
        }
        return id;
    }

    Entry entry(const std::string& name) {
        const std::size_t slash = name.rfind('/');
        return {find(slash == std::string::npos ? "" : name.substr(0, slash)),
                name.substr(slash + 1)};
    }

    InodeId create(const std::string& name) {
        return files.create(entry(name), [](int in, const char* as) {
            return ::mknodat(in, as, S_IFREG | 0644, 0);
        });
    }

    void make_directory(const std::string& name) {
        files.create(entry(name), [](int in, const char* as) { return ::mkdirat(in, as, 0755); });
    }

    void change_names(int kind, const std::string& name, const std::string& other) {
        if (kind == 0) {
            create(name);
        } else if (kind == 1) {
            make_directory(name);
        } else if (kind == 2) {
            files.create(entry(name),
                         [](int in, const char* as) { return ::symlinkat("nowhere", in, as); });
        } else if (kind == 3) {
            const std::string source = path_through_proc(files.inode(find(other)).fd());
            files.create(entry(name), [&source](int in, const char* as) {
                return ::linkat(AT_FDCWD, source.c_str(), in, as, AT_SYMLINK_FOLLOW);
            });
        } else if (kind == 4) {
            files.remove(entry(name), S_ISDIR(files.inode(find(name)).type));
        } else {
            files.rename(entry(name), entry(other), kind == 5 ? RENAME_EXCHANGE : 0);
        }
    }

    Tree lose_power(std::uint64_t bits) {
        files.forget_all();
        files.lose_power(bits, report);
        return tree_of(path());
    }

  private:
    os::ScratchDirectory scratch_{""};

  public:
    Volume files;
    LossReport report;
};

std::uint64_t bits_that_keep(disk::Survival survival) {
    std::uint64_t bits = 0;
    const auto uniform = [&] {
        return disk::draw_fate(bits, 0).survival == survival && disk::draw_fate(bits, 0).bits == 0;
    };
    while (!uniform()) {
        ++bits;
    }
    return bits;
}

/// Makes random changes of names after a synced start, and returns the tree after each.
std::vector<Tree> change_at_random(Directory& directory, bool syncs) {
    directory.make_directory("a");
    directory.make_directory("a/a");
    for (const char* name : {"b", "a/b"}) {
        directory.files.write(directory.create(name), 0, name);
    }
    directory.files.sync_all();
    std::vector<Tree> trees{tree_of(directory.path())};
    const auto any_name =
        rc::gen::element<std::string>("a", "b", "c", "a/a", "a/b", "c/a", "c/b", "a/a/b");
    for (int steps = *rc::gen::inRange(1, 80); steps > 0; --steps) {
        const int kind = *rc::gen::resize(100, rc::gen::inRange(0, syncs ? 9 : 8));
        const std::string name = *any_name;
        try {
            if (kind < 8) {
                directory.change_names(kind, name, *any_name);
            } else {
                directory.files.sync(directory.find(name));
            }
        } catch (const std::system_error&) {
            continue;  // A refused call changes nothing.
        }
        directory.files.forget_all();
        trees.push_back(tree_of(directory.path()));
        if (kind == 8) {
            trees.erase(trees.begin(), trees.end() - 1);
        }
    }
    return trees;
}

RC_GTEST_PROP(VolumeNames, WithoutAJournalReturnToAStateSinceTheLastSync, (std::uint64_t bits)) {
    Directory directory(false);
    const std::vector<Tree> trees = change_at_random(directory, true);

    RC_ASSERT(std::ranges::count(trees, directory.lose_power(bits)) > 0);
}

RC_GTEST_PROP(VolumeNames, ReturnToTheStartOrStayInBothModes, (bool strict, bool keeps)) {
    Directory directory(strict);
    const std::vector<Tree> trees = change_at_random(directory, false);

    const Tree left =
        directory.lose_power(bits_that_keep(keeps ? disk::Survival::all : disk::Survival::none));

    RC_ASSERT(left == (keeps ? trees.back() : trees.front()));
}

RC_GTEST_PROP(VolumeNames, StrictOnesOfASyncedDirectoryStay, (std::uint64_t bits)) {
    Directory directory(true);
    change_at_random(directory, true);
    directory.files.sync(root_inode);
    const auto top_level = [](Tree tree) {
        std::erase_if(tree,
                      [](const auto& entry) { return entry.first.find('/') != std::string::npos; });
        for (auto& [name, content] : tree) {
            content.erase(0, content.find(':') + 1);  // Links in other directories may change.
        }
        return tree;
    };
    const Tree synced = top_level(tree_of(directory.path()));

    RC_ASSERT(top_level(directory.lose_power(bits)) == synced);
}

TEST(VolumeNames, AFileSyncSavesItsNameOnlyAsOnExt4) {
    for (const bool strict : {false, true}) {
        Directory directory(strict);
        const InodeId file = directory.create("log");
        directory.files.write(file, 0, "entry");
        directory.files.sync(file);

        const Tree left = directory.lose_power(bits_that_keep(disk::Survival::none));

        EXPECT_EQ(left, (strict ? Tree{} : Tree{{"log", "1:entry"}}));
        EXPECT_EQ(directory.report.directory_changes, strict ? 1U : 0U);
    }
}

TEST(VolumeNames, StrictOnesSurviveOutOfOrder) {
    std::set<Tree> outcomes;
    for (std::uint64_t bits = 0; bits < 150; ++bits) {
        Directory directory(true);
        directory.create("first");
        directory.create("second");
        outcomes.insert(directory.lose_power(bits));
    }

    EXPECT_EQ(outcomes.size(), 4U);
}

TEST(VolumeLoss, NamesAReplacedFileThatComesBackWithoutItsUnsyncedBytes) {
    Directory directory(false);
    directory.make_directory("wal");
    const InodeId old = directory.create("wal/state");
    directory.files.write(old, 0, "synced");
    directory.files.sync(old);
    directory.files.write(old, 6, " not");
    directory.create("new");
    directory.files.rename(directory.entry("new"), directory.entry("wal/state"), 0);

    EXPECT_EQ(directory.lose_power(bits_that_keep(disk::Survival::none)).at("wal/state"),
              "1:synced");
    EXPECT_EQ(directory.report.files,
              (std::vector<history::FileLoss>{{0, "wal/state", "write", {{6, 10}}},
                                              {0, "wal/state", "replacement"}}));
    EXPECT_EQ(directory.report.bytes, 4U);
    EXPECT_FALSE(directory.files.overflowed());
}

TEST(VolumeLoss, UndoesAllocationAndPunchedHoles) {
    Directory directory(false);
    const InodeId file = directory.create("log");
    directory.files.write(file, 0, std::string(9000, 'x'));
    directory.files.sync(file);
    directory.files.allocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, {100, 8500});
    directory.files.allocate(file, 0, {0, 100'000});
    directory.files.resize(file, 50);

    EXPECT_EQ(directory.lose_power(bits_that_keep(disk::Survival::none)).at("log"),
              "1:" + std::string(9000, 'x'));
}

TEST(VolumeLoss, StillHappensAfterThousandsOfFilesWithBoundedDescriptors) {
    Directory directory(false);
    const auto descriptors = [] {
        return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
    };
    for (int i = 0; i < 3000; ++i) {
        const InodeId file = directory.create("new");
        directory.files.write(file, 0, std::to_string(i));
        directory.files.rename({root_inode, "new"}, {root_inode, "state"}, 0);
        directory.files.forget(file, 1);
    }

    EXPECT_TRUE(directory.files.overflowed());
    EXPECT_LT(descriptors(), Volume::unsynced_names_max);
    EXPECT_EQ(directory.lose_power(bits_that_keep(disk::Survival::none)).at("state"), "1:");
}

TEST(LossReport, JoinsTheDamageOfOneFileWithinBounds) {
    LossReport report;
    for (std::uint64_t i = 0; i < 40; ++i) {
        report.add("log", "failed-sync", {{10 * i, 10 * i + 5}, {0, 3}});
        report.add("\x1b" + std::to_string(i), "creation");
    }

    ASSERT_EQ(report.files.size(), 16U);
    ASSERT_EQ(report.files[0].ranges.size(), 16U);
    EXPECT_EQ(report.files[0].ranges.front(), (ByteRange{0, 5}));
    EXPECT_EQ(report.files[0].ranges.back(), (ByteRange{150, 395}));
    EXPECT_EQ(report.files[1].file, "\\x1b0");
}

TEST(Corruption, AnyFileReachesSmallFiles) {
    const os::ScratchDirectory scratch("");
    std::ofstream(scratch.path() + "/empty") << "";
    std::ofstream(scratch.path() + "/log") << std::string(5000, 'x');
    std::ofstream(scratch.path() + "/vote") << "n1";
    LossReport report;

    ASSERT_TRUE(corrupt(scratch.path(), Damage::bit_flip, 3U << 3U, report));
    EXPECT_EQ(os::content_of(scratch.path() + "/vote"), "n1");
    ASSERT_TRUE(corrupt(scratch.path(), Damage::bit_flip, 3U << 3U, report, true));
    EXPECT_EQ(os::content_of(scratch.path() + "/vote"), "n0");
}

TEST(Corruption, HitsOnlyBytesInUse) {
    const os::ScratchDirectory scratch("");
    const std::string path = scratch.path() + "/log";
    const std::string content = "used" + std::string(5000, '\0');
    LossReport report;
    EXPECT_FALSE(corrupt(scratch.path(), Damage::bit_flip, 1, report));

    std::ofstream(path) << content;
    ASSERT_TRUE(corrupt(scratch.path(), Damage::bit_flip, (4002U << 3U) + 5, report));
    EXPECT_EQ(os::content_of(path), "usEd" + content.substr(4));
    ASSERT_TRUE(corrupt(scratch.path(), Damage::truncation, 4001U << 3U, report));
    EXPECT_EQ(os::content_of(path), "u");
    EXPECT_EQ(report.files,
              (std::vector<history::FileLoss>{{0, "log", "bit-flip", {{2, 3}}},
                                              {0, "log", "truncation", {{1, 4}}}}));
}

}  // namespace
}  // namespace squall::harness::process::volume
