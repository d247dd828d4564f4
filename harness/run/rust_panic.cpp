#include "harness/run/rust_panic.hpp"

#include <algorithm>

#include "harness/run/telling_line.hpp"

namespace squall::harness {
namespace {

/// Removes a leading "FILE.rs:LINE:COLUMN", and returns it as RustPanic::place, or returns "".
std::string take_panic_place(std::string_view& text) {
    constexpr std::string_view suffix = ".rs:";
    constexpr std::string_view digits = "0123456789";
    const std::size_t file_end = text.find(suffix);
    if (file_end == std::string_view::npos) {
        return "";
    }
    std::string_view place =
        text.substr(0, text.find_first_not_of(digits, file_end + suffix.size()));
    text.remove_prefix(place.size());
    text.remove_prefix(std::min(text.find_first_not_of(digits, 1), text.size()));
    const std::size_t sources = place.rfind("/src/");
    place.remove_prefix(sources == std::string_view::npos ? 0 : sources + 1);
    return std::string(place);
}

}  // namespace

std::optional<RustPanic> rust_panic_in(std::string_view log) {
    constexpr std::string_view mark = "panicked at ";
    const std::string_view line = telling_line(log);
    const std::size_t at = line.find(mark);
    if (at == std::string_view::npos) {
        return std::nullopt;
    }
    std::string_view rest =
        log.substr(static_cast<std::size_t>(line.data() - log.data()) + at + mark.size());
    std::string_view message;
    RustPanic panic;
    // Before Rust 1.73, the quoted message preceded the place.
    if (const std::size_t end = rest.find("', "); rest.starts_with('\'')) {
        message = rest.substr(1, end - 1);
        rest.remove_prefix(std::min(rest.rfind("', ", rest.find(".rs:", end)), rest.size()));
        rest.remove_prefix(std::min(rest.find_first_not_of("', "), rest.size()));
        panic.place = take_panic_place(rest);
    } else if (line.find(".rs:", at) != std::string_view::npos) {
        panic.place = take_panic_place(rest);
        message = rest.substr(std::min(rest.find_first_not_of(": \r\n"), rest.size()));
    }
    panic.message = message.substr(0, message.find_first_of("\r\n"));
    return panic.place.empty() ? std::nullopt : std::optional(panic);
}

}  // namespace squall::harness
