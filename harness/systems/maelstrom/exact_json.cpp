#include "harness/systems/maelstrom/exact_json.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <vector>

#include <nlohmann/json.hpp>

#include "history/number_text.hpp"

namespace squall::harness::maelstrom {
namespace {

/// Returns `text` with each number outside strings replaced by `replace(number)`.
template <typename Replace>
std::string replace_numbers(std::string_view text, const Replace& replace) {
    std::string out;
    out.reserve(text.size());
    bool in_string = false;
    for (std::size_t at = 0; at < text.size();) {
        const char letter = text[at];
        if (!in_string && (letter == '-' || (letter >= '0' && letter <= '9'))) {
            const std::size_t end =
                std::min(text.find_first_not_of("0123456789+-.eE", at), text.size());
            out += replace(text.substr(at, end - at));
            at = end;
            continue;
        }
        const std::size_t length = in_string && letter == '\\' ? 2 : 1;
        in_string = in_string != (letter == '"');
        out += text.substr(at, length);
        at += length;
    }
    return out;
}

/// A double holds 15 digits exactly, so short fractions get one spelling: 1.50 equals 1.5.
std::string spelling_of(std::string_view token) {
    constexpr std::size_t exact_digits = 15;
    const auto number =
        token.size() <= exact_digits ? history::parse_number<double>(token) : std::nullopt;
    return number ? nlohmann::json(*number).dump() : std::string(token);
}

/// Every float in `root` is an index into `numbers`.
void restore_numbers(nlohmann::json& root, const std::vector<std::string>& numbers) {
    std::vector<nlohmann::json*> open{&root};
    while (!open.empty()) {
        nlohmann::json& json = *open.back();
        open.pop_back();
        if (json.is_number_float()) {
            const std::string& text = numbers.at(json.get<std::size_t>());
            json = nlohmann::json::binary(std::vector<std::uint8_t>(text.begin(), text.end()));
        } else if (json.is_structured()) {
            for (nlohmann::json& child : json) {
                open.push_back(&child);
            }
        }
    }
}

std::string dump_plain(const nlohmann::json& json) {
    return json.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

// NOLINTNEXTLINE(misc-no-recursion): read_envelope bounds the depth.
void append_exact(const nlohmann::json& json, std::string& out) {
    if (json.is_binary()) {
        out.append(json.get_binary().begin(), json.get_binary().end());
        return;
    }
    if (json.is_number_integer()) {
        out += std::to_string(json.get<std::int64_t>());
        return;
    }
    if (!json.is_structured()) {
        out += dump_plain(json);
        return;
    }
    out += json.is_object() ? '{' : '[';
    for (auto child = json.begin(); child != json.end(); ++child) {
        out += child == json.begin() ? "" : ",";
        if (json.is_object()) {
            out += dump_plain(child.key()) + ":";
        }
        append_exact(*child, out);
    }
    out += json.is_object() ? '}' : ']';
}

}  // namespace

nlohmann::json parse_exact(std::string_view text) {
    std::vector<std::string> numbers;
    const std::string indexed = replace_numbers(text, [&numbers](std::string_view token) {
        if (history::parse_number<std::int64_t>(token)) {
            return std::string(token);
        }
        numbers.push_back(spelling_of(token));
        return std::to_string(numbers.size() - 1) + ".0";
    });
    nlohmann::json json = nlohmann::json::parse(indexed, nullptr, false);
    if (!numbers.empty()) {
        restore_numbers(json, numbers);
    }
    return json;
}

std::string dump_exact(const nlohmann::json& json) {
    std::string out;
    append_exact(json, out);
    return out;
}

std::string without_huge_numbers(std::string_view text) {
    return replace_numbers(text, [](std::string_view token) {
        double number = 0;
        const char* end = token.data() + token.size();
        const auto parsed = std::from_chars(token.data(), end, number);
        std::string kept(token);
        if (parsed.ec == std::errc::result_out_of_range && parsed.ptr == end) {
            kept = "0.5";
            kept.resize(token.size(), ' ');
        }
        return kept;
    });
}

}  // namespace squall::harness::maelstrom
