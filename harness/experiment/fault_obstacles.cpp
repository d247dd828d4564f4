#include "harness/experiment/fault_obstacles.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "harness/experiment/plan_check.hpp"
#include "harness/process/node/mounted_disk.hpp"
#include "harness/services/description.hpp"
#include "nemesis/message.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::experiment {

namespace {

std::vector<std::string> all_class_names(const Plan& plan) {
    std::vector<std::string> names;
    for (const nemesis::FaultClass* entry : nemesis::fault_classes()) {
        names.emplace_back(entry->name());
    }
    for (const nemesis::UserFaultSpec& fault : plan.user_faults) {
        names.push_back(fault.name);
    }
    return names;
}

bool has_message_rule(const nemesis::PlannedFault& fault) {
    const auto* links = fault.action ? std::get_if<nemesis::LinkFault>(&*fault.action) : nullptr;
    return links == nullptr ? fault.name == nemesis::message_fault
                            : std::ranges::any_of(links->rules, [](const auto& entry) {
                                  return entry.second.message != nemesis::MessageRule{};
                              });
}

}  // namespace

std::string obstacle_to_disk_faults() {
    return process::machine_has_fuse()
               ? ""
               : fmt::format(
                     "it needs FUSE, but {}; squall sim and the class power work without FUSE",
                     process::obstacle_to_fuse());
}

FaultObstacles::FaultObstacles(const Plan& plan, Tier tier)
    : plan_(plan),
      tier_(tier),
      system_(*systems::find_system(plan.system)),
      classes_(plan, all_class_names(plan)),
      members_(system_.capabilities().members),
      transfers_(members_) {
    if (plan.hosted()) {
        members_ = plan.host_survives("member");
        transfers_ = plan.host_survives("transfer");
    }
    if (!plan.service.empty()) {
        const services::Description service =
            services::read_description(plan.service, plan.service_file);
        members_ = service.members.has_value();
        transfers_ = service.transfer.has_value();
    }
}

const nemesis::FaultClass* FaultObstacles::find(const std::string& name) const {
    const auto found = std::ranges::find(classes(), name, &nemesis::FaultClass::name);
    return found == classes().end() ? nullptr : *found;
}

std::string FaultObstacles::to_members(std::string_view name) const {
    if (!(name == "transfer" ? transfers_ : members_)) {
        return fmt::format("the system {} has no members that Squall can control{}",
                           system_.name(),
                           plan_.hosted()          ? "; declare this fault in hello_ok"
                           : plan_.service.empty() ? ""
                           : name == "transfer"    ? "; add [transfer] to its definition"
                                                   : "; add [member] tables to its definition");
    }
    if (plan_.system == "maelstrom" && wants_first_exit_codes()) {
        return "SQUALL_EXIT_CODES=0.1 refuses it for Maelstrom programs; unset the variable if the "
               "program responds to `members`";
    }
    if (name == "catch-up" &&
        (plan_.loopback || (plan_.hosted() && !plan_.host_survives("packet")))) {
        return "it also needs links that can be delayed";
    }
    if (name == "operator" && system_.over_sockets() == nullptr) {
        return "its procedures are those of raft-node; use the class member";
    }
    return plan_.nodes < 3 ? "a cluster of fewer than three nodes has no node to spare" : "";
}

std::string FaultObstacles::to(const nemesis::FaultClass& fault) const {
    using nemesis::Needs;
    const Needs needs = fault.needs();
    const bool simulated = tier_ == Tier::simulation;
    if (needs == Needs::links && plan_.nodes < 2) {
        return "a cluster of one node has no links";
    }
    if (fault.name() == nemesis::message_fault && !simulated) {
        return "it is for the simulator; use squall sim";
    }
    if (needs == Needs::members) {
        return to_members(fault.name());
    }
    if (needs == Needs::restarts || needs == Needs::hooks) {
        const bool one_version =
            fault.name() == nemesis::upgrade_fault && plan_.upgrade_from.empty();
        return simulated     ? "it is for real processes; use squall run"
               : one_version ? "it needs a previous version; name its command with --upgrade-from"
                             : "";
    }
    if (fault.name() == "corrupt" && simulated) {
        return "it is for real processes; in the simulator, the class disk flips bits";
    }
    if (fault.name() == "corrupt" && plan_.nodes < 3) {
        return "a cluster of fewer than three nodes has no minority to damage";
    }
    if (needs == Needs::disks) {
        return simulated ? "" : obstacle_to_disk_faults();
    }
    const Capabilities able = system_.capabilities();
    const bool possible = needs == Needs::links    ? able.links
                          : needs == Needs::clocks ? able.clocks
                                                   : able.processes;
    return possible ? ""
                    : fmt::format("the system {} has no {} that Squall can control",
                                  system_.name(),
                                  to_string(needs));
}

std::string FaultObstacles::to(const nemesis::PlannedFault& fault) const {
    std::string name = fault.name;
    if (has_message_rule(fault)) {
        const std::string why = to(*find(std::string(nemesis::message_fault)));
        return why.empty() ? "" : "message is not possible: " + why;
    }
    if (fault.action) {
        const auto* restart = std::get_if<nemesis::RestartFault>(&*fault.action);
        const auto* hook = std::get_if<nemesis::HookFault>(&*fault.action);
        if (restart == nullptr && hook == nullptr) {
            return {};
        }
        name = hook != nullptr ? std::string(nemesis::user_prefix) + hook->name
               : restart->version == nemesis::NodeVersion::unchanged ? "restart"
                                                                     : "upgrade";
    }
    const nemesis::FaultClass* entry = find(name);
    if (entry == nullptr) {
        return "its hook is not among user_faults";
    }
    const bool judged =
        entry->needs() == nemesis::Needs::restarts || entry->needs() == nemesis::Needs::hooks;
    const std::string why = judged ? to(*entry) : "";
    return why.empty() ? "" : fmt::format("{} is not possible: {}", name, why);
}

}  // namespace squall::harness::experiment
