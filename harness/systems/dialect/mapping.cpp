#include "harness/systems/dialect/mapping.hpp"

#include <algorithm>
#include <array>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/support/toml/fields.hpp"
#include "harness/systems/dialect/body.hpp"

namespace squall::harness::dialect {
namespace {

using checker::rules::Features;

constexpr std::size_t list_max = 64;
constexpr auto kind_names = std::to_array<std::string_view>({"vote_request",
                                                             "vote_response",
                                                             "append_request",
                                                             "append_response",
                                                             "heartbeat",
                                                             "heartbeat_response",
                                                             "snapshot",
                                                             "snapshot_response",
                                                             "transfer",
                                                             "read_request",
                                                             "read_response",
                                                             "unknown"});
static_assert(kind_names.size() == static_cast<std::size_t>(Kind::unknown) + 1);

constexpr std::array feature_keys{std::pair("pre_vote", &Features::pre_vote),
                                  std::pair("check_quorum", &Features::check_quorum),
                                  std::pair("stickiness", &Features::stickiness),
                                  std::pair("read_index", &Features::read_index),
                                  std::pair("leases", &Features::leases)};
constexpr std::array number_keys{std::pair("term", &Shape::term),
                                 std::pair("log_index", &Shape::log_index),
                                 std::pair("log_term", &Shape::log_term),
                                 std::pair("commit", &Shape::commit),
                                 std::pair("index", &Shape::index)};
constexpr std::array condition_keys{std::pair("granted", &Shape::granted),
                                    std::pair("pre_vote", &Shape::pre_vote),
                                    std::pair("transfer", &Shape::transfer)};
constexpr std::array path_keys{std::pair("token", &Shape::token),
                               std::pair("entries", &Shape::entries),
                               std::pair("entry_term", &Shape::entry_term),
                               std::pair("entry_data", &Shape::entry_data)};

Condition read_condition(const TomlFields& fields, const std::string& key, std::string text) {
    const bool negated = text.starts_with('!');
    text.erase(0, negated ? 1 : 0);
    const std::size_t sign = text.find('=');
    Condition condition{.path = text.substr(0, sign),
                        .value = sign == std::string::npos ? "" : text.substr(sign + 1),
                        .negated = negated};
    if (condition.path.empty() || condition.path.find_first_of(" !<>") != std::string::npos ||
        text.ends_with('=') || condition.value.find_first_of("= ") == 0) {
        fields.fail(key, R"(is not a condition; write "field", "!field" or "field=value")");
    }
    return condition;
}

Number read_sum(TomlFields& fields, const std::string& key) {
    std::string text;
    fields.read(key, text);
    std::istringstream words(text);
    Number number;
    words >> number.path;
    for (std::string sign; words >> sign;) {
        std::string operand;
        words >> operand;
        const auto constant = integer_of(operand);
        if (constant && number.offset == 0 && (sign == "+" || sign == "-")) {
            number.offset = sign == "+" ? *constant : -*constant;
        } else if (!constant && sign == "+" && !operand.empty() && number.addend.empty()) {
            number.addend = operand;
        } else {
            fields.fail(key, R"(is not a sum; write "field", "field - 1" or "field + other")");
        }
    }
    return number;
}

void require_keys(TomlFields& fields, const Shape& shape) {
    const auto require = [&](const char* key, bool needed) {
        if (needed && !fields.has(key)) {
            fields.fail(key,
                        fmt::format("is missing; name the field that holds it in this {}",
                                    name_of(shape.kind)));
        }
    };
    const Kind kind = shape.kind.value_or(Kind::unknown);
    const bool response = kind == Kind::vote_response || is_follower_response(kind);
    require("term", kind != Kind::unknown && (!response || shape.token.empty()));
    require("granted", kind == Kind::vote_response || kind == Kind::append_response);
    require("log_index", kind == Kind::append_request || fields.has("log_term"));
    require("log_term", fields.has("log_index"));
}

Shape read_shape(TomlFields& fields) {
    Shape shape;
    std::string text;
    fields.read("kind", text);
    if (!read_kind(text, shape)) {
        fields.fail("kind", fmt::format("must be one of {}, other", fmt::join(kind_names, ", ")));
    }
    std::vector<Placed> conditions;
    fields.read_list("when", conditions, list_max);
    for (const Placed& condition : conditions) {
        shape.when.push_back(read_condition(fields, "when", condition.text));
    }
    for (const auto& [key, member] : number_keys) {
        shape.*member = read_sum(fields, key);
    }
    for (const auto& [key, member] : condition_keys) {
        const TomlNode* node = fields.find(key);
        if (node != nullptr && node->kind == TomlNode::Kind::boolean) {
            (shape.*member).negated = node->boolean;
        } else if (node != nullptr) {
            fields.read(key, text);
            shape.*member = read_condition(fields, key, text);
        }
    }
    for (const auto& [key, member] : path_keys) {
        fields.read(key, shape.*member);
    }
    fields.finish();
    if (!fields.has("when")) {
        fields.fail("when", R"(is missing; write for example "type=request_vote")");
    }
    require_keys(fields, shape);
    return shape;
}

/// Names come from JSON text with its escapes, which must read back unchanged.
std::string toml_string(std::string_view text) {
    std::string quoted = "\"";
    for (const char letter : text) {
        quoted += letter == '"' || letter == '\\' ? "\\" : "";
        quoted += letter;
    }
    return quoted + '"';
}

std::string toml_condition(const Condition& condition) {
    if (condition.path.empty()) {
        return condition.negated ? "true" : "false";
    }
    return toml_string(fmt::format("{}{}{}{}",
                                   condition.negated ? "!" : "",
                                   condition.path,
                                   condition.value.empty() ? "" : "=",
                                   condition.value));
}

}  // namespace

std::string to_toml(const Number& number) {
    std::string text = number.addend.empty() ? number.path : number.path + " + " + number.addend;
    if (number.offset != 0) {
        text += fmt::format(" {} {}", number.offset < 0 ? '-' : '+', std::abs(number.offset));
    }
    return toml_string(text);
}

std::string_view name_of(std::optional<Kind> kind) {
    return kind ? kind_names.at(static_cast<std::size_t>(*kind)) : "other";
}

bool read_kind(std::string_view name, Shape& shape) {
    const auto* found = std::ranges::find(kind_names, name);
    shape.kind.reset();
    if (found != kind_names.end()) {
        shape.kind = static_cast<Kind>(found - kind_names.begin());
    }
    return name == name_of(shape.kind);
}

void add_features(const Features& more, Features& features) {
    for (const auto& [key, member] : feature_keys) {
        features.*member = features.*member || more.*member;
    }
}

Mapping read_mapping(const std::string& text, const std::string& file) {
    Mapping mapping;
    const TomlNode document = parse_toml(text, file);
    TomlFields root(document, file, "");
    read_format_version(root, "version", 1);
    root.read("decode", mapping.decode);
    root.read_time("election_min", mapping.election_min, 0.001, 3600);
    root.read_time("election_max", mapping.election_max, 0.001, 3600);
    if (root.has("election_min") != root.has("election_max") ||
        mapping.election_min > mapping.election_max) {
        root.fail("election_max", "give both bounds, with election_min as the lower one");
    }
    std::vector<Placed> features;
    root.read_list("features", features, list_max);
    for (const Placed& feature : features) {
        const auto* found = std::ranges::find_if(
            feature_keys, [&](const auto& known) { return feature.text == known.first; });
        if (found == feature_keys.end()) {
            root.fail(feature, "must be pre_vote, check_quorum, stickiness, read_index or leases");
        }
        mapping.features.*found->second = true;
    }
    std::vector<Placed> variants;
    root.read_list("variants", variants, list_max);
    for (const Placed& variant : variants) {
        if (std::ranges::count(checker::variant_names, variant.text) == 0) {
            root.fail(variant,
                      fmt::format("must be one of {}", fmt::join(checker::variant_names, ", ")));
        }
        mapping.variants.push_back(variant.text);
    }
    for (TomlFields& fields : root.tables("message", list_max)) {
        mapping.shapes.push_back(read_shape(fields));
    }
    root.finish();
    return mapping;
}

std::string to_toml(const Shape& shape) {
    std::vector<std::string> when(shape.when.size());
    std::ranges::transform(shape.when, when.begin(), toml_condition);
    std::string text =
        fmt::format(R"({{kind = "{}", when = {})",
                    name_of(shape.kind),
                    when.size() == 1 ? when.front() : fmt::format("[{}]", fmt::join(when, ", ")));
    for (const auto& [key, member] : number_keys) {
        if (!(shape.*member).path.empty()) {
            text += fmt::format(", {} = {}", key, to_toml(shape.*member));
        }
    }
    const bool decides = shape.kind == Kind::vote_response || shape.kind == Kind::append_response;
    for (const auto& [key, member] : condition_keys) {
        if (shape.*member != Condition{} || (decides && member == &Shape::granted)) {
            text += fmt::format(", {} = {}", key, toml_condition(shape.*member));
        }
    }
    for (const auto& [key, member] : path_keys) {
        if (!(shape.*member).empty()) {
            text += fmt::format(", {} = {}", key, toml_string(shape.*member));
        }
    }
    return text + "}";
}

std::string to_toml(const Features& features) {
    std::vector<std::string> names;
    for (const auto& [key, member] : feature_keys) {
        if (features.*member) {
            names.push_back(toml_string(key));
        }
    }
    return fmt::format("[{}]", fmt::join(names, ", "));
}

}  // namespace squall::harness::dialect
