// Writes and reads the formats of dialects.hpp. Reading compares text, which suffices because
// every peer is this program and Squall delivers bodies unchanged.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "hosts/sdk/c/squall_host.h"
#include "tests/textbook/dialects.hpp"

namespace textbook {

using Text = std::string_view;

/// Indices count from 1, and texts are JSON. A field that a format lacks is read as 0 or empty.
struct Fields {
    long term = 0, id = 0, re = 0, last = 0, last_term = 0, prev = 0, prev_term = 0, commit = 0;
    long match = 0, conflict = 0, after_log = 0, after_request = 0;
    Text self{}, leader{}, ok{}, entries{}, op{}, client{}, key{};
};

struct Placeholder {
    Text name;
    long Fields::*number;
    bool is_index = false;
    Text Fields::*text = nullptr;
};

/// Removes the placeholder at the start of `format`.
inline const Placeholder& take_placeholder(Text& format) {
    // A name precedes its own prefixes.
    static constexpr auto all = std::to_array<Placeholder>({
        {"$term", &Fields::term},
        {"$op", nullptr, false, &Fields::op},
        {"$id", &Fields::id},
        {"$re", &Fields::re},
        {"$self", nullptr, false, &Fields::self},
        {"$ok", nullptr, false, &Fields::ok},
        {"$prev_term", &Fields::prev_term},
        {"$prev", &Fields::prev, true},
        {"$entries", nullptr, false, &Fields::entries},
        {"$commit", &Fields::commit, true},
        {"$match", &Fields::match, true},
        {"$last_term", &Fields::last_term},
        {"$last", &Fields::last, true},
        {"$conflict", &Fields::conflict, true},
        {"$after_log", &Fields::after_log, true},
        {"$after_request", &Fields::after_request, true},
        {"$leader", nullptr, false, &Fields::leader},
        {"$client", nullptr, false, &Fields::client},
        {"$key", nullptr, false, &Fields::key},
    });
    for (const Placeholder& each : all) {
        if (format[1] == each.name[1] && format.starts_with(each.name)) {
            format.remove_prefix(each.name.size());
            return each;
        }
    }
    abort();
}

inline Text field(Text object, const char* name) {
    const squall_json value = squall_field({object.data(), object.size()}, name);
    return {value.data, value.size};
}

inline Text boolean(bool value) {
    return value ? "true" : "false";
}

/// Anything but an integer is 0.
inline long number(Text value) {
    const bool negative = value.starts_with('-');
    value.remove_prefix(negative ? 1 : 0);
    return static_cast<long>(squall_number({value.data(), value.size()})) * (negative ? -1 : 1);
}

inline std::vector<Text> elements(Text array) {
    std::vector<Text> all;
    for (squall_json item{}; squall_next({array.data(), array.size()}, &item);) {
        all.emplace_back(item.data, item.size);
    }
    return all;
}

/// The JSON value with which `text` begins.
inline Text first_value(Text text) {
    const char* const end = text.data() + text.size();
    const char* at = text.data();
    for (int depth = 0; at < end && (depth > 0 || (*at != ',' && *at != ']' && *at != '}'));) {
        depth += (*at == '[' || *at == '{') - (*at == ']' || *at == '}');
        at = *at == '"' ? squall_string_end_(at, end) : at + 1;
    }
    return {text.data(), at};
}

inline std::string render(const Dialect& dialect, Text format, const Fields& fields) {
    const bool shifted = (dialect.habits & from_zero) != 0;
    std::string out;
    for (auto at = format.find('$'); at != Text::npos; at = format.find('$')) {
        out += format.substr(0, at);
        format.remove_prefix(at);
        const Placeholder& each = take_placeholder(format);
        if (each.text) {
            out += (fields.*each.text).empty() ? "null" : fields.*each.text;
        } else if (shifted && each.number == &Fields::prev_term && fields.prev == 0) {
            out += "null";
        } else {
            out += std::to_string(fields.*each.number - (shifted && each.is_index ? 1 : 0));
        }
    }
    out += format;
    return out;
}

/// The result refers to `text`.
inline std::optional<Fields> parse(const Dialect& dialect, Text format, Text text) {
    const bool shifted = (dialect.habits & from_zero) != 0;
    Fields fields;
    for (auto at = format.find('$'); at != Text::npos; at = format.find('$')) {
        if (!text.starts_with(format.substr(0, at))) {
            return std::nullopt;
        }
        const Text value = first_value(text.substr(at));
        text.remove_prefix(at + value.size());
        format.remove_prefix(at);
        if (const Placeholder& each = take_placeholder(format); each.text) {
            fields.*each.text = value;
        } else {
            fields.*each.number = number(value) + (shifted && each.is_index ? 1 : 0);
        }
    }
    return text == format ? std::optional(fields) : std::nullopt;
}

inline std::string from_base64(Text text) {
    std::string bytes(text.size(), '\0');
    bytes.resize(squall_decode({text.data(), text.size()}, bytes.data()));
    return bytes;
}

/// A command as it appears in an entry.
inline std::string pack(const Dialect& dialect, Text command) {
    std::string out(command);
    if (dialect.habits & base64_commands) {
        squall_buffer buffer{};
        squall_encode(&buffer, command.data(), command.size());
        out.assign(buffer.data, buffer.size);
        free(buffer.data);
    } else if (dialect.habits & byte_commands) {
        out.assign(1, '[');
        for (const char byte : command) {
            out.append(out.size() > 1 ? "," : "").append(std::to_string(byte));
        }
        out += ']';
    }
    return out;
}

inline std::string unpack(const Dialect& dialect, Text packed) {
    if (dialect.habits & byte_commands) {
        std::string command;
        for (const Text byte : elements(packed)) {
            command += static_cast<char>(number(byte));
        }
        return command;
    }
    return dialect.habits & base64_commands ? from_base64(packed) : std::string(packed);
}

}  // namespace textbook
