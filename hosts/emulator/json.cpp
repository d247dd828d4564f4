#include "hosts/emulator/json.hpp"

#include <array>
#include <charconv>

#pragma GCC diagnostic ignored "-Wformat-nonliteral"
#include "hosts/sdk/c/squall_host.h"

namespace squall::emulator {

namespace {

squall_json span_of(std::string_view source) {
    return {source.data(), source.size()};
}

Json view_of(squall_json span) {
    return Json(span.size == 0 ? std::string_view() : std::string_view(span.data, span.size));
}

}  // namespace

Json Json::operator[](const char* name) const {
    return view_of(squall_field(span_of(source_), name));
}

std::uint64_t Json::number() const {
    return squall_number(span_of(source_));
}

std::string_view Json::text() const {
    return source_.size() >= 2 && source_.starts_with('"') ? source_.substr(1, source_.size() - 2)
                                                           : std::string_view();
}

std::string Json::bytes() const {
    std::string decoded(source_.size(), '\0');
    decoded.resize(squall_decode(span_of(source_), decoded.data()));
    return decoded;
}

void Json::for_each(const std::function<void(std::string_view, Json)>& visit) const {
    for (squall_json item{}; squall_next(span_of(source_), &item);) {
        const std::string_view name = view_of(item).text();
        squall_next(span_of(source_), &item);
        visit(name, view_of(item));
    }
}

std::string json_string(std::string_view text) {
    std::string quoted = "\"";
    for (const char letter : text) {
        const auto byte = static_cast<unsigned char>(letter);
        if (byte < ' ' || letter == '"' || letter == '\\') {
            quoted.append(byte < 0x10 ? "\\u000" : "\\u00").append(to_hex(byte).substr(2));
        } else {
            quoted += byte < 0x80 ? letter : '?';
        }
    }
    return quoted + '"';
}

std::string json_bytes(std::string_view bytes) {
    static squall_buffer buffer{};
    buffer.size = 0;
    squall_encode(&buffer, bytes.data(), bytes.size());
    return {buffer.data, buffer.size};
}

std::string to_hex(std::uint64_t number) {
    std::array<char, 16> digits{};
    return "0x" +
           std::string(digits.begin(), std::to_chars(digits.begin(), digits.end(), number, 16).ptr);
}

}  // namespace squall::emulator
