#include "harness/systems/services/resp.hpp"

#include <cstdint>

#include <fmt/format.h>

#include "history/number_text.hpp"

namespace squall::harness::services {

namespace {

constexpr unsigned code_ok = 200;
constexpr unsigned code_error = 500;
constexpr std::int64_t length_max = std::int64_t{8} << 20U;
constexpr int depth_max = 8;
constexpr std::string_view line_end = "\r\n";

[[nodiscard]] RespAnswer malformed() {
    RespAnswer answer;
    answer.malformed = true;
    return answer;
}

/// Between -1, for nil, and the most that is taken.
[[nodiscard]] std::optional<std::int64_t> length_in(std::string_view text) {
    const auto length = history::parse_number<std::int64_t>(text);
    return length && *length >= -1 && *length <= length_max ? length : std::nullopt;
}

[[nodiscard]] RespAnswer read(std::string_view bytes, int depth);

[[nodiscard]] RespAnswer read_array(std::string_view bytes,
                                    std::size_t begin,
                                    std::int64_t length,
                                    int depth) {
    RespAnswer all{.consumed = begin, .malformed = false, .answer = {code_ok, {}}};
    for (std::int64_t i = 0; i < length; ++i) {
        RespAnswer one = read(bytes.substr(all.consumed), depth + 1);
        if (one.malformed || one.consumed == 0) {
            return one;
        }
        all.consumed += one.consumed;
        all.answer.body += one.answer.body + "\n";
    }
    return all;
}

[[nodiscard]] RespAnswer read(std::string_view bytes, int depth) {
    const std::size_t end = bytes.find(line_end);
    if (end == std::string_view::npos) {
        return bytes.size() > static_cast<std::size_t>(length_max) ? malformed() : RespAnswer();
    }
    if (end == 0 || depth > depth_max) {
        return malformed();
    }
    const std::string_view line = bytes.substr(1, end - 1);
    const std::size_t behind = end + line_end.size();
    const char kind = bytes.front();
    if (kind == '+' || kind == ':' || kind == '-') {
        return {behind, false, {kind == '-' ? code_error : code_ok, std::string(line)}};
    }
    const auto length = length_in(line);
    if (!length || (kind != '$' && kind != '*')) {
        return malformed();
    }
    if (*length < 0) {
        return {behind, false, {nil_status, {}}};
    }
    if (kind == '*') {
        return read_array(bytes, behind, *length, depth);
    }
    const auto size = static_cast<std::size_t>(*length);
    if (bytes.size() < behind + size + line_end.size()) {
        return {};
    }
    if (bytes.substr(behind + size, line_end.size()) != line_end) {
        return malformed();
    }
    return {
        behind + size + line_end.size(), false, {code_ok, std::string(bytes.substr(behind, size))}};
}

}  // namespace

std::string to_resp(std::span<const std::string> words) {
    std::string bytes = fmt::format("*{}\r\n", words.size());
    for (const std::string& word : words) {
        bytes += fmt::format("${}\r\n{}\r\n", word.size(), word);
    }
    return bytes;
}

RespAnswer read_resp(std::string_view bytes) {
    return read(bytes, 0);
}

}  // namespace squall::harness::services
