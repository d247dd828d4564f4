#include "harness/systems/services/template.hpp"

#include <algorithm>
#include <vector>

#include "harness/systems/services/base64.hpp"

namespace squall::harness::services {

namespace {

constexpr std::string_view in_base64 = ":base64";
/// Doubled braces cannot be the escape: {{key}} is a Redis hash tag around a placeholder.
constexpr std::string_view as_literal = ":literal";

[[nodiscard]] bool belongs_to_a_name(char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
}

struct Place {
    std::size_t begin = 0;  ///< Of the opening brace.
    std::size_t end = 0;    ///< Behind the closing one.
    std::string_view name;
    bool encoded = false;
    bool escaped = false;
};

[[nodiscard]] std::vector<Place> places_in(std::string_view text) {
    std::vector<Place> places;
    std::size_t begin = text.find('{');
    while (begin != std::string_view::npos) {
        const std::size_t end = text.find('}', begin);
        if (end == std::string_view::npos) {
            break;
        }
        std::string_view name = text.substr(begin + 1, end - begin - 1);
        const bool escaped = name.ends_with(as_literal);
        name.remove_suffix(escaped ? as_literal.size() : 0);
        const bool encoded = name.ends_with(in_base64);
        name.remove_suffix(encoded ? in_base64.size() : 0);
        if (!name.empty() && std::ranges::all_of(name, belongs_to_a_name)) {
            places.push_back({begin, end + 1, name, encoded, escaped});
        }
        begin = text.find('{', begin + 1);
    }
    return places;
}

}  // namespace

std::optional<std::string> unknown_name(std::string_view text,
                                        const std::set<std::string, std::less<>>& known) {
    for (const Place& place : places_in(text)) {
        if (!place.escaped && !known.contains(place.name)) {
            return std::string(place.name);
        }
    }
    return std::nullopt;
}

std::string fill(std::string_view text, const Names& names, bool keep_escapes) {
    std::string filled;
    std::size_t done = 0;
    for (const Place& place : places_in(text)) {
        const auto value = names.find(place.name);
        if (place.escaped && !keep_escapes) {
            const std::size_t brace = place.end - 1;
            filled += text.substr(done, brace - as_literal.size() - done);
            done = brace;
        } else if (!place.escaped && value != names.end()) {
            filled += text.substr(done, place.begin - done);
            filled += place.encoded ? to_base64(value->second) : value->second;
            done = place.end;
        }
    }
    filled += text.substr(done);
    return filled;
}

}  // namespace squall::harness::services
