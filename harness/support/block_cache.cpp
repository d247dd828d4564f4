// Replaces the global `operator new` and `operator delete` in the programs that simulate. A
// simulation allocates and frees small blocks in bursts that overflow the thread cache of glibc,
// which holds seven blocks of a size.
//
// Every block comes from `malloc`, so any thread may cache it or pass it to `free`.
//
// A cached block must have the full capacity of its class. Every form that can be paired with one
// of these is therefore replaced, because a preloaded allocator would supply the missing ones
// without rounding up. The forms with `std::align_val_t` pair only with each other and never reach
// the cache.
#include <array>
#include <cstddef>
#include <cstdlib>
#include <new>
#include <unistd.h>

namespace squall::harness {
namespace {

constexpr std::size_t cached_size_max = 520;
/// Per size class and thread, which makes about 8 MiB per thread at most.
constexpr std::size_t cached_bytes_max = std::size_t{256} << 10U;

/// The classes end at the usable sizes of glibc's chunks, so rounding up costs no memory.
constexpr std::size_t class_of(std::size_t size) {
    return (size + 7) / 16;
}

constexpr std::size_t capacity_of(std::size_t size_class) {
    return size_class * 16 + 8;
}

struct FreeBlock {
    FreeBlock* next;
};

struct FreeList {
    FreeBlock* first = nullptr;
    std::size_t room = 0;  ///< In blocks. Zero while the cache is disabled.
};

// Trivially destructible, so that they remain usable while a thread or the program ends.
constinit thread_local std::array<FreeList, class_of(cached_size_max) + 1> free_lists{};
constinit thread_local bool cache_opened = false;

/// Enables the cache of its thread, and empties it when the thread ends.
struct CacheOwner {
    CacheOwner() {
        for (std::size_t i = 0; i < free_lists.size(); ++i) {
            free_lists[i].room = cached_bytes_max / capacity_of(i);
        }
    }

    CacheOwner(const CacheOwner&) = delete;
    CacheOwner& operator=(const CacheOwner&) = delete;

    ~CacheOwner() {
        if (::gettid() == ::getpid()) {
            return;  // The process is ending.
        }
        for (FreeList& list : free_lists) {
            while (FreeBlock* block = list.first) {
                list.first = block->next;
                std::free(block);
            }
            list.room = 0;
        }
    }
};

[[gnu::noinline]] void* allocate_uncached(std::size_t size) {
    if (!cache_opened) {
        cache_opened = true;
        thread_local const CacheOwner owner;
    }
    for (;;) {
        if (void* block = std::malloc(size)) {
            return block;
        }
        const std::new_handler handler = std::get_new_handler();
        if (handler == nullptr) {
            throw std::bad_alloc();
        }
        handler();
    }
}

[[gnu::always_inline]] inline void* allocate_block(std::size_t size) {
    if (size > cached_size_max) {
        return allocate_uncached(size);
    }
    FreeList& list = free_lists[class_of(size)];
    FreeBlock* const block = list.first;
    if (block == nullptr) {
        return allocate_uncached(capacity_of(class_of(size)));
    }
    list.first = block->next;
    ++list.room;
    return block;
}

void* allocate_block_or_null(std::size_t size) noexcept {
    try {
        return allocate_block(size);
    } catch (const std::bad_alloc&) {
        return nullptr;
    }
}

[[gnu::always_inline]] inline void release_block(void* block, std::size_t size) {
    if (block == nullptr || size > cached_size_max || free_lists[class_of(size)].room == 0) {
        std::free(block);
        return;
    }
    FreeList& list = free_lists[class_of(size)];
    list.first = new (block) FreeBlock{list.first};
    --list.room;
}

}  // namespace
}  // namespace squall::harness

void* operator new(std::size_t size) {
    return squall::harness::allocate_block(size);
}

void* operator new(std::size_t size, const std::nothrow_t& /*tag*/) noexcept {
    return squall::harness::allocate_block_or_null(size);
}

void operator delete(void* block) noexcept {
    std::free(block);
}

void operator delete(void* block, const std::nothrow_t& /*tag*/) noexcept {
    std::free(block);
}

void operator delete(void* block, std::size_t size) noexcept {
    squall::harness::release_block(block, size);
}

void* operator new[](std::size_t size) {
    return squall::harness::allocate_block(size);
}

void* operator new[](std::size_t size, const std::nothrow_t& /*tag*/) noexcept {
    return squall::harness::allocate_block_or_null(size);
}

void operator delete[](void* block) noexcept {
    std::free(block);
}

void operator delete[](void* block, const std::nothrow_t& /*tag*/) noexcept {
    std::free(block);
}

void operator delete[](void* block, std::size_t size) noexcept {
    squall::harness::release_block(block, size);
}
