// The replaced `operator new`: reused blocks are large enough, and never handed out twice.
#include <algorithm>
#include <cstddef>
#include <limits>
#include <new>
#include <string>
#include <thread>
#include <vector>

#include <dlfcn.h>
#include <gtest/gtest.h>
#include <malloc.h>

namespace {

constexpr std::size_t size_max = 600;

/// Enough to overflow the cache of the largest size classes.
std::vector<std::vector<char>> filled_blocks() {
    std::vector<std::vector<char>> blocks;
    blocks.reserve(40 * size_max);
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
    void* const refused = ::operator new(too_much, std::nothrow);
    EXPECT_EQ(refused, nullptr);
    ::operator delete(refused);
}

/// Returns the load address of the program or library that defines the function.
template <typename Function>
void* module_defining(Function* function) {
    Dl_info info{};
    EXPECT_NE(::dladdr(reinterpret_cast<void*>(function), &info), 0);
    return info.dli_fbase;
}

TEST(BlockCache, LeavesNoFormToAPreloadedAllocator) {
    using Tag = const std::nothrow_t&;
    const std::vector<void*> modules{
        module_defining<void*(std::size_t)>(::operator new),
        module_defining<void*(std::size_t, Tag)>(::operator new),
        module_defining<void(void*)>(::operator delete),
        module_defining<void(void*, Tag)>(::operator delete),
        module_defining<void*(std::size_t)>(::operator new[]),
        module_defining<void*(std::size_t, Tag)>(::operator new[]),
        module_defining<void(void*)>(::operator delete[]),
        module_defining<void(void*, Tag)>(::operator delete[]),
    };

    EXPECT_EQ(modules, std::vector<void*>(modules.size(), module_defining(filled_blocks)));
}

}  // namespace
