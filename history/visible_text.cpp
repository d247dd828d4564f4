#include "history/visible_text.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "history/utf8.hpp"

namespace squall::history {

namespace {

/// Ranges of characters that nobody sees and that change what others look like: controls, marks of
/// direction, spaces without a width, separators of lines, what is no character.
constexpr std::array hidden{
    std::pair<std::uint32_t, std::uint32_t>{0x00, 0x1f},
    std::pair<std::uint32_t, std::uint32_t>{0x7f, 0x9f},
    std::pair<std::uint32_t, std::uint32_t>{0x61c, 0x61c},
    std::pair<std::uint32_t, std::uint32_t>{0x200b, 0x200b},
    std::pair<std::uint32_t, std::uint32_t>{0x200e, 0x200f},
    std::pair<std::uint32_t, std::uint32_t>{0x2028, 0x202e},
    std::pair<std::uint32_t, std::uint32_t>{0x2060, 0x206f},
    std::pair<std::uint32_t, std::uint32_t>{0xfeff, 0xfeff},
    std::pair<std::uint32_t, std::uint32_t>{0xfff0, 0xfffb},
    std::pair<std::uint32_t, std::uint32_t>{0xfffe, 0xffff},
};

std::string shown(std::string_view text, std::string_view kept) {
    if (std::ranges::all_of(text, [kept](char c) {
            return (c >= ' ' && c <= '~') || kept.find(c) != std::string_view::npos;
        })) {
        return std::string(text);
    }
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        const auto [length, point] = utf8::first_of(text);
        const std::uint32_t code = point;
        const bool hides = std::ranges::any_of(hidden, [code](const auto& range) {
            return code >= range.first && code <= range.second;
        });
        if (length == 0) {
            out += fmt::format("\\x{:02x}", static_cast<unsigned char>(text.front()));
        } else if (!hides || kept.find(text.front()) != std::string_view::npos) {
            out += text.substr(0, length);
        } else {
            out +=
                point < 0x80U ? fmt::format("\\x{:02x}", point) : fmt::format("\\u{:04x}", point);
        }
        text.remove_prefix(std::max<std::size_t>(length, 1));
    }
    return out;
}

}  // namespace

std::string visible(std::string_view text) {
    return shown(text, "\n\t");
}

std::string visible_line(std::string_view text) {
    return shown(text, "");
}

}  // namespace squall::history
