#include "harness/run/go_panic.hpp"

#include <algorithm>
#include <array>

#include "harness/run/telling_line.hpp"

namespace squall::harness {
namespace {

std::string_view take_first_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return line;
}

/// The runtime and loggers appear in the stacks of unrelated panics.
bool panics_for_caller(std::string_view call) {
    constexpr std::array packages{
        "panic(", "runtime.", "internal/", "sync.", "log.", "go.uber.org/zap"};
    return std::ranges::any_of(packages,
                               [&](const char* name) { return call.starts_with(name); }) ||
           call.find(".Panic") != std::string_view::npos;
}

}  // namespace

std::string go_panic_place(std::string_view log) {
    const std::string_view line = telling_line(log);
    if (!line.starts_with("panic: ")) {
        return {};
    }
    const std::size_t stack =
        log.find("\ngoroutine ", static_cast<std::size_t>(line.data() - log.data()));
    // After an omission, the first stack may be that of another goroutine.
    const bool whole = stack != std::string_view::npos && log.find("\n...\n") > stack;
    std::string_view rest = whole ? log.substr(stack + 1) : "";
    take_first_line(rest);
    // Each frame is a call and an indented place. An empty line ends the goroutine.
    for (std::string_view call = take_first_line(rest); !call.empty();
         call = take_first_line(rest)) {
        std::string_view place = take_first_line(rest);
        const std::size_t suffix = place.rfind(".go:");
        if (suffix != std::string_view::npos && !panics_for_caller(call)) {
            place = place.substr(0, place.find_first_not_of("0123456789", suffix + 4));
            return std::string(place.substr(place.find_last_of("/\t ", suffix) + 1));
        }
    }
    return {};
}

}  // namespace squall::harness
