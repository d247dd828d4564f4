// The model of a file against the documented guarantees. The oracle keeps whole copies of the file
// and knows nothing of undo records.
#include "harness/drivers/disk/unsynced_file.hpp"

#include <algorithm>
#include <array>
#include <set>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace squall::harness::disk {
namespace {

/// A file in memory under the model.
struct ModelledFile {
    explicit ModelledFile(std::string synced = "")
        : bytes(std::move(synced)), model(bytes.size()) {}

    [[nodiscard]] std::string part(ByteRange range) const {
        return bytes.substr(std::min<std::size_t>(range.begin, bytes.size()),
                            range.end - range.begin);
    }

    ByteRange write(std::uint64_t offset, const std::string& data) {
        const ByteRange range{offset, offset + data.size()};
        model.write(range, part(sectors_of(range)));
        bytes.resize(std::max<std::size_t>(bytes.size(), range.end));
        bytes.replace(offset, data.size(), data);
        return range;
    }

    void resize(std::uint64_t size) {
        const ByteRange cut = sectors_of({size, std::max<std::uint64_t>(size, bytes.size())});
        model.resize(size, std::array{Extent{cut.begin, part(cut)}});
        bytes.resize(size);
    }

    [[nodiscard]] Rollback rollback(Fate fate) const {
        UnsyncedFile copy = model;
        return copy.lose(fate);
    }

    [[nodiscard]] std::string after(Fate fate) const {
        std::string result = bytes;
        const Rollback rollback = this->rollback(fate);
        result.resize(rollback.size);
        for (const Extent& extent : rollback.extents) {
            result.replace(extent.offset, extent.bytes.size(), extent.bytes);
        }
        EXPECT_EQ(result.size(), rollback.size);
        return result;
    }

    [[nodiscard]] std::set<std::string> outcomes() const {
        std::set<std::string> all;
        for (std::uint64_t bits = 0; bits < 600; ++bits) {
            all.insert(after(draw_fate(bits, 1)));
        }
        return all;
    }

    std::string bytes;
    UnsyncedFile model;
};

std::string sector_of(const std::string& bytes, std::size_t index) {
    std::string sector = bytes.substr(std::min(index * sector_bytes, bytes.size()), sector_bytes);
    sector.resize(sector_bytes);
    return sector;
}

std::string filled(char letter, std::size_t sectors = 1) {
    std::string bytes(sectors * sector_bytes, letter);
    return bytes;
}

RC_GTEST_PROP(UnsyncedFile, LeavesOnlyStatesThatTheModelAllows, ()) {
    constexpr std::size_t sectors = 24;
    ModelledFile file(std::string(*rc::gen::inRange<std::size_t>(0, 3000), '#'));
    std::vector<std::string> versions{file.bytes};
    std::array<std::size_t, sectors> oldest{};  // The oldest version that each sector may have.
    std::size_t synced = 0;
    bool partly_synced = false;
    const int steps = *rc::gen::inRange(1, 40);
    for (int step = 0; step < steps; ++step) {
        const auto any = [](std::size_t bound) {
            return *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, bound));
        };
        const std::size_t kind = any(12);
        const std::size_t offset =
            any(2) == 0 ? std::min<std::size_t>(file.bytes.size(), 9000) : any(9000);
        if (kind == 0) {
            file.model.sync();
            oldest.fill(synced = versions.size());
            partly_synced = false;
        } else if (kind <= 2) {
            file.resize(any(9000));
        } else if (const ByteRange range = file.write(
                       offset, std::string(1 + any(1500), static_cast<char>('A' + step)));
                   kind == 3) {
            file.model.sync(range);
            std::fill(
                oldest.begin() + static_cast<std::ptrdiff_t>(range.begin / sector_bytes),
                oldest.begin() + static_cast<std::ptrdiff_t>(sectors_of(range).end / sector_bytes),
                versions.size());
            partly_synced = true;
        }
        versions.push_back(file.bytes);
    }

    RC_ASSERT(file.after({Survival::all}) == file.bytes);
    RC_ASSERT(partly_synced || file.after({Survival::none}) == versions[synced]);
    const auto bits = *rc::gen::arbitrary<std::uint64_t>();
    const auto since_sync = std::span(versions).subspan(synced);
    for (const Survival survival : {Survival::none, Survival::prefix, Survival::scatter}) {
        const std::string left = file.after({survival, bits});
        RC_ASSERT(left.size() >= std::ranges::min(since_sync, {}, &std::string::size).size());
        RC_ASSERT(left.size() <= std::ranges::max(since_sync, {}, &std::string::size).size());
        for (std::size_t i = 0; i < sectors; ++i) {
            RC_ASSERT(std::ranges::any_of(std::span(versions).subspan(oldest[i]),
                                          [&](const std::string& version) {
                                              return sector_of(version, i) == sector_of(left, i);
                                          }));
        }
    }
}

