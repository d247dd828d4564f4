#include "harness/systems/dialect/body.hpp"

#include <algorithm>
#include <charconv>

namespace squall::harness::dialect {
namespace {

constexpr std::size_t path_bytes_max = 120;
constexpr int digest_depth_max = 8;
constexpr std::uint64_t digest_prime = 0x100000001b3ULL;

bool is_filler(char letter) {
    return letter == ',' || letter == ':' || static_cast<unsigned char>(letter) <= ' ';
}

std::string_view after_filler(std::string_view text) {
    while (!text.empty() && is_filler(text.front())) {
        text.remove_prefix(1);
    }
    return text;
}

/// Returns the size of the text if the string does not end.
std::size_t closing_quote(std::string_view text, std::size_t opening) {
    for (std::size_t at = text.find('"', opening + 1); at != std::string_view::npos;
         at = text.find('"', at + 1)) {
        const std::size_t backslashes = at - 1 - text.find_last_not_of('\\', at - 1);
        if (backslashes % 2 == 0) {
            return at;
        }
    }
    return text.size();
}

std::size_t length_of_value(std::string_view text) {
    std::size_t depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char letter = text[at];
        const bool closes = letter == '}' || letter == ']';
        if (letter == '"') {
            at = closing_quote(text, at);
        } else if (letter == '{' || letter == '[') {
            ++depth;
        } else if (depth == 0 && (closes || is_filler(letter))) {
            return at;
        } else if (closes) {
            --depth;
        }
    }
    return text.size();
}

/// Such an array may identify an entry. Other arrays are lists, whose length varies.
bool is_short_tuple(std::string_view json) {
    constexpr std::size_t bytes_max = 64;
    return json.starts_with('[') && json.size() <= bytes_max &&
           json.find_first_of("[{", 1) == std::string_view::npos;
}

std::uint64_t mixed(std::uint64_t hash, std::uint64_t value) {
    hash = (hash ^ value) * digest_prime;
    return hash ^ (hash >> 29U);
}

std::uint64_t digest_at(std::string_view json, int depth) {  // NOLINT(misc-no-recursion): bounded.
    std::uint64_t hash = digest_prime;
    if (json.starts_with('{') || json.starts_with('[')) {
        for (Children each(json); depth < digest_depth_max && each.next();) {
            const std::uint64_t child = digest_at(each.json(), depth + 1);
            if (json.starts_with('[')) {
                hash = mixed(hash, child);
            } else if (!is_nothing(each.json())) {
                hash += mixed(digest_at(each.name(), digest_depth_max), child);
            }
        }
    } else if (const auto number = integer_of(json)) {
        hash = mixed(~hash, static_cast<std::uint64_t>(*number));
    } else {
        for (const char letter : json) {
            hash = mixed(hash, static_cast<unsigned char>(letter));
        }
    }
    return hash;
}

}  // namespace

Children::Children(std::string_view json)
    : rest_(after_filler(json)), object_(rest_.starts_with('{')) {
    rest_ = object_ || rest_.starts_with('[') ? rest_.substr(1) : std::string_view();
}

bool Children::next() {
    rest_ = after_filler(rest_.substr(json().size()));
    length_.reset();
    if (rest_.empty() || rest_.front() == '}' || rest_.front() == ']') {
        return false;
    }
    if (object_) {
        const std::size_t length = length_of_value(rest_);
        name_ = unquoted(rest_.substr(0, length));
        rest_ = after_filler(rest_.substr(length));
    }
    return true;
}

std::string_view Children::json() {
    if (!length_) {
        length_ = length_of_value(rest_);
    }
    return rest_.substr(0, *length_);
}

std::string_view value_at(std::string_view json, std::string_view path) {
    while (!path.empty()) {
        const std::string_view step = path.substr(0, path.find('.'));
        path.remove_prefix(std::min(path.size(), step.size() + 1));
        std::int64_t position = json.starts_with('[') ? integer_of(step).value_or(-1) : -1;
        Children each(json);
        bool found = false;
        while (!found && each.next()) {
            found = each.name() == step || position-- == 0;
        }
        if (!found || path.empty()) {
            return found ? each.json() : std::string_view();
        }
        json = each.onwards();
    }
    return {};
}

std::string_view unquoted(std::string_view json) {
    return json.size() >= 2 && json.front() == '"' ? json.substr(1, json.size() - 2) : json;
}

std::optional<std::int64_t> integer_of(std::string_view json) {
    constexpr std::int64_t magnitude_max = std::int64_t{1} << 56U;
    json = unquoted(json);
    json.remove_suffix(json.ends_with(".0") ? 2 : 0);
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(json.data(), json.data() + json.size(), number);
    const bool whole = error == std::errc() && end == json.data() + json.size();
    return whole && number < magnitude_max && number > -magnitude_max ? std::optional(number)
                                                                      : std::nullopt;
}

bool is_nothing(std::string_view json) {
    return json.empty() || json == "null";
}

bool is_set(std::string_view json) {
    return !is_nothing(json) && json != "false" && json != "0" && json != "\"\"" && json != "[]";
}

std::uint64_t digest_of(std::string_view json) {
    return std::max<std::uint64_t>(1, digest_at(json, 0));
}

Body::Body(std::string_view json) {
    constexpr std::size_t usual_fields = 12;
    fields_.reserve(usual_fields);
    add_children("", json);
    for (std::size_t next = 0; next < fields_.size();) {
        const Field& field = fields_[next++];
        if (field.json.starts_with('{') || is_short_tuple(field.json)) {
            add_children(field.path + '.', field.json);
        }
    }
}

void Body::add_children(const std::string& prefix, std::string_view json) {
    int position = 0;
    for (Children each(json); fields_.size() < fields_max && each.next(); ++position) {
        std::string path = prefix;
        if (json.starts_with('[')) {
            path += std::to_string(position);
        }
        path += each.name();
        if (!path.empty() && path.size() <= path_bytes_max) {
            fields_.push_back({.path = std::move(path), .json = each.json()});
        }
    }
}

std::string_view Body::operator[](std::string_view path) const {
    const auto found = std::ranges::find(fields_, path, &Field::path);
    return found == fields_.end() ? std::string_view() : found->json;
}

}  // namespace squall::harness::dialect
