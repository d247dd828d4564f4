#include "harness/systems/services/settings.hpp"

#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "harness/support/toml/fields.hpp"
#include "harness/systems/services/template.hpp"
#include "history/number_text.hpp"
#include "history/random.hpp"

namespace squall::harness::services {

namespace {

constexpr std::size_t settings_max = 50;
constexpr const char* declared = "settings";
/// Tables that with_settings adds. Plans have the text with them.
constexpr const char* chosen_by_the_user = "chosen_settings";

struct SettingTables {
    Names values;
    Names chosen;
    std::map<std::string, std::vector<Placed>> samples;  ///< No list is empty.
    std::vector<nemesis::ChangeableSetting> changeable;
};

void read_scope(TomlFields& fields,
                const std::string& setting,
                const std::string& value,
                SettingTables& settings) {
    std::string scope = "run";
    fields.read("scope", scope);
    if (scope == "run") {
        return;
    }
    if (scope != "start") {
        fields.fail("scope",
                    R"(must be "run", or "start" if a node may restart with another value)");
    }
    std::vector<std::string> values{value};
    if (settings.samples.contains(setting)) {
        for (const Placed& other : settings.samples.at(setting)) {
            if (other.text != value) {
                values.push_back(other.text);
            }
        }
    }
    if (values.size() < 2) {
        fields.fail("scope", "needs another value to change to; list one under `sample`");
    }
    settings.changeable.push_back({setting, std::move(values)});
}

[[nodiscard]] SettingTables settings_in(const TomlNode& document, const std::string& name) {
    TomlFields root(document, name, "");
    SettingTables settings;
    for (const std::string table : {declared, chosen_by_the_user}) {
        for (auto& [setting, fields] : root.named_tables(table, settings_max)) {
            std::string value;
            std::string meaning;
            fields.read("value", value);
            fields.read("meaning", meaning);
            if (table != declared) {
                settings.chosen[setting] = value;
            } else if (fields.has("sample")) {
                fields.read_texts("sample", settings.samples[setting], settings_max);
            }
            if (table == declared) {
                read_scope(fields, setting, value, settings);
            }
            fields.finish();
            settings.values[setting] = value;
        }
    }
    return settings;
}

/// Replaces {NAME*N} and {NAME/N}, by which related timeouts follow one setting.
[[nodiscard]] std::string fill_multiples(const TomlNode& node,
                                         const Names& settings,
                                         const std::string& file) {
    const std::string_view text = node.text;
    std::string filled;
    std::size_t done = 0;
    for (std::size_t begin = text.find('{'); begin != std::string::npos;
         begin = text.find('{', begin + 1)) {
        const std::size_t end = text.find_first_of("{}", begin + 1);
        const std::string_view inner = text.substr(begin + 1, end - begin - 1);
        const std::size_t sign = inner.find_first_of("*/");
        if (end == std::string::npos || text[end] != '}' || sign == std::string::npos) {
            continue;
        }
        const auto setting = settings.find(inner.substr(0, sign));
        const auto operand = history::parse_number<std::uint32_t>(inner.substr(sign + 1));
        // A shell's ${NAME/0} stays as it is.
        if (setting == settings.end() || !operand || text.substr(0, begin).ends_with('$')) {
            continue;
        }
        const auto value = history::parse_number<std::uint32_t>(setting->second);
        if (!value || *operand == 0) {
            throw UsageError(fmt::format(
                "{}:{}:{}: {{{}}}: {}",
                file,
                node.position.line,
                node.position.column,
                inner,
                value ? "use a number above 0"
                      : fmt::format("set {} to a whole number below 2^32", setting->first)));
        }
        filled += text.substr(done, begin - done);
        filled += std::to_string(inner[sign] == '*' ? std::uint64_t{*value} * *operand
                                                    : *value / *operand);
        done = end + 1;
    }
    return filled.append(text.substr(done));
}

void fill_texts(TomlNode& node, const Names& settings, const std::string& file) {
    if (node.kind == TomlNode::Kind::text) {
        node.text = fill(fill_multiples(node, settings, file), settings, /*keep_escapes=*/true);
    }
    for (TomlMember& member : node.members) {
        fill_texts(member.value, settings, file);
    }
    for (TomlNode& element : node.elements) {
        fill_texts(element, settings, file);
    }
}

}  // namespace

void fill_settings(TomlNode& document, const std::string& name, const Names& others) {
    for (const Names& values : {settings_in(document, name).values, others}) {
        if (!values.empty()) {
            fill_texts(document, values, name);
        }
    }
}

Names setting_values(const std::string& text, const std::string& name) {
    return settings_in(parse_toml(text, name), name).values;
}

std::vector<std::string> chosen_settings(const std::string& text, const std::string& name) {
    std::vector<std::string> chosen;
    const SettingTables settings = settings_in(parse_toml(text, name), name);
    chosen.reserve(settings.chosen.size());
    for (const auto& [setting, value] : settings.chosen) {
        chosen.push_back(fmt::format("{}={}", setting, value));
    }
    return chosen;
}

std::vector<std::string> draw_settings(const std::string& text,
                                       const std::string& name,
                                       std::uint64_t seed) {
    const SettingTables settings = settings_in(parse_toml(text, name), name);
    std::vector<std::string> drawn;
    for (const auto& [setting, values] : settings.samples) {
        if (!settings.chosen.contains(setting)) {
            // Each has its own stream, so that fixing one setting does not change the others.
            const history::Stream stream(seed, "settings/" + setting);
            drawn.push_back(setting + "=" + values.at(stream.below(values.size(), 0, 0)).text);
        }
    }
    return drawn;
}

std::vector<nemesis::ChangeableSetting> changeable_settings(const std::string& text,
                                                            const std::string& name) {
    SettingTables settings = settings_in(parse_toml(text, name), name);
    std::erase_if(settings.changeable,
                  [&settings](const auto& each) { return settings.chosen.contains(each.name); });
    return std::move(settings.changeable);
}

std::vector<std::string> sampled_settings(const std::string& text, const std::string& name) {
    const SettingTables settings = settings_in(parse_toml(text, name), name);
    std::vector<std::string> sampled;
    for (const auto& [setting, value] : settings.chosen) {
        if (settings.samples.contains(setting)) {
            sampled.push_back(fmt::format("{}={}", setting, value));
        }
    }
    return sampled;
}

std::string with_settings(const std::string& text,
                          const std::string& name,
                          std::span<const std::string> chosen) {
    if (chosen.empty()) {
        return text;
    }
    const Names settings = settings_in(parse_toml(text, name), name).values;
    std::string added = text + "\n";
    for (const std::string& choice : chosen) {
        const std::size_t equals = choice.find('=');
        const std::string setting = choice.substr(0, equals);
        if (equals == std::string::npos || !settings.contains(setting)) {
            std::string known;
            for (const auto& [other, value] : settings) {
                known += fmt::format("{}{}={}", known.empty() ? "" : ", ", other, value);
            }
            throw UsageError(fmt::format("--set {}: {}",
                                         choice,
                                         settings.empty()
                                             ? name + " has no [settings]"
                                             : "write NAME=VALUE; there are " + known));
        }
        // A later choice replaces an earlier one, which TOML would refuse as a duplicate.
        const std::string table = fmt::format("[{}.{}]\nvalue = ", chosen_by_the_user, setting);
        if (const std::size_t earlier = added.find(table); earlier != std::string::npos) {
            added.erase(earlier, added.find('\n', earlier + table.size()) + 1 - earlier);
        }
        added += table + nlohmann::json(choice.substr(equals + 1)).dump() + "\n";
    }
    return added;
}

}  // namespace squall::harness::services
