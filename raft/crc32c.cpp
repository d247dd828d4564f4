#include "raft/crc32c.hpp"

#include <boost/crc.hpp>

#if defined(__x86_64__)
#include <cstring>

#include <nmmintrin.h>
#endif

namespace squall::raft {

namespace {

[[nodiscard]] std::uint32_t by_table(std::uint32_t before, std::string_view bytes) {
    // Boost takes the initial remainder with its bits in reverse order.
    std::uint32_t remainder = 0;
    for (std::uint32_t bit = 0; bit < 32; ++bit) {
        remainder = (remainder << 1U) | ((~before >> bit) & 1U);
    }
    boost::crc_optimal<32, 0x1EDC6F41, 0xFFFFFFFF, 0xFFFFFFFF, true, true> crc(remainder);
    crc.process_bytes(bytes.data(), bytes.size());
    return crc.checksum();
}

#if defined(__x86_64__)
/// The processor's own instruction, eight bytes at a time: snapshots have a hundred million.
[[nodiscard, gnu::target("sse4.2")]] std::uint32_t by_processor(std::uint32_t before,
                                                                std::string_view bytes) {
    std::uint64_t crc = ~before;
    for (; bytes.size() >= sizeof(std::uint64_t); bytes.remove_prefix(sizeof(std::uint64_t))) {
        std::uint64_t word = 0;
        std::memcpy(&word, bytes.data(), sizeof(word));
        crc = _mm_crc32_u64(crc, word);
    }
    auto rest = static_cast<std::uint32_t>(crc);
    for (const char byte : bytes) {
        rest = _mm_crc32_u8(rest, static_cast<unsigned char>(byte));
    }
    return ~rest;
}
#endif

}  // namespace

std::uint32_t crc32c(std::string_view bytes) {
    return extend_crc32c(0, bytes);
}

std::uint32_t extend_crc32c(std::uint32_t before, std::string_view bytes) {
#if defined(__x86_64__)
    static const bool able = __builtin_cpu_supports("sse4.2") != 0;
    if (able) {
        return by_processor(before, bytes);
    }
#endif
    return by_table(before, bytes);
}

}  // namespace squall::raft
