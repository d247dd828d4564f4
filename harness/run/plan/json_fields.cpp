#include "harness/run/plan/json_fields.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "history/text_input.hpp"

namespace squall::harness {

std::string json_syntax_error(const std::string& text) {
    try {
        [[maybe_unused]] const JsonFields::Json parsed = JsonFields::Json::parse(text);
        return "";
    } catch (const JsonFields::Json::parse_error& error) {
        const std::string_view before = std::string_view(text).substr(0, error.byte - 1);
        // The library's message ends with the cause and may quote the file, which is left out.
        std::string_view cause = error.what();
        cause.remove_prefix(cause.find(" - ") == std::string_view::npos ? 0
                                                                        : cause.find(" - ") + 3);
        cause = cause.substr(0, cause.find("; last read"));
        const std::size_t last = before.find_last_not_of(" \t\r\n");
        if (last != std::string_view::npos && before[last] == ',' &&
            text.find_first_of("]}", before.size()) == before.size()) {
            cause = "remove the comma before this bracket";
        }
        const bool encoding = cause.find("UTF-8") != std::string_view::npos;
        return (encoding ? "not UTF-8 at line " : "not JSON at line ") +
               std::to_string(std::ranges::count(before, '\n') + 1) + ", column " +
               std::to_string(before.size() - (before.rfind('\n') + 1) + 1) + ": " +
               std::string(cause);
    } catch (const JsonFields::Json::out_of_range&) {
        return history::why_not_json(text);
    }
}

JsonFields::JsonFields(const Json& json, std::string file, std::string path)
    : json_(json), file_(std::move(file)), path_(std::move(path)) {
    if (!json.is_object()) {
        throw Failure(file_ + ": " + (path_.empty() ? "document" : path_) + ": must be an object");
    }
}

void JsonFields::fail(const std::string& field, const std::string& problem) const {
    const std::string place = path_.empty() ? "" : path_ + ".";
    throw Failure(file_ + ": " + place + history::printable(field) + ": " + problem);
}

const JsonFields::Json& JsonFields::array(const std::string& field, const Json& value) const {
    if (!value.is_array()) {
        fail(field, "must be an array");
    }
    return value;
}

std::string JsonFields::element(const std::string& field, std::size_t index) {
    return field + "[" + std::to_string(index) + "]";
}

const JsonFields::Json* JsonFields::find(const std::string& field) {
    known_.insert(field);
    const auto found = json_.find(field);
    return found == json_.end() ? nullptr : &*found;
}

void JsonFields::read(const std::string& field, std::string& target) {
    if (const Json* value = find(field)) {
        if (!value->is_string()) {
            fail(field, "must be a string");
        }
        target = value->get<std::string>();
    }
}

void JsonFields::read(const std::string& field, bool& target) {
    if (const Json* value = find(field)) {
        if (!value->is_boolean()) {
            fail(field, "must be true or false");
        }
        target = value->get<bool>();
    }
}

void JsonFields::read_unsigned(const std::string& field,
                               std::uint64_t& target,
                               std::uint64_t least,
                               std::uint64_t most) {
    if (const Json* value = find(field)) {
        if (!value->is_number_unsigned() || value->get<std::uint64_t>() < least ||
            value->get<std::uint64_t>() > most) {
            fail(
                field,
                "must be an integer from " + std::to_string(least) + " to " + std::to_string(most));
        }
        target = value->get<std::uint64_t>();
    }
}

void JsonFields::read_unsigned(const std::string& field,
                               std::uint32_t& target,
                               std::uint32_t least,
                               std::uint32_t most) {
    std::uint64_t wide = target;
    read_unsigned(field, wide, least, most);
    target = static_cast<std::uint32_t>(wide);
}

void JsonFields::read(const std::string& field, std::vector<std::string>& target) {
    const Json* json = find(field);
    if (json == nullptr) {
        return;
    }
    target.clear();
    for (const Json& entry : array(field, *json)) {
        if (!entry.is_string()) {
            fail(element(field, target.size()), "must be a string");
        }
        target.push_back(entry.get<std::string>());
    }
}

void JsonFields::read_number(const std::string& field, double& target, double least, double most) {
    if (const Json* value = find(field)) {
        if (!value->is_number() || value->get<double>() < least || value->get<double>() > most) {
            fail(field, "must be a number from " + Json(least).dump() + " to " + Json(most).dump());
        }
        target = value->get<double>();
    }
}

void JsonFields::read_ms(const std::string& field,
                         history::Duration& target,
                         history::Duration least,
                         history::Duration most) {
    double ms = to_ms(target);
    read_number(field, ms, to_ms(least), to_ms(most));
    target = history::Duration(std::llround(ms * 1e6));
}

void JsonFields::finish() const {
    for (const auto& [field, value] : json_.items()) {
        if (!known_.contains(field)) {
            fail(field, "unknown field (misspelt, or a newer squall wrote the file)");
        }
    }
}

}  // namespace squall::harness
