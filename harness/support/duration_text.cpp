#include "harness/support/duration_text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <system_error>

namespace squall::harness {

namespace {

struct Unit {
    std::string_view name;
    double seconds;
};

constexpr std::array units{
    Unit{"ms", 0.001},      Unit{"msec", 0.001},      Unit{"milliseconds", 0.001},
    Unit{"s", 1},           Unit{"sec", 1},           Unit{"secs", 1},
    Unit{"second", 1},      Unit{"seconds", 1},       Unit{"m", 60},
    Unit{"min", 60},        Unit{"mins", 60},         Unit{"minute", 60},
    Unit{"minutes", 60},    Unit{"h", 3600},          Unit{"hr", 3600},
    Unit{"hrs", 3600},      Unit{"hour", 3600},       Unit{"hours", 3600},
    Unit{"d", 24 * 3600.0}, Unit{"day", 24 * 3600.0}, Unit{"days", 24 * 3600.0}};

bool is_space(char c) {
    return c == ' ' || c == '\t';
}

bool is_letter(char c) {
    return c >= 'a' && c <= 'z';
}

template <typename Kind>
std::string_view take_while(std::string_view& text, Kind kind) {
    const auto end = std::ranges::find_if_not(text, kind);
    const std::string_view taken(text.begin(), end);
    text.remove_prefix(taken.size());
    return taken;
}

/// A number at the front, without a sign.
std::optional<double> take_number(std::string_view& text) {
    if (text.empty() || !((text.front() >= '0' && text.front() <= '9') || text.front() == '.')) {
        return std::nullopt;
    }
    double number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || !std::isfinite(number)) {
        return std::nullopt;
    }
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return number;
}

}  // namespace

std::optional<double> seconds_of(std::string_view text) {
    double total = 0;
    double smallest = std::numeric_limits<double>::infinity();
    take_while(text, is_space);
    do {
        const bool first = std::isinf(smallest);
        const std::optional<double> number = take_number(text);
        take_while(text, is_space);
        const std::string_view name = take_while(text, is_letter);
        take_while(text, is_space);
        if (number && name.empty() && first && text.empty()) {
            return number;
        }
        const auto* const unit = std::ranges::find(units, name, &Unit::name);
        if (!number || unit == units.end() || unit->seconds >= smallest) {
            return std::nullopt;
        }
        smallest = unit->seconds;
        total += *number * unit->seconds;
    } while (!text.empty());
    return total;
}

}  // namespace squall::harness
