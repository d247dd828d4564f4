#include "harness/systems/dialect/quote.hpp"

#include <algorithm>

namespace squall::harness::dialect {
namespace {

constexpr std::size_t whole_bytes_max = 280;
constexpr std::size_t value_bytes_max = 48;
constexpr std::size_t quote_bytes_max = 600;

/// Returns the position after the string or list that begins at `at`.
std::size_t end_of_value(std::string_view json, std::size_t at) {
    int lists = 0;
    do {
        if (json[at] == '"') {
            for (++at; at < json.size() && json[at] != '"'; ++at) {
                at += json[at] == '\\' ? 1U : 0U;
            }
        } else {
            lists += json[at] == '[' ? 1 : json[at] == ']' ? -1 : 0;
        }
    } while (++at < json.size() && lists > 0);
    return std::min(at, json.size());
}

std::string with_short_values(std::string_view json) {
    std::string text;
    text.reserve(whole_bytes_max);
    for (std::size_t at = 0; at < json.size();) {
        const bool may_be_long = json[at] == '"' || json[at] == '[';
        const std::size_t end = may_be_long ? end_of_value(json, at) : at + 1;
        if (end - at > value_bytes_max + 4) {
            text.append(json.substr(at, value_bytes_max)).append("...") += json[end - 1];
        } else {
            text.append(json.substr(at, end - at));
        }
        at = end;
    }
    if (text.size() > quote_bytes_max) {
        text.replace(quote_bytes_max / 2, text.size() - quote_bytes_max, " ... ");
    }
    return text;
}

}  // namespace

std::shared_ptr<const std::string> quote_of(std::string_view json) {
    std::string text = json.size() > whole_bytes_max ? with_short_values(json) : std::string(json);
    std::ranges::replace_if(
        text, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
    return std::make_shared<const std::string>(std::move(text));
}

}  // namespace squall::harness::dialect
