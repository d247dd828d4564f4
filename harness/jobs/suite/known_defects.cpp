#include "harness/jobs/suite/known_defects.hpp"

#include <algorithm>
#include <sstream>

#include <nlohmann/json.hpp>

#include "checker/catalogue.hpp"
#include "harness/jobs/suite/summary.hpp"
#include "harness/support/toml/fields.hpp"

namespace squall::harness::suite {

namespace {

constexpr std::size_t defect_entries_max = 200;

std::vector<std::string> read_manifest_texts(TomlFields& fields, const std::string& key) {
    std::vector<Placed> placed;
    fields.read_texts(key, placed, defect_entries_max);
    std::vector<std::string> texts(placed.size());
    std::ranges::transform(placed, texts.begin(), &Placed::text);
    return texts;
}

std::optional<LibraryVersion> read_defect_version(TomlFields& fields, const std::string& key) {
    std::string text;
    fields.read(key, text);
    const auto version = library_version(text);
    if (!text.empty() && !version) {
        fields.fail(key, "must be a version, such as \"3.6.0\"");
    }
    return version;
}

std::map<std::string, std::string> read_defect_settings(TomlFields& defect) {
    std::map<std::string, std::string> settings;
    const TomlNode* table = defect.find("settings");
    if (table == nullptr) {
        return settings;
    }
    TomlFields fields = defect.table("settings");
    for (const auto& [name, position, value] : table->members) {
        if (value.kind == TomlNode::Kind::boolean) {
            settings[name] = value.boolean ? "true" : "false";
        } else if (value.kind == TomlNode::Kind::integer) {
            settings[name] = std::to_string(value.integer);
        } else {
            std::string text;
            fields.read(name, text);
            settings[name] = nlohmann::json(text).dump();
        }
    }
    return settings;
}

/// Returns whether any node has this value at any of its starts.
bool uses_setting(const Plan& plan, const std::string& name, const std::string& value) {
    if (const auto varied = plan.host_node_settings.find(name);
        varied != plan.host_node_settings.end()) {
        return std::ranges::any_of(varied->second, [&value](const auto& by_start) {
            return std::ranges::count(by_start, value) > 0;
        });
    }
    const auto found = plan.host_settings.find(name);
    return found != plan.host_settings.end() && found->second == value;
}

/// An empty list is no condition.
bool has_one_of(const Plan& plan, const std::vector<std::string>& classes) {
    return classes.empty() ||
           std::ranges::find_first_of(classes, plan.faults, {}, {}, &nemesis::PlannedFault::name) !=
               classes.end();
}

std::vector<Quarantine> entries_for(const std::vector<KnownDefect>& defects,
                                    const Plan& plan,
                                    bool of_liveness) {
    std::vector<Quarantine> entries;
    for (const KnownDefect& defect : defects) {
        if (defect.only_liveness && !of_liveness) {
            continue;
        }
        const bool triggered =
            has_one_of(plan, defect.faults) && has_one_of(plan, defect.and_faults);
        if (triggered && std::ranges::all_of(defect.settings, [&plan](const auto& setting) {
                return uses_setting(plan, setting.first, setting.second);
            })) {
            for (const std::string& signature : defect.signatures) {
                entries.push_back({.signature = signature, .reason = defect.reason, .until = {}});
            }
        }
    }
    return entries;
}

}  // namespace

std::optional<LibraryVersion> library_version(const std::string& text) {
    const std::string word = text.substr(text.rfind(' ') + 1);
    std::istringstream digits(word.substr(word.starts_with('v') ? 1 : 0));
    LibraryVersion version{};
    if (!(digits >> version[0]) || digits.get() != '.' || !(digits >> version[1])) {
        return std::nullopt;
    }
    if (digits.get() == '.') {
        digits >> version[2];
    }
    return version;
}

std::vector<KnownDefect> read_known_defects(const std::string& text,
                                            const std::string& file,
                                            std::optional<LibraryVersion> version) {
    const TomlNode tree = parse_toml(text, file);
    TomlFields root(tree, file, "");
    std::vector<KnownDefect> defects;
    for (TomlFields& fields : root.tables("defect", defect_entries_max)) {
        KnownDefect defect;
        fields.read("reason", defect.reason);
        defect.signatures = read_manifest_texts(fields, "signature");
        if (defect.reason.empty() || defect.signatures.empty()) {
            fields.fail(defect.signatures.empty() ? "signature" : "reason", "is missing");
        }
        defect.faults = read_manifest_texts(fields, "faults");
        defect.and_faults = read_manifest_texts(fields, "and_faults");
        defect.since = read_defect_version(fields, "since");
        defect.fixed = read_defect_version(fields, "fixed");
        defect.settings = read_defect_settings(fields);
        fields.finish();
        const bool present = !defect.since || !version || *defect.since <= *version;
        if (present && (!defect.fixed || (version && *version < *defect.fixed))) {
            defects.push_back(std::move(defect));
        }
    }
    // The script hosts/provide and the functions below read these.
    for (const char* key : {"version", "fallback", "name", "compare_set"}) {
        static_cast<void>(root.find(key));
    }
    root.finish();
    return defects;
}

std::string read_library_name(const std::string& text, const std::string& file) {
    const TomlNode tree = parse_toml(text, file);
    std::string name;
    TomlFields(tree, file, "").read("name", name);
    return name;
}

std::vector<std::string> read_compare_settings(const std::string& text, const std::string& file) {
    const TomlNode tree = parse_toml(text, file);
    TomlFields root(tree, file, "");
    return read_manifest_texts(root, "compare_set");
}

std::string known_defect(const std::vector<KnownDefect>& defects,
                         const Plan& plan,
                         const triage::Symptom& symptom) {
    return quarantine_of(
        entries_for(defects, plan, checker::is_of_service(symptom.check)), "", symptom, "");
}

}  // namespace squall::harness::suite
