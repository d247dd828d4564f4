// The forms of a `CheckedFile`: JSON for `--json`, and bytes for the pipe from a child process.
#include <cstring>
#include <type_traits>

#include <nlohmann/json.hpp>

#include "harness/jobs/check/check_file.hpp"
#include "history/assert.hpp"

namespace squall::harness::check {

namespace {

using Json = nlohmann::ordered_json;

/// Calls `field` with the name and the value of each field that follows the verdict in JSON.
void checked_fields(auto& checked, const auto& field) {
    field("format", checked.format);
    field("model", checked.model);
    field("init", checked.initial);
    field("operations", checked.operations);
    field("keys", checked.keys);
    field("engine", checked.engine);
    field("read_ms", checked.read_ms);
    field("check_ms", checked.check_ms);
    field("peak_mb", checked.peak_mb);
    field("reason", checked.reason);
    field("details", checked.details);
    field("warnings", checked.warnings);
    field("check", checked.check);
    field("interpretation", checked.interpretation);
}

void piped_fields(auto& checked, const auto& field) {
    checked_fields(checked, [&](const char* /*name*/, auto& value) { field(value); });
    field(checked.file);
    field(checked.error);
    field(checked.verdict);
    field(checked.consistency);
    field(checked.transactions);
    field(checked.ignored);
    field(checked.ignored_violations);
}

/// Appends a scalar, a string, or a collection of strings.
template <typename Field>
void put_piped(std::string& bytes, const Field& field) {
    if constexpr (std::is_scalar_v<Field>) {
        bytes.resize(bytes.size() + sizeof field);
        std::memcpy(&bytes[bytes.size() - sizeof field], &field, sizeof field);
    } else if constexpr (put_piped(bytes, field.size()); std::is_same_v<Field, std::string>) {
        bytes += field;
    } else {
        for (const std::string& text : field) {
            put_piped(bytes, text);
        }
    }
}

template <typename Field>
Field take_piped(std::string_view& bytes) {
    Field field{};
    if constexpr (std::is_scalar_v<Field>) {
        SQUALL_ASSERT(bytes.size() >= sizeof field);
        std::memcpy(&field, bytes.data(), sizeof field);
        bytes.remove_prefix(sizeof field);
    } else if constexpr (auto size = take_piped<std::size_t>(bytes);
                         std::is_same_v<Field, std::string>) {
        field = bytes.substr(0, size);
        bytes.remove_prefix(field.size());
    } else {
        for (; size > 0; --size) {
            field.insert(field.end(), take_piped<std::string>(bytes));
        }
    }
    return field;
}

}  // namespace

std::string to_json(const CheckedFile& checked) {
    Json json;
    json["squall_check"] = 1;
    json["file"] = checked.file;
    json["verdict"] = checked.error.empty() ? Json(checker::to_string(checked.verdict)) : Json();
    if (!checked.error.empty()) {
        json["error"] = checked.error;
    }
    checked_fields(checked, [&](const char* name, const auto& value) { json[name] = value; });
    if (!checked.ignored.empty()) {
        json["ignored_checks"] = checked.ignored;
        json["ignored_violations"] = checked.ignored_violations;
    }
    if (!checked.transactions.empty()) {
        json.update(Json::parse(checked.transactions));
    }
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string to_bytes(const CheckedFile& checked) {
    std::string bytes;
    piped_fields(checked, [&](const auto& field) { put_piped(bytes, field); });
    return bytes;
}

CheckedFile checked_file_of(std::string_view bytes) {
    CheckedFile checked;
    piped_fields(checked, [&]<typename Field>(Field& field) { field = take_piped<Field>(bytes); });
    SQUALL_ASSERT(bytes.empty());
    return checked;
}

}  // namespace squall::harness::check
