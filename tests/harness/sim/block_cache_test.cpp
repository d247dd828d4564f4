// The replaced `operator new`: reused blocks are large enough, and never handed out twice.
#include <algorithm>
#include <cstddef>
#include <limits>
#include <new>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>
#include <malloc.h>

namespace {

constexpr std::size_t size_max = 600;

/// Enough to overflow the cache of the largest size classes.
std::vector<std::vector<char>> filled_blocks() {
    std::vector<std::vector<char>> blocks;
    for (std::size_t i = 0; i < 40 * size_max; ++i) {
        blocks.emplace_back(i % size_max + 1, static_cast<char>(i % 127));
    }
    return blocks;
}

void expect_intact(std::vector<std::vector<char>> blocks) {
    for (std::size_t i = 0; i < blocks.size(); ++i) {
        std::vector<char>& block = blocks[i];
        ASSERT_GE(::malloc_usable_size(block.data()), block.size());
        ASSERT_EQ(block, std::vector<char>(i % size_max + 1, static_cast<char>(i % 127)));
    }
}

TEST(BlockCache, ReusedBlocksFitAndDoNotOverlap) {
    expect_intact(filled_blocks());
    expect_intact(filled_blocks());
}

TEST(BlockCache, BlocksOutliveTheirThread) {
    std::vector<std::vector<char>> blocks;
    std::thread([&blocks] {
        // Constructed before the cache opens, so it is freed after the cache has closed.
        thread_local std::string late;
        late.assign(100, 'x');
        expect_intact(filled_blocks());
        blocks = filled_blocks();
    }).join();
    expect_intact(std::move(blocks));
    expect_intact(filled_blocks());
}

TEST(BlockCache, ThrowsWhenMemoryIsRefused) {
    constexpr std::size_t too_much = std::numeric_limits<std::ptrdiff_t>::max();
    EXPECT_THROW(::operator delete(::operator new(too_much)), std::bad_alloc);
}

}  // namespace
