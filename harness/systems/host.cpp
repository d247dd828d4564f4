#include "harness/systems/host.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/run/plan/host_settings.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/suggestion.hpp"
#include "harness/systems/maelstrom.hpp"
#include "harness/systems/profile.hpp"
#include "history/text_input.hpp"

namespace squall::harness::systems {

namespace {

std::string setting_as_json(const std::string& text) {
    constexpr std::size_t setting_depth_max = 4;
    const bool json =
        !history::nests_deeper(text, setting_depth_max) && nlohmann::json::accept(text);
    return (json ? nlohmann::json::parse(text) : nlohmann::json(text))
        .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

/// Features, variants and exclusions are decided once for a run, so their settings stay as they
/// are.
std::vector<nemesis::ChangeableSetting> changeable_host_settings(const HostOffer& offer,
                                                                 const HostSettings& fixed,
                                                                 const Plan& plan) {
    std::vector<nemesis::ChangeableSetting> changeable;
    for (const auto& scoped : offer.scopes) {
        const std::string& name = scoped.first;
        const auto needs_it = [&name](const auto& each) { return each.second.contains(name); };
        const bool decides = std::ranges::any_of(offer.features, needs_it) ||
                             std::ranges::any_of(offer.variants, needs_it) ||
                             std::ranges::any_of(offer.exclusions, [&name](const auto& each) {
                                 return each.settings.contains(name);
                             });
        if (scoped.second == SettingScope::start && !decides && !fixed.contains(name) &&
            offer.settings.at(name).size() > 1 && plan.host_survives("kill")) {
            changeable.push_back({name, offer.settings.at(name)});
        }
    }
    return changeable;
}

class LockstepHost final : public System {
  public:
    [[nodiscard]] std::string_view name() const override { return host_system; }

    [[nodiscard]] std::string_view description() const override {
        return "your own Raft in the simulator, if it speaks the lock-step protocol (sim --bin)";
    }

    [[nodiscard]] std::vector<Addition> additions() const override {
        return {{Ability::members, "declare the fault member in hello_ok"},
                {Ability::transfers, "declare the fault transfer in hello_ok"},
                {Ability::delays, "declare the fault packet in hello_ok"},
                {Ability::traces, "declare `traces` in hello_ok and send these events"},
                {Ability::procedures, "declare `procedures` in hello_ok"},
                {Ability::stalls, "declare `stalls` in hello_ok"},
                {Ability::actions, "declare `actions` in hello_ok"},
                {Ability::changeable_settings,
                 "declare the fault kill, and give a setting the scope start in `setting_scopes`"},
                {Ability::restores, "declare `restores` in hello_ok"}};
    }

    [[nodiscard]] bool takes_node_names() const override { return false; }

    void configure(Plan& plan,
                   bool is_new,
                   const std::vector<std::string>& settings,
                   const Machine& machine) const override {
        if (is_new) {
            const HostOffer& offer = machine.ask_host(plan);
            plan.workload = offer.workloads.front();
            plan.timing =
                offer.election_timeout ? timing_for(*offer.election_timeout) : NodeTiming();
            for (const auto& [name, values] : offer.settings) {
                plan.host_settings[name] = values.front();
            }
            adopt_declarations(offer, plan);
        }
        const HostSettings fixed = read_host_settings(settings, plan);
        fix_host_settings(fixed, plan);
        if (is_new) {
            plan.host_faults = allowed_faults(machine.ask_host(plan), fixed, plan);
            plan.changeable_settings =
                changeable_host_settings(machine.ask_host(plan), fixed, plan);
        }
    }

    void refine(Profile& profile) const override {
        profile.abilities.set(Ability::members, profile.plan.host_survives("member"));
        profile.abilities.set(Ability::transfers, profile.plan.host_survives("transfer"));
        profile.abilities.set(Ability::delays, profile.plan.host_survives("packet"));
        profile.abilities.set(Ability::procedures, profile.plan.host_survives("operator"));
        profile.abilities.set(Ability::stalls, profile.plan.host_survives("stall"));
        profile.abilities.set(Ability::actions, profile.plan.host_survives("action"));
        profile.abilities.set(Ability::restores, profile.plan.host_survives("restore"));
    }

    [[nodiscard]] bool is_usual(const nemesis::FaultClass& fault,
                                const Profile& profile) const override {
        return fault.name() != "duplicate" && fault.name() != "operator" &&
               profile.plan.host_survives(fault.name());
    }

    [[nodiscard]] const HostOffer* offer(const Plan& plan, const Machine& machine) const override {
        return &machine.ask_host(plan);
    }

    [[nodiscard]] std::span<const std::string_view> workloads() const override {
        return maelstrom().workloads();
    }
};

}  // namespace

std::map<std::string, std::string> read_host_settings(const std::vector<std::string>& words,
                                                      const Plan& plan) {
    std::map<std::string, std::string> settings;
    for (const std::string& word : words) {
        const std::size_t equals = word.find('=');
        const std::string name = word.substr(0, equals);
        if (equals == std::string::npos) {
            throw UsageError(
                fmt::format(R"(--set: "{}" is not NAME=VALUE)", history::printable(word)));
        }
        if (!plan.host_settings.contains(name)) {
            std::vector<std::string> known;
            std::ranges::transform(plan.host_settings,
                                   std::back_inserter(known),
                                   [](const auto& entry) { return entry.first; });
            throw UsageError(fmt::format(R"(--set: the host declares no setting "{}"{})",
                                         history::printable(name),
                                         known.empty() ? "" : suggestion(name, known)));
        }
        settings[name] = setting_as_json(word.substr(equals + 1));
    }
    return settings;
}

const System& host() {
    static const LockstepHost system;
    return system;
}

}  // namespace squall::harness::systems
