// Numbers and texts as nodes of Squall's own Raft get and give them (docs/reference/protocol.md):
// the least significant byte first, and the length of a text in four bytes before it. Nodes have
// code of their own for this: a mistake in one of the two must not hide in the other.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace squall::harness {

template <typename Integer>
void put(std::string& out, Integer value) {
    for (std::size_t i = 0; i < sizeof(Integer); ++i) {
        out.push_back(static_cast<char>(static_cast<unsigned char>(value >> (8 * i))));
    }
}

inline void put(std::string& out, std::uint8_t value) {
    out.push_back(static_cast<char>(value));
}

inline void put_bytes(std::string& out, std::string_view bytes) {
    put(out, static_cast<std::uint32_t>(bytes.size()));
    out.append(bytes);
}

/// Takes fields off the front. Reading past the end yields zeros and is remembered.
class ByteReader {
  public:
    explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

    template <typename Integer>
    Integer get() {
        const std::string_view bytes = take(sizeof(Integer));
        Integer value = 0;
        for (std::size_t i = bytes.size(); i > 0; --i) {
            value = static_cast<Integer>((static_cast<std::uint64_t>(value) << 8U) |
                                         static_cast<unsigned char>(bytes[i - 1]));
        }
        return value;
    }

    std::string_view get_bytes() { return take(get<std::uint32_t>()); }

    [[nodiscard]] bool failed() const { return failed_; }

    [[nodiscard]] bool complete() const { return !failed_ && rest_.empty(); }

  private:
    std::string_view take(std::size_t count) {
        if (failed_ || rest_.size() < count) {
            failed_ = true;
            return {};
        }
        const std::string_view taken = rest_.substr(0, count);
        rest_.remove_prefix(count);
        return taken;
    }

    std::string_view rest_;
    bool failed_ = false;
};

}  // namespace squall::harness
