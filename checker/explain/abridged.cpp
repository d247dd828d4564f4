#include "checker/explain/abridged.hpp"

#include <cstddef>
#include <utility>

#include <fmt/format.h>

namespace squall::checker {

namespace {

constexpr std::size_t unabridged_max = 300;

/// Moves forward to the start of a list element if one is near, or else of a UTF-8 character.
std::size_t boundary_after(const std::string& text, std::size_t place) {
    constexpr std::size_t near = 24;
    if (const std::size_t comma = text.find(", ", place); comma < place + near) {
        return comma + 2;
    }
    const std::size_t last = place + 3;
    while (place < last && (static_cast<unsigned char>(text[place]) & 0xC0U) == 0x80U) {
        ++place;
    }
    return place;
}

}  // namespace

std::string abridged_text(std::string text) {
    // Lists and texts grow at the end, so that the end tells more.
    constexpr std::size_t head = 50;
    constexpr std::size_t tail = 100;
    if (text.size() > unabridged_max) {
        const std::size_t begin = boundary_after(text, head);
        text.replace(begin, boundary_after(text, text.size() - tail) - begin, "... ");
    }
    return text;
}

std::string abridged(const history::Value& value) {
    std::string text = to_text(value);
    const bool counts = text.size() > unabridged_max && value.as_list() != nullptr;
    text = abridged_text(std::move(text));
    return counts ? fmt::format("{} ({} elements)", text, value.as_list()->size()) : text;
}

}  // namespace squall::checker
