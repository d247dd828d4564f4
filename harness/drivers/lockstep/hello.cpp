#include "harness/drivers/lockstep/hello.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checker/variants.hpp"
#include "harness/drivers/lockstep/effects.hpp"
#include "harness/run/plan/host_settings.hpp"
#include "harness/support/suggestion.hpp"
#include "history/text_input.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::lockstep {

namespace {

constexpr std::array<std::string_view, 13> declarable_faults{"partition",
                                                             "packet",
                                                             "ramp",
                                                             "pause",
                                                             "clock",
                                                             "kill",
                                                             "power",
                                                             "disk",
                                                             "member",
                                                             "transfer",
                                                             "duplicate",
                                                             "bit-flip",
                                                             "heal-quorum"};
constexpr std::array<std::string_view, 6> declarable_features{
    "pre_vote", "check_quorum", "stickiness", "read_index", "leases", "responses"};
constexpr std::size_t hello_bytes_max = std::size_t{64} << 10U;
constexpr std::size_t hello_depth_max = 8;

[[noreturn]] void reject(std::string_view field, std::string_view problem) {
    throw HostFailure{.problem = fmt::format("sent a bad hello_ok: {}: {}", field, problem)};
}

void require_known(std::string_view field,
                   const std::string& name,
                   std::span<const std::string_view> known) {
    if (std::ranges::find(known, name) == known.end()) {
        reject(field,
               fmt::format(R"(there is no "{}"{})",
                           history::printable(name),
                           suggestion(name, {known.begin(), known.end()})));
    }
}

/// Leaves `names` unchanged if the field is absent. If nothing is `known`, the host chooses the
/// names.
void read_names(const nlohmann::json& body,
                const char* field,
                std::span<const std::string_view> known,
                std::vector<std::string>& names) {
    const auto found = body.find(field);
    if (found == body.end()) {
        return;
    }
    if (!found->is_array() ||
        !std::ranges::all_of(*found, [](const auto& each) { return each.is_string(); })) {
        reject(field, "must be a list of strings");
    }
    names.clear();
    for (const nlohmann::json& entry : *found) {
        const auto& name = entry.get_ref<const std::string&>();
        if (!known.empty()) {
            require_known(field, name, known);
        } else if (!is_plain_name(name)) {
            reject(field, fmt::format("each name {}", plain_name_rule));
        }
        if (std::ranges::find(names, name) == names.end()) {
            names.push_back(name);
        }
    }
}

void read_settings(const nlohmann::json& settings, HostOffer& offer) {
    if (!settings.is_object()) {
        reject("settings", "must be an object");
    }
    for (const auto& [name, values] : settings.items()) {
        if (!values.is_array() || values.empty()) {
            reject("settings." + history::printable(name),
                   "must be a list of values, with the default first");
        }
        for (const nlohmann::json& value : values) {
            offer.settings[name].push_back(value.dump());
        }
    }
}

/// Returns the members of an object whose names are declared settings, as JSON text.
HostSettings read_by_setting(const std::string& field,
                             const nlohmann::json& object,
                             const HostOffer& offer) {
    if (!object.is_object()) {
        reject(field, "must be an object with names of settings");
    }
    HostSettings values;
    for (const auto& [name, value] : object.items()) {
        if (!offer.settings.contains(name)) {
            reject(field, fmt::format(R"(declare "{}" under settings)", history::printable(name)));
        }
        values[name] = value.dump();
    }
    return values;
}

bool read_switch(const nlohmann::json& body, const char* field) {
    const nlohmann::json value = body.value(field, nlohmann::json(false));
    if (!value.is_boolean()) {
        reject(field, "must be true or false");
    }
    return value == true;
}

/// These faults have fields of their own, because an older Squall refuses unknown names in
/// `faults`.
void read_further_faults(const nlohmann::json& body, HostOffer& offer) {
    const auto add_variants =
        [&](const char* field, const char* name, std::span<const std::string_view> known) {
            std::vector<std::string> variants;
            read_names(body, field, known, variants);
            if (!variants.empty()) {
                offer.faults.emplace_back(name);
            }
            for (const std::string& variant : variants) {
                offer.faults.push_back(fmt::format("{}:{}", name, variant));
            }
        };
    add_variants("stalls", "stall", nemesis::node_part_names);
    add_variants("actions", "action", {});
    if (read_switch(body, "procedures")) {
        if (std::ranges::count(offer.faults, "member") == 0) {
            reject("procedures", R"(needs "member" among the faults)");
        }
        offer.faults.emplace_back("operator");
    }
    if (read_switch(body, "reuses_ids")) {
        if (std::ranges::count(offer.faults, "operator") == 0) {
            reject("reuses_ids", "needs procedures");
        }
        offer.faults.emplace_back(reused_ids);
    }
    if (read_switch(body, "restores")) {
        offer.faults.emplace_back("restore");
    }
    if (read_switch(body, "wipes")) {
        if (!read_switch(body, "restores") || !offer.traces.contains("apply")) {
            reject("wipes", R"(needs restores, and "apply" among the traces)");
        }
        offer.faults.emplace_back(nemesis::wipe_variant);
    }
    if (read_switch(body, "independent_syncs")) {
        offer.faults.emplace_back(independent_syncs);
    }
}

void read_scopes(const nlohmann::json& scopes, HostOffer& offer) {
    for (const auto& [name, scope] : read_by_setting("setting_scopes", scopes, offer)) {
        if (scope != R"("node")" && scope != R"("start")") {
            reject("setting_scopes." + history::printable(name), R"(must be "node" or "start")");
        }
        offer.scopes[name] = scope == R"("node")" ? SettingScope::node : SettingScope::start;
    }
}

/// The settings and faults must have been read.
void read_exclusions(const nlohmann::json& list, HostOffer& offer) {
    if (!list.is_array() ||
        !std::ranges::all_of(list, [](const auto& each) { return each.contains("settings"); })) {
        reject("setting_excludes", "must be a list of objects with settings and faults");
    }
    std::vector<std::string_view> known(declarable_faults.begin(), declarable_faults.end());
    known.emplace_back("message");
    std::ranges::copy_if(offer.faults, std::back_inserter(known), [](const std::string& name) {
        return std::ranges::count(declarable_faults, name) == 0;
    });
    for (const nlohmann::json& entry : list) {
        SettingExclusion& added = offer.exclusions.emplace_back();
        added.settings = read_by_setting("setting_excludes.settings", entry["settings"], offer);
        constexpr const char* field = "setting_excludes.faults";
        read_names(
            {{field, entry.value("faults", nlohmann::json::array())}}, field, known, added.faults);
    }
}

/// The settings must have been read.
Declarations read_declarations(const nlohmann::json& body,
                               const char* field,
                               std::span<const std::string_view> known,
                               const HostOffer& offer) {
    Declarations declared;
    const auto found = body.find(field);
    if (found == body.end() || !found->is_object()) {
        std::vector<std::string> names;
        read_names(body, field, known, names);
        for (const std::string& name : names) {
            declared.try_emplace(name);
        }
        return declared;
    }
    for (const auto& [name, condition] : found->items()) {
        require_known(field, name, known);
        const std::string place = fmt::format("{}.{}", field, name);
        if (condition.is_object()) {
            declared[name] = read_by_setting(place, condition, offer);
        } else if (!condition.is_boolean()) {
            reject(place, "must be true, false or an object with values of settings");
        } else if (condition == true) {
            declared.try_emplace(name);
        }
    }
    return declared;
}

DeclaredLimits read_limits(const nlohmann::json& object) {
    constexpr auto known = std::to_array<std::string_view>(
        {"log_in_memory", "minority_restarts", "recovers_within_ms", "nodes_min"});
    if (!object.is_object()) {
        reject("limits", "must be an object");
    }
    for (const auto& entry : object.items()) {
        require_known("limits", entry.key(), known);
    }
    DeclaredLimits limits{.log_in_memory = read_switch(object, "log_in_memory"),
                          .minority_restarts = read_switch(object, "minority_restarts")};
    if (const auto time = object.find("recovers_within_ms"); time != object.end()) {
        if (!time->is_number() || *time < 1000 || *time > 3'600'000) {
            reject("limits.recovers_within_ms", "must be a number from 1000 to 3600000");
        }
        limits.recovers_within = history::from_seconds(time->get<double>() / 1000);
    }
    if (const auto nodes = object.find("nodes_min"); nodes != object.end()) {
        if (!nodes->is_number_unsigned() || *nodes < 1 || *nodes > 5) {
            reject("limits.nodes_min", "must be an integer from 1 to 5");
        }
        limits.nodes_min = nodes->get<std::uint32_t>();
    }
    return limits;
}

DeclaredLease read_lease(const nlohmann::json& object) {
    if (!object.is_object()) {
        reject("lease", "must be an object");
    }
    for (const auto& entry : object.items()) {
        require_known(
            "lease", entry.key(), std::to_array<std::string_view>({"length", "drift_percent"}));
    }
    const nlohmann::json drift = object.value("drift_percent", nlohmann::json(0U));
    if (!drift.is_number_unsigned() || drift > 50) {
        reject("lease.drift_percent", "must be an integer from 0 to 50");
    }
    DeclaredLease lease{.drift_percent = drift.get<std::uint32_t>()};
    const nlohmann::json length = object.value("length", nlohmann::json());
    if (length == "election_min_ms" || length == "election_max_ms") {
        lease.timeout = length.get<std::string>();
    } else if (length.is_number() && length >= 1 && length <= 60'000) {
        lease.length = history::from_seconds(length.get<double>() / 1000);
    } else {
        reject("lease.length",
               R"(must be 1 to 60000 milliseconds, "election_min_ms" or "election_max_ms")");
    }
    return lease;
}

nlohmann::json hello_body(std::string_view line) {
    const bool bounded =
        line.size() <= hello_bytes_max && !history::nests_deeper(line, hello_depth_max);
    nlohmann::json message = bounded ? nlohmann::json::parse(line, nullptr, false) : nullptr;
    if (!message.is_object() || !message["body"].is_object() ||
        message["body"]["type"] != "hello_ok") {
        throw HostFailure{.problem = "responded to hello with " + quoted_line(line)};
    }
    if (message["body"]["version"] != 1) {
        reject("version", "must be 1");
    }
    return message["body"];
}

}  // namespace

