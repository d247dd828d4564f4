#include "history/formats/go_structs.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "history/formats/import.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

enum class GoStructs::Role : std::uint8_t {
    op,
    key,
    value,
    from,
    to,
    end,
    expected_version,
    result,  // The roles from here on belong to the output.
    ok,
    applied,
    exists,
    error,
    unknown,
    revision,
    version
};

namespace {

using FieldRole = GoStructs::Role;

struct RoleNames {
    std::string_view role;
    std::array<std::string_view, 4> usual;
};

constexpr auto role_names = std::to_array<RoleNames>({{"input.op", {"op", "f", "function", "type"}},
                                                      {"input.key", {"key"}},
                                                      {"input.value", {"value", "to", "new"}},
                                                      {"input.from", {"from", "old"}},
                                                      {"input.to", {"to", "new", "value"}},
                                                      {"input.end", {"end"}},
                                                      {"input.version", {"version"}},
                                                      {"output.value", {"value"}},
                                                      {"output.ok", {"ok"}},
                                                      {"output.applied", {"ok"}},
                                                      {"output.exists", {"exists", "found"}},
                                                      {"output.error", {"err", "error"}},
                                                      {"output.unknown", {"unknown"}},
                                                      {"output.revision", {"revision"}},
                                                      {"output.version", {"version"}}});

constexpr std::size_t index_of(FieldRole role) {
    return static_cast<std::size_t>(role);
}

static_assert(role_names.size() == index_of(FieldRole::version) + 1);

constexpr std::size_t side_of(std::size_t role) {
    return role >= index_of(FieldRole::result) ? 1 : 0;
}

std::string lower_text(std::string text) {
    for (char& letter : text) {
        letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    }
    return text;
}

/// Go has no null string, so a missing key reads as the empty one.
Value plain_value(const Edn* value, const char* field) {
    return value == nullptr || (value->kind == Edn::Kind::string && value->text.empty())
               ? Value()
               : value_of(*value, field);
}

/// Writing the empty string counts as a delete, so such entries count as absent.
Value without_empty_entries(const Value& result) {
    if (result.as_list() == nullptr) {
        return result;
    }
    Value::List entries = *result.as_list();
    std::erase_if(entries, [](const Value& entry) {
        const Value::List* pair = entry.as_list();
        return pair != nullptr && pair->size() == 2 && pair->back() == Value(std::string());
    });
    return entries;
}

/// Zero values mean success. Go encodes most values of type `error` as an empty object.
bool reports_error(const Edn& error) {
    return error.kind == Edn::Kind::map ||
           (!is_zero_value(error) && lower_text(error.text) != "ok");
}

}  // namespace

std::vector<std::string> field_roles() {
    std::vector<std::string> roles;
    roles.reserve(role_names.size());
    for (const RoleNames& names : role_names) {
        roles.emplace_back(names.role);
    }
    return roles;
}

std::string function_named(std::string name) {
    name = lower_text(std::move(name));
    if (name == "get" || name == "read") {
        return "read";
    }
    if (name == "put" || name == "write" || name == "set") {
        return "write";
    }
    return name == "append" || name == "cas" || name == "delete" || name == "range" ? name : "";
}

GoStructs::GoStructs(const FieldMapping& mapping) : mapping_(mapping) {
    for (std::size_t role = 0; role < role_names.size(); ++role) {
        const auto given = mapping.fields.find(std::string(role_names[role].role));
        std::vector<std::string_view>& names = names_.emplace_back();
        mapped_.push_back(given != mapping.fields.end());
        if (mapped_.back()) {
            names.push_back(given->second);
            absent_.insert(given->first);
        }
        for (const std::string_view usual : role_names[role].usual) {
            // A mapped field keeps no usual role, except that one flag or value can serve a cas
            // too.
            const auto claims = [&](const auto& field) {
                return field.first.front() == role_names[role].role.front() &&
                       same_name(field.second, usual) &&
                       !(field.first == "output.ok" && role == index_of(Role::applied)) &&
                       !(field.first == "input.value" && role == index_of(Role::to));
            };
            if (!mapped_.back() && !usual.empty() && std::ranges::none_of(mapping.fields, claims)) {
                names.push_back(usual);
            }
        }
        known_.at(side_of(role)).insert(known_.at(side_of(role)).end(), names.begin(), names.end());
    }
}

