#include "harness/run/plan/host_settings.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "nemesis/host_faults.hpp"

namespace squall::harness {

namespace {

/// Includes the common value, to which shrinking may return.
std::set<std::string> values_of_setting(const Plan& plan, const std::string& name) {
    std::set<std::string> values;
    if (plan.host_settings.contains(name)) {
        values.insert(plan.host_settings.at(name));
    }
    if (plan.host_node_settings.contains(name)) {
        for (const std::vector<std::string>& starts : plan.host_node_settings.at(name)) {
            values.insert(starts.begin(), starts.end());
        }
    }
    return values;
}

/// Most clusters stay uniform, because some bugs need one rare value on all nodes.
void vary_host_settings(const HostOffer& offer, Draws& draws, Plan& plan) {
    constexpr std::size_t nodes = 5;
    constexpr std::size_t restarts = 3;
    plan.host_node_settings.clear();
    if (offer.scopes.empty() || !draws.percent(40)) {
        return;
    }
    for (const auto& [name, scope] : offer.scopes) {
        const std::vector<std::string>& values = offer.settings.at(name);
        if (values.size() == 1 || !draws.percent(50)) {
            continue;
        }
        plan.host_node_settings[name].resize(nodes);
        for (std::vector<std::string>& starts : plan.host_node_settings[name]) {
            starts.resize(scope == SettingScope::start ? restarts : 1);
            std::ranges::generate(starts, [&] { return draws.one_of(values); });
        }
    }
}

/// A default that is part of an exclusion could lead the shrinker to an illegal plan.
void note_host_defaults(const HostOffer& offer, Plan& plan) {
    plan.host_defaults.clear();
    for (const auto& [name, values] : offer.settings) {
        const HostSettings usual{{name, values.front()}};
        const bool excluded = std::ranges::any_of(offer.exclusions, [&usual](const auto& each) {
            return std::ranges::includes(each.settings, usual);
        });
        if (!excluded && !always_set(plan, usual)) {
            plan.host_defaults[name] = values.front();
        }
    }
}

}  // namespace

void sample_host_settings(const HostOffer& offer,
                          const HostSettings& fixed,
                          Draws& draws,
                          Plan& plan) {
    const auto violated = [&](const SettingExclusion& each) {
        return each.faults.empty() && ever_set(plan, each.settings) &&
               !std::ranges::includes(fixed, each.settings);
    };
    constexpr int attempts = 200;
    for (int attempt = 0; attempt < attempts; ++attempt) {
        for (const auto& [name, values] : offer.settings) {
            plan.host_settings[name] = draws.one_of(values);
        }
        vary_host_settings(offer, draws, plan);
        note_host_defaults(offer, plan);
        fix_host_settings(fixed, plan);
        if (std::ranges::none_of(offer.exclusions, violated)) {
            return;
        }
    }
    for (const auto& [name, values] : offer.settings) {
        fix_host_settings({{name, values.front()}}, plan);
    }
    fix_host_settings(fixed, plan);
}

void fix_host_settings(const HostSettings& fixed, Plan& plan) {
    for (const auto& [name, value] : fixed) {
        plan.host_settings[name] = value;
        plan.host_node_settings.erase(name);
        plan.host_defaults.erase(name);
    }
}

std::vector<std::string> allowed_faults(const HostOffer& offer,
                                        const HostSettings& fixed,
                                        const Plan& plan) {
    std::set<std::string> excluded;
    for (const SettingExclusion& each : offer.exclusions) {
        if (ever_set(plan, each.settings) && !std::ranges::includes(fixed, each.settings)) {
            excluded.insert(each.faults.begin(), each.faults.end());
        }
    }
    // The second declaration of each pair also enables faults of the first.
    for (const auto& [part, whole] :
         {std::pair{"member", "operator"}, {"power", "disk"}, {"message", "packet"}}) {
        if (excluded.contains(part)) {
            excluded.insert(whole);
        }
    }
    std::vector<std::string> faults = offer.faults;
    if (const auto reads = offer.features.find("leases");
        offer.lease && reads != offer.features.end() && ever_set(plan, reads->second)) {
        excluded.insert("clock");  // A lease is unsafe beyond its declared drift.
        faults.push_back(lease_reads + (":" + std::to_string(offer.lease->drift_percent)));
    }
    std::erase_if(faults, [&](const std::string& name) {
        return excluded.contains(name) || excluded.contains(name.substr(0, name.find(':'))) ||
               offer.limits.exclude(name);
    });
    for (const char* name : {"stall", "action"}) {
        if (nemesis::declared_variants(faults, name).empty()) {
            std::erase(faults, name);
        }
    }
    return faults;
}

void allow_named_faults(const HostOffer& offer, const std::vector<std::string>& names, Plan& plan) {
    for (const std::string& name : names) {
        if (!plan.host_survives(name) && !offer.limits.exclude(name)) {
            std::ranges::copy_if(offer.faults,
                                 std::back_inserter(plan.host_faults),
                                 [&](const std::string& offered) {
                                     return offered.substr(0, offered.find(':')) == name;
                                 });
        }
    }
}

void adopt_declarations(const HostOffer& offer, Plan& plan) {
    declare_limits(plan, offer.limits);
    for (const auto& [name, settings] : offer.variants) {
        if (settings.empty()) {
            plan.variants.push_back(name);
        }
    }
}

HostSettings settings_at_start(const Plan& plan, NodeId node, std::uint64_t life) {
    HostSettings settings = plan.host_settings;
    for (const auto& [name, nodes] : plan.host_node_settings) {
        const std::vector<std::string>& starts = nodes.at((node - 1) % nodes.size());
        settings[name] = starts.at((life - 1) % starts.size());
    }
    return settings;
}

bool always_set(const Plan& plan, const HostSettings& values) {
    return std::ranges::all_of(values, [&plan](const auto& entry) {
        return values_of_setting(plan, entry.first) == std::set{entry.second};
    });
}

bool ever_set(const Plan& plan, const HostSettings& values) {
    return std::ranges::all_of(values, [&plan](const auto& entry) {
        return values_of_setting(plan, entry.first).contains(entry.second);
    });
}

}  // namespace squall::harness
