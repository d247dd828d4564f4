#include "history/formats/unused_input.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>

#include "history/assert.hpp"
#include "history/formats/import.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {
namespace {

/// Further names share one warning, which bounds memory and output.
constexpr std::size_t unused_names_max = 20;

/// The readers use the first nine. The others describe an outcome that :type already states.
constexpr auto jepsen_fields = std::to_array<std::string_view>({"process",
                                                                "type",
                                                                "f",
                                                                "value",
                                                                "key",
                                                                "index",
                                                                "time",
                                                                "error",
                                                                "position",
                                                                "exception",
                                                                "node",
                                                                "final?",
                                                                "debug"});

bool covers_name(std::string_view ignored, std::string_view name) {
    for (std::size_t end = 0; end != std::string_view::npos;) {
        end = name.find_first_of("./", end + 1);
        if (same_name(ignored, name.substr(0, end))) {
            return true;
        }
    }
    return false;
}

}  // namespace

void UnusedInput::add(Kind kind, const std::string& name, std::size_t line, bool matters) {
    if (std::ranges::any_of(ignored_,
                            [&](const auto& other) { return covers_name(other, name); })) {
        return;
    }
    std::pair key(kind, fmt::format("\"{}\"", printable(name)));
    if (items_.size() >= unused_names_max && !items_.contains(key)) {
        key.second.clear();
    }
    Item& item = items_[key];
    if (item.count++ == 0 || (matters && !item.matters)) {
        item.place = line == 0 ? file_ : fmt::format("{}:{}", file_, line);
    }
    item.matters |= matters;
}

void UnusedInput::add_members(const Edn& form, const std::string& path, bool may_matter) {
    if (form.use == Edn::Use::whole) {
        return;
    }
    if (form.kind != Edn::Kind::map) {
        for (const Edn& element : form.items) {
            add_members(element, path, may_matter);
        }
        return;
    }
    for (std::size_t i = 0; i + 1 < form.items.size(); i += 2) {
        const Edn& member = form.items[i + 1];
        if (member.use != Edn::Use::none &&
            (member.use == Edn::Use::whole || member.items.empty())) {
            continue;
        }
        const std::string name = path + (path.empty() ? "" : ".") + form.items[i].text;
        if (member.use == Edn::Use::none) {
            add(Kind::field, name, member.line, may_matter && !is_zero_value(member));
        } else {
            add_members(member, name, may_matter);
        }
    }
}

void UnusedInput::add_jepsen_field(std::string_view name, std::size_t line, bool lacks_value) {
    if (std::ranges::find(jepsen_fields, name) == jepsen_fields.end()) {
        add(Kind::field, std::string(name), line, lacks_value);
    }
}

void UnusedInput::report(std::vector<std::string>& warnings, std::vector<Doubt>& doubts) const {
    for (const auto& [key, item] : items_) {
        const auto& [kind, name] = key;
        const char* noun = kind == Kind::field ? "field" : "file";
        const std::string problem =
            name.empty() ? fmt::format("{}: further {}s are not used", item.place, noun)
                         : fmt::format("{}: the {} {} is not used", item.place, noun, name);
        warnings.push_back(
            kind == Kind::file && !name.empty()
                ? problem
                : fmt::format("{} ({})", problem, counted(item.count, "occurrence")));
        if (item.matters) {
            doubts.push_back(
                {.problem = problem + ", and could change the verdict",
                 .remedy = fmt::format("{} it in a --mapping file; see "
                                       "docs/reference/formats.md#mappings",
                                       kind == Kind::field ? "describe or ignore" : "ignore")});
        }
    }
}

bool same_name(std::string_view first, std::string_view second) {
    for (;; first.remove_prefix(1), second.remove_prefix(1)) {
        while (first.starts_with('_')) {
            first.remove_prefix(1);
        }
        while (second.starts_with('_')) {
            second.remove_prefix(1);
        }
        if (first.empty() || second.empty()) {
            return first.empty() && second.empty();
        }
        if (first.front() != second.front() &&
            std::tolower(static_cast<unsigned char>(first.front())) !=
                std::tolower(static_cast<unsigned char>(second.front()))) {
            return false;
        }
    }
}

bool is_zero_value(const Edn& value) {
    if (value.kind != Edn::Kind::map) {
        return value.items.empty() && !value.boolean && value.integer == 0 &&
               (value.text.empty() || value.kind == Edn::Kind::nil ||
                value.kind == Edn::Kind::boolean || value.kind == Edn::Kind::integer);
    }
    for (std::size_t i = 1; i < value.items.size(); i += 2) {
        if (!is_zero_value(value.items[i])) {
            return false;
        }
    }
    return true;
}

const Edn* json_name(const Edn* object, std::string_view name) {
    if (object == nullptr || object->kind != Edn::Kind::map) {
        return nullptr;
    }
    for (std::size_t i = 0; i + 1 < object->items.size(); i += 2) {
        if (same_name(object->items[i].text, name)) {
            return &object->items[i];
        }
    }
    return nullptr;
}

const Edn* json_member(const Edn* object, std::string_view name) {
    const Edn* written = json_name(object, name);
    if (written == nullptr) {
        return nullptr;
    }
    const Edn& value = *std::next(written);
    value.use = std::max(value.use, Edn::Use::entered);
    return value.kind == Edn::Kind::nil ? nullptr : &value;
}

const Edn* json_scalar(const Edn* object, const char* name, Edn::Kind kind) {
    SQUALL_ASSERT(kind == Edn::Kind::boolean || kind == Edn::Kind::integer ||
                  kind == Edn::Kind::string);
    const Edn* found = json_member(object, name);
    if (found != nullptr && found->kind != kind) {
        throw BadInput{found->line,
                       name,
                       kind == Edn::Kind::boolean   ? "must be true or false"
                       : kind == Edn::Kind::integer ? "must be a 64-bit integer without quotes"
                                                    : "must be a string"};
    }
    return found;
}

void accept_whole(const Edn* value) {
    if (value != nullptr) {
        value->use = Edn::Use::whole;
    }
}

void accept_zero_members(const Edn* object, std::span<const std::string_view> names) {
    if (object == nullptr || object->kind != Edn::Kind::map) {
        return;
    }
    for (std::size_t i = 0; i + 1 < object->items.size(); i += 2) {
        const Edn& member = object->items[i + 1];
        const auto is_its_name = [&](auto name) { return same_name(object->items[i].text, name); };
        if (member.use == Edn::Use::none && is_zero_value(member) &&
            std::ranges::any_of(names, is_its_name)) {
            accept_whole(&member);
        }
    }
}

}  // namespace squall::history::formats
