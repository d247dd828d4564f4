#include "harness/drivers/lockstep/line_scan.hpp"

#include <algorithm>
#include <charconv>

#include <nlohmann/json.hpp>

namespace squall::harness::lockstep {

namespace {

constexpr int scan_depth_max = 6;
constexpr std::ptrdiff_t digits_max = 19;

/// The printable ASCII letters that stand for themselves in a string.
constexpr std::array<bool, 256> ordinary = [] {
    std::array<bool, 256> table{};
    for (std::size_t letter = ' '; letter <= '~'; ++letter) {
        table[letter] = letter != '"' && letter != '\\';
    }
    return table;
}();

/// Each method skips one element and the spaces after it, or returns false.
class Scanner {
  public:
    explicit Scanner(std::string_view text) : at_(text.data()), end_(text.data() + text.size()) {}

    [[nodiscard]] bool at_end() const { return at_ == end_; }

    bool take(char letter) {
        if (at_ == end_ || *at_ != letter) {
            return false;
        }
        ++at_;
        skip_spaces();
        return true;
    }

    /// A string without escapes, whose content becomes `text`.
    bool plain(std::string_view& text) {
        if (at_ == end_ || *at_ != '"') {
            return false;
        }
        const char* last = after_ordinary(at_ + 1);
        text = {at_ + 1, last};
        at_ = last;
        return take('"');
    }

    /// Calls `each(name)`, which must skip the value, for every field of an object.
    template <typename Each>
    bool object(const Each& each) {      // NOLINT(misc-no-recursion): `depth_` bounds it.
        return sequence('{', '}', [&] {  // NOLINT(misc-no-recursion)
            std::string_view name;
            return plain(name) && take(':') && each(name);
        });
    }

    template <typename Each>
    bool sequence(char open, char close, const Each& each) {  // NOLINT(misc-no-recursion)
        if (!take(open) || ++depth_ > scan_depth_max) {
            return false;
        }
        bool read = take(close);
        while (!read && each()) {
            read = take(close);
            if (!read && !take(',')) {
                return false;
            }
        }
        --depth_;
        return read;
    }

    /// Any value, whose text becomes `json`.
    bool value(std::string_view& json) {  // NOLINT(misc-no-recursion)
        const char* begin = at_;
        const auto inner = [this, &json](auto...) {
            return value(json);
        };  // NOLINT(misc-no-recursion)
        const char first = at_ == end_ ? '\0' : *at_;
        const bool read = first == '"'   ? string()
                          : first == '{' ? object(inner)
                          : first == '['
                              ? sequence('[', ']', inner)
                              : integer() || word("true") || word("false") || word("null");
        json = {begin, at_};
        skip_spaces();
        return read;
    }

    [[nodiscard]] static bool is_plain(std::string_view json) {
        return json.starts_with('"') && json.find('\\') == std::string_view::npos;
    }

  private:
    void skip_spaces() {
        while (at_ != end_ && *at_ == ' ') {
            ++at_;
        }
    }

    [[nodiscard]] const char* after_ordinary(const char* at) const {
        return std::find_if(
            at, end_, [](char letter) { return !ordinary[static_cast<unsigned char>(letter)]; });
    }

    bool word(std::string_view text) {
        const bool found = std::string_view(at_, end_).starts_with(text);
        at_ += found ? text.size() : 0;
        return found;
    }

    bool integer() {
        const char* first = at_ != end_ && *at_ == '-' ? at_ + 1 : at_;
        const char* last = std::find_if(first, end_, [](char c) { return c < '0' || c > '9'; });
        const bool read =
            last != first && last - first <= digits_max && (*first != '0' || last == first + 1);
        at_ = read ? last : at_;
        return read;
    }

    /// Printable ASCII with the short escapes.
    bool string() {
        constexpr std::string_view escaped = "\"\\/bfnrt";
        for (const char* at = after_ordinary(at_ + 1); at != end_; at = after_ordinary(at + 1)) {
            if (*at == '"') {
                at_ = at + 1;
                return true;
            }
            if (*at != '\\' || ++at == end_ || escaped.find(*at) == std::string_view::npos) {
                return false;
            }
        }
        return false;
    }

    const char* at_;
    const char* end_;
    int depth_ = 0;
};

std::optional<std::uint64_t> unsigned_number(std::string_view json) {
    std::uint64_t number = 0;
    const auto parsed = std::from_chars(json.data(), json.data() + json.size(), number);
    return parsed.ec == std::errc() ? std::optional(number) : std::nullopt;
}

/// `json` was scanned before.
nlohmann::json document_of(std::string_view json) {  // NOLINT(misc-no-recursion): as above.
    if (const auto number = unsigned_number(json)) {
        return *number;
    }
    if (Scanner::is_plain(json)) {
        return json.substr(1, json.size() - 2);
    }
    if (!json.starts_with('[') && !json.starts_with('{')) {
        return json == "null" ? nlohmann::json() : nlohmann::json::parse(json);
    }
    Scanner scanner(json);
    std::string_view element;
    const bool array = json.starts_with('[');
    nlohmann::json document = array ? nlohmann::json::array() : nlohmann::json::object();
    const auto add = [&](std::string_view name = {}) {  // NOLINT(misc-no-recursion)
        scanner.value(element);
        (array ? document.emplace_back() : document[name]) = document_of(element);
        return true;
    };
    array ? scanner.sequence('[', ']', add) : scanner.object(add);
    return document;
}

}  // namespace

bool ScannedLine::scan(std::string_view line) {
    Scanner scanner(line);
    bool has_body = false;
    const auto in_body = [&](std::string_view name) {
        if (name == "type") {
            return scanner.plain(type);
        }
        if (count_ == fields_.size()) {
            return false;
        }
        fields_[count_].name = name;
        return scanner.value(fields_[count_++].json);
    };
    const auto in_message = [&](std::string_view name) {
        if (name == "body") {
            return !std::exchange(has_body, true) && scanner.object(in_body);
        }
        if (std::string_view connection; name == "conn") {
            return scanner.plain(connection);
        }
        return name == "src" ? scanner.plain(src) : name == "dest" && scanner.plain(dest);
    };
    return scanner.object(in_message) && scanner.at_end() && !src.empty() && !dest.empty() &&
           !type.empty();
}

std::string_view ScannedLine::json(std::string_view name) const {
    // Of repeated names the last one counts.
    for (std::size_t i = count_; i > 0; --i) {
        if (fields_[i - 1].name == name) {
            return fields_[i - 1].json;
        }
    }
    return {};
}

std::optional<std::uint64_t> ScannedLine::number(std::string_view name) const {
    return unsigned_number(json(name));
}

nlohmann::json ScannedLine::body() const {
    nlohmann::json document = nlohmann::json::object();
    document["type"] = type;
    for (std::size_t i = 0; i < count_; ++i) {
        document[fields_[i].name] = document_of(fields_[i].json);
    }
    return document;
}

}  // namespace squall::harness::lockstep
