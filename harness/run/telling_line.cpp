#include "harness/run/telling_line.hpp"

#include <algorithm>
#include <array>

namespace squall::harness {
namespace {

/// What runtimes begin such a line with, or have in it. That of Python stands last anyway.
constexpr std::array<std::string_view, 10> reasons{
    "ssertion",             // assert() of C, glibc, and this Raft.
    "ssert fail",           // "assert failed"
    "panic:",               // Go
    "panicked at",          // Rust
    "fatal error:",         // Go's runtime
    "Exception in thread",  // Java
    "terminate called",     // C++
    "FATAL",                // Loggers
    "ERROR: AddressSanitizer",
    "runtime error:",  // UndefinedBehaviorSanitizer
};

}  // namespace

bool tells_why(std::string_view line) {
    return std::ranges::any_of(reasons, [&](std::string_view mark) {
        // A frame of a Rust stack may have the module `panic::`.
        const std::size_t at = line.find(mark);
        return at != std::string_view::npos &&
               !(mark.ends_with(':') && line.substr(at + mark.size()).starts_with(':'));
    });
}

std::string_view telling_line(std::string_view words) {
    std::string_view last;
    while (!words.empty()) {
        const std::string_view line = words.substr(0, words.find('\n'));
        words.remove_prefix(std::min(line.size() + 1, words.size()));
        if (tells_why(line)) {
            return line;
        }
        last = line.empty() ? last : line;
    }
    return last;
}

std::string_view why_ended(const checker::Check& crash) {
    if (crash.details.size() < 2) {
        return {};
    }
    // A node without last words is followed by the next one: "n2: signal 6".
    const std::string_view said = crash.details[1];
    const bool next_node = said.size() > 1 && said[0] == 'n' && said[1] >= '0' && said[1] <= '9' &&
                           said.find('\n') == std::string_view::npos &&
                           said.find(": ") < said.find(' ');
    return next_node ? std::string_view() : telling_line(said);
}

}  // namespace squall::harness