/// One struct often serves all operations, so a field with a value wins over an unset synonym.
/// A cas may write the zero value, however.
const Edn* GoStructs::name_of(const Edn* object, Role role) const {
    const Edn* first = nullptr;
    for (const std::string_view name : names_[index_of(role)]) {
        const Edn* found = json_name(object, name);
        if (found != nullptr &&
            (role == Role::op || role == Role::to || !is_zero_value(*std::next(found)))) {
            return found;
        }
        first = first == nullptr ? found : first;
    }
    return first;
}

const Edn* GoStructs::take(const Edn* object, Role role) {
    const Edn* name = name_of(object, role);
    if (name == nullptr) {
        return nullptr;
    }
    if (role != Role::op) {
        (side_of(index_of(role)) == 0 ? usage_->inputs : usage_->outputs).insert(name->text);
    }
    const Edn* value = std::next(name);
    accept_whole(value);
    return value->kind == Edn::Kind::nil ? nullptr : value;
}

const Edn* GoStructs::take(const Edn* object, Role role, Edn::Kind kind) {
    return take(object, role) == nullptr
               ? nullptr
               : json_scalar(object, lower_text(name_of(object, role)->text).c_str(), kind);
}

void GoStructs::read_function(const Edn& input, TimedOperation& timed) {
    // These are the numbers of Porcupine's own example, and of MIT's labs.
    constexpr std::array<std::string_view, 3> numbered{"read", "write", "append"};
    const Edn* op = take(&input, Role::op);
    if (const auto mapped = mapping_.fields.find("input.op");
        op == nullptr && mapped != mapping_.fields.end() && !mapping_.functions.contains("")) {
        throw BadInput{input.line,
                       "Input",
                       fmt::format("lacks the field \"{}\", which the mapping names as input.op",
                                   printable(mapped->second))};
    }
    const std::string written = op == nullptr ? "" : key_of(value_of(*op, "Op"));
    if (const auto given = mapping_.functions.find(written); given != mapping_.functions.end()) {
        timed.function = given->second;
    } else if (op != nullptr && op->kind == Edn::Kind::integer && mapping_.functions.empty()) {
        const auto number = static_cast<std::size_t>(op->integer);
        timed.function = number < numbered.size() ? numbered.at(number) : "";
    } else {
        timed.function = function_named(written);
    }
    if (timed.function.empty()) {
        throw BadInput{input.line,
                       "Input",
                       "needs an Op of get, put, append, cas, delete or range, or 0 to 2 for the "
                       "first three; Go encodes only exported fields. Describe other names with "
                       "--mapping, or other operations with --model-program"};
    }
    usage_ = &usages_[written];
    usage_->function = timed.function;
}

void GoStructs::read_argument(const Edn& input, TimedOperation& timed) {
    if (const Edn* key = take(&input, Role::key)) {
        timed.key = key_of(value_of(*key, "Key"));
    }
    if (timed.function == "range") {
        timed.argument = plain_value(take(&input, Role::end), "End");
    }
    if (timed.function != "write" && timed.function != "append" && timed.function != "cas") {
        return;
    }
    const Role role = timed.function == "cas" ? Role::to : Role::value;
    if (name_of(&input, role) == nullptr && !mapped_[index_of(role)]) {
        throw BadInput{input.line,
                       "Input",
                       "needs a Value, or for a cas From and To; name other fields with --mapping"};
    }
    timed.argument = plain_value(take(&input, role), "Input");
    if (timed.function == "cas") {
        timed.argument =
            Value::List{plain_value(take(&input, Role::from), "Input"), timed.argument};
    } else if (timed.argument.is_null() && timed.function == "append") {
        timed.argument = std::string();
    } else if (timed.argument.is_null() && !has_versions_) {
        timed.function = "delete";
    }
}