HostOffer read_offer(std::string_view hello_ok, std::span<const std::string_view> workloads) {
    const nlohmann::json body = hello_body(hello_ok);
    HostOffer offer;
    read_names(body, "workloads", workloads, offer.workloads);
    if (offer.workloads.empty()) {
        reject("workloads", "must name at least one");
    }
    read_names(body, "faults", declarable_faults, offer.faults);
    std::vector<std::string> traces;
    read_names(body, "traces", trace_types, traces);
    offer.traces = {traces.begin(), traces.end()};
    const bool operated =
        std::ranges::count(offer.faults, "member") + std::ranges::count(offer.faults, "transfer") >
        0;
    if (operated && !offer.traces.contains("role")) {
        reject("faults", R"(member and transfer need "role" among the traces)");
    }
    if (const auto timeout = body.find("election_timeout_ms"); timeout != body.end()) {
        if (!timeout->is_number() || *timeout < 50 || *timeout > 60'000) {
            reject("election_timeout_ms", "must be a number from 50 to 60000");
        }
        offer.election_timeout = history::from_seconds(timeout->get<double>() / 1000);
    }
    if (const auto settings = body.find("settings"); settings != body.end()) {
        read_settings(*settings, offer);
    }
    if (const auto earlier = body.find("settings_if_absent"); earlier != body.end()) {
        offer.settings_if_absent = read_by_setting("settings_if_absent", *earlier, offer);
    }
    offer.features = read_declarations(body, "features", declarable_features, offer);
    offer.variants = read_declarations(body, "variants", checker::variant_names, offer);
    offer.limits = read_limits(body.value("limits", nlohmann::json::object()));
    if (const auto lease = body.find("lease"); lease != body.end()) {
        offer.lease = read_lease(*lease);
    }
    read_further_faults(body, offer);
    read_scopes(body.value("setting_scopes", nlohmann::json::object()), offer);
    read_exclusions(body.value("setting_excludes", nlohmann::json::array()), offer);
    offer.connections = read_switch(body, "connections");
    if (const auto library = body.find("library"); library != body.end() && library->is_string()) {
        offer.library = library->get<std::string>();
    }
    return offer;
}

bool has_feature(const HostOffer& offer, const Plan& plan, std::string_view feature) {
    // If only some nodes have leases, neither kind of read is promised.
    if (const auto leases = offer.features.find("leases");
        feature == "read_index" && leases != offer.features.end() &&
        ever_set(plan, leases->second) && !always_set(plan, leases->second)) {
        return false;
    }
    const auto found = offer.features.find(feature);
    return found != offer.features.end() && always_set(plan, found->second);
}

checker::Variants variants_of(const HostOffer& offer, const Plan& plan) {
    checker::Variants variants;
    variants.add(plan.variants);
    for (const auto& [name, settings] : offer.variants) {
        if (ever_set(plan, settings)) {
            variants.add({&name, 1});
        }
    }
    return variants;
}

}  // namespace squall::harness::lockstep
