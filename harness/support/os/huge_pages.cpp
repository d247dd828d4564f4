#include "harness/support/os/huge_pages.hpp"

#include <array>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <sys/mman.h>
#include <unistd.h>

#include <malloc.h>

namespace squall::harness::os {

void prefer_huge_pages() {
    // These are the highest values to which glibc raises the thresholds by itself. With them the
    // blocks below come from the heap, which keeps their address range after they are freed.
    constexpr int mmap_threshold = 32 << 20;
    // NOLINTBEGIN(concurrency-mt-unsafe): there is one thread.
    if (::mallopt(M_MMAP_THRESHOLD, mmap_threshold) != 1 ||
        ::mallopt(M_TRIM_THRESHOLD, 2 * mmap_threshold) != 1) {
        return;
    }
    // NOLINTEND(concurrency-mt-unsafe)
    const auto page = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
    constexpr std::size_t block_bytes = std::size_t{30} << 20U;
    const std::array blocks{std::malloc(block_bytes), std::malloc(block_bytes)};
    for (void* block : blocks) {
        void* begin = block;
        std::size_t bytes = block_bytes;
        if (block != nullptr && std::align(page, page, begin, bytes) != nullptr) {
            ::madvise(begin, bytes, MADV_HUGEPAGE);
        }
        std::free(block);
    }
}

}  // namespace squall::harness::os