/// Any error that does not describe the key leaves the outcome unknown.
bool GoStructs::succeeded(const Edn* output, const TimedOperation& timed) {
    const bool reads = timed.function == "read" || timed.function == "range";
    const Edn* error = take(output, Role::error);
    const Edn* unknown = take(output, Role::unknown, Edn::Kind::boolean);
    const std::string said = error == nullptr ? "" : lower_text(error->text);
    const bool describes_key =
        (said == "errnokey" && (timed.function == "read" || has_versions_)) ||
        (said == "errversion" && has_versions_ && !reads);
    const bool bare = output != nullptr && output->kind == Edn::Kind::boolean && !reads;
    const Edn* ok = bare ? output : take(output, Role::ok, Edn::Kind::boolean);
    if ((unknown != nullptr && unknown->boolean) ||
        (error != nullptr && reports_error(*error) && !describes_key)) {
        return false;
    }
    const bool decides_cas = bare || name_of(output, Role::ok) == name_of(output, Role::applied);
    if (ok == nullptr || describes_key || (timed.function == "cas" && decides_cas)) {
        return true;
    }
    usage_->ok_was_true |= ok->boolean;
    if (ok->boolean || bare || mapped_[index_of(Role::ok)]) {
        return ok->boolean;
    }
    // Beside Unknown, Ok usually belongs to a cas, and is merely unset for other operations.
    const bool success = reads || unknown != nullptr;
    std::size_t& line = success ? usage_->false_as_success : usage_->false_as_failure;
    line = line == 0 ? timed.line : line;
    return success;
}

/// A result under another name would be taken for an absent key, so it is refused.
Value GoStructs::result_value(const Edn* output) {
    if (output == nullptr || output->kind != Edn::Kind::map) {
        accept_whole(output);
        return plain_value(output, "Output");
    }
    const bool named = name_of(output, Role::result) != nullptr || mapped_[index_of(Role::result)];
    for (std::size_t i = 0; !named && i < output->items.size(); i += 2) {
        const std::string& written = output->items[i].text;
        const auto is_it = [&](std::string_view name) { return same_name(written, name); };
        const auto ignores = [&](auto& name) { return same_name("output." + written, name); };
        if (std::ranges::none_of(known_[1], is_it) &&
            std::ranges::none_of(mapping_.ignored, ignores)) {
            throw BadInput{output->line,
                           "Output",
                           fmt::format("has \"{}\" but no Value; rename the field of the result",
                                       printable(written))};
        }
    }
    const Edn* exists = take(output, Role::exists, Edn::Kind::boolean);
    return exists != nullptr && !exists->boolean
               ? Value()
               : plain_value(take(output, Role::result), "Output");
}

bool GoStructs::finds_no_key(const Edn* output) {
    const Edn* error = take(output, Role::error);
    return error != nullptr && lower_text(error->text) == "errnokey";
}

void GoStructs::read_result(const Edn* output, TimedOperation& timed) {
    if (timed.function == "read") {
        timed.result = finds_no_key(output) ? Value() : result_value(output);
    } else if (timed.function == "range") {
        timed.result = without_empty_entries(result_value(output));
    } else if (timed.function == "cas") {
        const bool bare = output != nullptr && output->kind == Edn::Kind::boolean;
        const Edn* applied = bare ? output : take(output, Role::applied, Edn::Kind::boolean);
        if (applied == nullptr) {
            throw BadInput{timed.line, "Output", "must say by Ok whether the cas applied"};
        }
        timed.applied = applied->boolean;
    }
    if (const Edn* revision = take(output, Role::revision, Edn::Kind::integer)) {
        timed.revision = static_cast<std::uint64_t>(std::max<std::int64_t>(0, revision->integer));
    }
}

/// Rewrites a get or put for the model `versioned-register`.
void GoStructs::read_versions(const Edn& input, const Edn* output, TimedOperation& timed) {
    if (timed.function == "read") {
        const Edn* version = take(output, Role::version, Edn::Kind::integer);
        timed.result = Value::List{version == nullptr ? Value() : version->integer, timed.result};
    } else if (timed.function == "write") {
        const Edn* version = take(&input, Role::expected_version, Edn::Kind::integer);
        const Edn* error = take(output, Role::error);
        if (timed.outcome == Outcome::ok && finds_no_key(output) && version != nullptr &&
            version->integer != 0) {
            // This refusal says more than another one: it has read the initial state.
            timed.function = "read";
            timed.argument = {};
            return;
        }
        timed.function = "put";
        timed.argument = Value::List{version == nullptr ? 0 : version->integer, timed.argument};
        if (timed.outcome == Outcome::ok) {
            const Edn* applied = take(output, Role::applied, Edn::Kind::boolean);
            timed.applied = (error == nullptr || !reports_error(*error)) &&
                            (applied == nullptr || applied->boolean);
        }
    } else {
        throw BadInput{input.line, "Input", "with a Version, only get and put are understood"};
    }
}

