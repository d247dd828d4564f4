// Builds the lines of histories, traces and message logs. A run has tens of thousands of them, and
// interpreting a format string for each takes longer than writing it.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <string_view>

#include <fmt/format.h>

namespace squall::history {

using LineBuffer = fmt::memory_buffer;

/// Always inlined, so that copying a literal needs no call.
[[gnu::always_inline]] inline void put_part(LineBuffer& out, std::string_view text) {
    const std::size_t size = out.size();
    if (size + text.size() > out.capacity()) {
        out.reserve(size + text.size());
    }
    std::copy_n(text.data(), text.size(), out.data() + size);
    out.resize(size + text.size());
}

template <std::integral Integer>
    requires(sizeof(Integer) > 1)
void put_part(LineBuffer& out, Integer value) {
    const fmt::format_int digits(value);
    put_part(out, {digits.data(), digits.size()});
}

/// Appends texts unescaped, and integers in decimal.
template <typename... Parts>
void put_parts(LineBuffer& out, const Parts&... parts) {
    (put_part(out, parts), ...);
}

}  // namespace squall::history
