#include "harness/systems/profile.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "harness/support/failure.hpp"

namespace squall::harness::systems {

namespace {

std::vector<std::string> all_fault_names(const Plan& plan) {
    std::vector<std::string> names;
    for (const nemesis::FaultClass* fault : nemesis::fault_classes()) {
        names.emplace_back(fault->name());
    }
    for (const nemesis::UserFaultSpec& fault : plan.user_faults) {
        names.push_back(fault.name);
    }
    return names;
}

}  // namespace

Abilities abilities_on(const System& system, Tier tier) {
    Abilities abilities = system.abilities();
    const bool real = tier == Tier::processes;
    abilities.set(real ? Ability::simulation : Ability::processes, false);
    if (!real && abilities.has(Ability::emulation)) {
        for (const Ability added : {Ability::simulation,
                                    Ability::processes,
                                    Ability::stalls,
                                    Ability::messages,
                                    Ability::name_rules}) {
            abilities.set(added, true);
        }
    }
    // The mounted disk serves any process.
    abilities.set(Ability::name_rules, real || abilities.has(Ability::name_rules));
    return abilities;
}

void System::begin_plan(Plan& plan, const std::string& /*place*/) const {
    if (plan.program.empty()) {
        throw UsageError("--bin: is missing; name the program that each node runs");
    }
    plan.timing = timing_for(std::chrono::seconds(1));
}

void System::assign_clients(Plan& plan) const {
    // One client for each node, but half of the clients at most: the others find the leader.
    // With --availability, a retry on another node would hide a refusal that Maelstrom counts.
    plan.pinned_clients =
        plan.availability > 0 ? plan.concurrency : std::min(plan.nodes, plan.concurrency / 2);
    plan.leader_by_writes = plan.leader_pattern.empty();
}

bool System::is_usual(const nemesis::FaultClass& fault, const Profile& /*profile*/) const {
    // A program may not promise to survive more than a kill. A replaced node is missing for
    // seconds, and with it the room for other faults.
    const nemesis::Needs needs = fault.needs();
    return !fault.only_when_asked() && !needs.abilities.has(Ability::disks) &&
           !needs.changes_members();
}

Profile::Profile(const Plan& described, Tier on, const Machine& facts)
    : plan(described),
      tier(on),
      machine(facts),
      system(*find_system(plan.system)),
      abilities(abilities_on(system, tier)),
      additions(system.additions()),
      fault_names(all_fault_names(plan)),
      faults(plan, fault_names) {
    abilities.set(Ability::previous_version, !plan.upgrade_from.empty());
    abilities.set(Ability::changeable_settings, !plan.changeable_settings.empty());
    system.refine(*this);
}

std::string Profile::obstacle(Abilities needs) const {
    const std::vector<Ability> missing = abilities.missing(needs);
    if (missing.empty()) {
        return "";
    }
    const auto addition = std::ranges::find(
        additions.rbegin(), additions.rend(), missing.front(), &Addition::ability);
    return fmt::format("it needs {}{}",
                       to_string(missing.front()),
                       addition == additions.rend() ? "" : fmt::format("; {}", addition->remedy));
}

std::string Profile::obstacle(const nemesis::FaultClass& fault) const {
    const nemesis::Needs needs = fault.needs();
    if (std::string why = obstacle(needs.abilities); !why.empty()) {
        return why;
    }
    if (const auto found = left_out.find(std::string(fault.name())); found != left_out.end()) {
        return found->second;
    }
    if (plan.declared_limits.exclude(fault.name())) {
        return "it restarts more nodes than the declared limits allow";
    }
    if (plan.nodes < needs.nodes) {
        return fmt::format("it needs at least {} nodes", needs.nodes);
    }
    return tier == Tier::processes && needs.abilities.has(Ability::disks)
               ? machine.obstacle_to_fuse()
               : "";
}

const nemesis::FaultClass* Profile::find_fault(const std::string& name) const {
    const auto found = std::ranges::find(faults.all(), name, &nemesis::FaultClass::name);
    return found == faults.all().end() ? nullptr : *found;
}

bool Profile::is_possible(const std::string& fault) const {
    const nemesis::FaultClass* found = find_fault(fault);
    return found != nullptr && obstacle(*found).empty() &&
           (tier == Tier::simulation || !found->needs().abilities.has(Ability::disks) ||
            machine.obstacle_to_mounts().empty());
}

std::vector<std::string> Profile::usual_faults() const {
    std::vector<std::string> names = fault_names;
    std::erase_if(names, [this](const std::string& name) {
        return !system.is_usual(*find_fault(name), *this) || !is_possible(name);
    });
    return names;
}

}  // namespace squall::harness::systems