TEST(UnsyncedFile, TearsAnOverwriteOnlyAtSectorsButInAnyOrder) {
    ModelledFile file(filled('o', 2));
    file.write(0, filled('n', 2));

    EXPECT_EQ(
        file.outcomes(),
        (std::set{
            filled('o', 2), filled('n', 2), filled('n') + filled('o'), filled('o') + filled('n')}));
}

TEST(UnsyncedFile, KeepsAPrefixOfOneAppendButReordersTwo) {
    ModelledFile one;
    one.write(0, filled('a', 2));
    ModelledFile two;
    two.write(0, filled('a'));
    two.write(sector_bytes, filled('a'));

    EXPECT_EQ(one.outcomes(), (std::set{std::string(), filled('a'), filled('a', 2)}));
    EXPECT_TRUE(two.outcomes().contains(filled('\0') + filled('a')));
}

TEST(UnsyncedFile, TreatsThePiecesOfASplitAppendAsOne) {
    const std::string start(4090, 's');
    ModelledFile file(start);
    file.write(4090, "first-");
    file.write(4096, "second");

    EXPECT_EQ(file.outcomes(), (std::set{start, start + "first-", start + "first-second"}));
}

TEST(UnsyncedFile, KeepsOrLosesATruncationWholeAndBeforeLaterWrites) {
    ModelledFile file(filled('o', 300));
    file.resize(0);
    file.write(0, "new");

    EXPECT_EQ(file.outcomes(), (std::set<std::string>{filled('o', 300), "", "new"}));
}

TEST(UnsyncedFile, ASynchronousWriteSavesOnlyItsSectorsAndEarlierSizeChanges) {
    ModelledFile file(filled('o', 3));
    file.resize(2 * sector_bytes);
    file.write(sector_bytes, filled('v'));
    file.model.sync(file.write(0, filled('h')));

    EXPECT_EQ(file.outcomes(), (std::set{filled('h') + filled('o'), filled('h') + filled('v')}));
}

TEST(UnsyncedFile, ASecondSyncDoesNotWriteTheDataOfAFailedOne) {
    ModelledFile file(filled('o', 16));
    file.write(10, "first page");
    file.write(4096, "second page");

    EXPECT_EQ(file.model.fail_sync(), (std::vector<ByteRange>{{10, 20}, {4096, 4107}}));
    file.write(8000, "again");
    file.model.sync();

    EXPECT_EQ(file.outcomes(), std::set{filled('o', 8) + file.bytes.substr(4096)});
}

TEST(UnsyncedFile, ReportsTheLostBytesAndFreesSyncedOnes) {
    ModelledFile file(filled('o', 4));
    file.write(1500, "late");
    file.write(500, std::string(20, 'x'));
    file.write(520, "adjacent");

    EXPECT_EQ(file.rollback({Survival::none}).lost,
              (std::vector<ByteRange>{{500, 528}, {1500, 1504}}));
    EXPECT_TRUE(file.rollback({Survival::all}).lost.empty());
    file.resize(100);
    EXPECT_GT(file.model.footprint(), 0U);
    file.model.sync();
    EXPECT_EQ(file.model.footprint(), 0U);
    EXPECT_TRUE(file.model.durable());
}

}  // namespace
}  // namespace squall::harness::disk