void GoStructs::accept_rest(const Edn& input,
                            const Edn* output,
                            const TimedOperation& timed) const {
    accept_zero_members(&input, known_[0]);
    accept_zero_members(output, known_[1]);
    for (std::size_t role = index_of(Role::result); role < role_names.size(); ++role) {
        const Edn* name = name_of(output, static_cast<Role>(role));
        // Without a success, the rest of a response means nothing.
        const bool is_data = role == index_of(Role::result) || role == index_of(Role::version);
        if (name != nullptr && (timed.outcome != Outcome::ok || (mapped_[role] && !is_data))) {
            accept_whole(std::next(name));
        }
    }
    if (output == nullptr || output->use == Edn::Use::whole) {
        return;
    }
    const bool bare = output->kind != Edn::Kind::map;
    const Edn* name = name_of(output, Role::result);
    const Edn* returned = bare ? output : name == nullptr ? nullptr : std::next(name);
    if (returned == nullptr || returned->use == Edn::Use::whole) {
        return;
    }
    const bool harmless = is_zero_value(*returned) || timed.outcome != Outcome::ok ||
                          (bare && returned->boolean) || lower_text(returned->text) == "ok" ||
                          (returned->kind != Edn::Kind::other_number && returned->items.empty() &&
                           value_of(*returned, "Output") == timed.argument);
    returned->use = harmless ? Edn::Use::whole : Edn::Use::none;
}

void GoStructs::read(const Edn& form, TimedOperation& timed) {
    const Edn& input = *json_member(&form, "input");
    const Edn* output = json_member(&form, "output");
    std::erase_if(absent_, [&](const std::string& role) {
        return json_name(role.starts_with("input") ? &input : output, mapping_.fields.at(role));
    });
    // A field called Version could mean anything, so only the structs of MIT's labs need no
    // mapping.
    has_versions_ =
        mapped_[index_of(Role::expected_version)] ||
        (name_of(&input, Role::expected_version) != nullptr &&
         ((name_of(output, Role::version) != nullptr && name_of(output, Role::error) != nullptr) ||
          (output == nullptr && timed.outcome != Outcome::ok)) &&
         std::ranges::none_of(mapping_.ignored, [](const std::string& name) {
             return same_name(name, "input.version");
         }));
    read_function(input, timed);
    read_argument(input, timed);
    if (!succeeded(output, timed)) {
        timed.outcome = Outcome::info;
    }
    if (timed.outcome == Outcome::ok) {
        read_result(output, timed);
    }
    if (has_versions_) {
        read_versions(input, output, timed);
        versioned_ = true;
    }
    accept_rest(input, output, timed);
}

void GoStructs::finish(Imported& imported) const {
    if (!absent_.empty()) {
        const std::string& role = *absent_.begin();
        throw BadInput{0,
                       role,
                       fmt::format("no operation has the field \"{}\"; correct the mapping",
                                   printable(mapping_.fields.at(role)))};
    }
    std::vector<std::string> parts;
    for (const auto& [written, usage] : usages_) {
        parts.push_back(fmt::format("{} is {}({}) -> ({})",
                                    printable(written),
                                    usage.function,
                                    printable(fmt::format("{}", fmt::join(usage.inputs, ", "))),
                                    printable(fmt::format("{}", fmt::join(usage.outputs, ", ")))));
        // Taking a success for a failure can only hide a violation, and the reverse only invent
        // one.
        const bool invents = usage.false_as_success != 0 && usage.ok_was_true;
        const bool hides = usage.false_as_failure != 0 && !usage.ok_was_true;
        if (invents || hides) {
            imported.doubts.push_back(
                {.if_valid = hides,
                 .if_invalid = invents,
                 .problem =
                     fmt::format("{}:{}: it is not clear whether a {} with a false Ok failed",
                                 imported.name,
                                 invents ? usage.false_as_success : usage.false_as_failure,
                                 usage.function),
                 .remedy = "map that field as ok, applied or exists in a --mapping file; see "
                           "docs/reference/formats.md#mappings"});
        }
    }
    if (!parts.empty()) {
        imported.interpretation = fmt::format("{}", fmt::join(parts, "; "));
    }
}

}  // namespace squall::history::formats
