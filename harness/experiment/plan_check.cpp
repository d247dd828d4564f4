#include "harness/experiment/plan_check.hpp"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/experiment/described.hpp"
#include "harness/experiment/fault_obstacles.hpp"
#include "harness/experiment/host_options.hpp"
#include "harness/experiment/service.hpp"
#include "harness/failure.hpp"
#include "harness/judge/workload_checks.hpp"
#include "harness/process/node/mounted_disk.hpp"
#include "harness/remark.hpp"
#include "harness/suggestion.hpp"
#include "harness/systems/system.hpp"
#include "history/text_input.hpp"
#include "nemesis/fault_class.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::experiment {
namespace {

using history::printable;

template <typename Range>
std::vector<std::string> names_of(const Range& entries) {
    std::vector<std::string> names;
    for (const auto* entry : entries) {
        names.emplace_back(entry->name());
    }
    return names;
}

/// What `--system` takes besides files.
std::vector<std::string> names_of_systems() {
    std::vector<std::string> names = names_of(systems::systems());
    std::ranges::copy(described_services(), std::back_inserter(names));
    std::ranges::copy(shipped_hosts(), std::back_inserter(names));
    return names;
}

bool truncates_files(const nemesis::PlannedFault& fault) {
    const auto* power = fault.action ? std::get_if<nemesis::PowerFault>(&*fault.action) : nullptr;
    return fault.action ? power != nullptr && power->truncations > 0 : fault.name == "corrupt";
}

bool changes_membership(const std::string& name) {
    const nemesis::FaultClass* entry = nemesis::find_fault_class(name);
    return entry != nullptr && entry->needs() == nemesis::Needs::members;
}

bool is_procedure(const nemesis::PlannedFault& fault) {
    using nemesis::MemberWay;
    if (!fault.action) {
        return fault.name == "operator";
    }
    const auto* member = std::get_if<nemesis::MemberFault>(&*fault.action);
    return member != nullptr &&
           (member->procedure != nemesis::Procedure{} || member->way == MemberWay::voter ||
            member->way == MemberWay::wiped || member->way == MemberWay::joining);
}

void require_fault_class(const PlanSource& source,
                         const FaultObstacles& obstacles,
                         const std::string& name) {
    const nemesis::FaultClass* entry = obstacles.find(name);
    if (entry == nullptr) {
        source.fail("faults",
                    "fault_classes",
                    fmt::format("there is no fault \"{}\"{}",
                                printable(name),
                                suggestion(name, names_of(obstacles.classes()))));
    }
    if (const std::string why = obstacles.to(*entry); !why.empty()) {
        source.fail("faults", "fault_classes", fmt::format("{} is not possible: {}", name, why));
    }
}

}  // namespace

void PlanSource::fail(std::string_view flag,
                      std::string_view field,
                      std::string_view problem) const {
    throw UsageError(file_.empty() ? fmt::format("--{}: {}", flag, problem)
                                   : fmt::format("{}: {}: {}", file_, field, problem));
}

const systems::System& require_system(const PlanSource& source, const std::string& name) {
    const systems::System* system = systems::find_system(name);
    if (system == nullptr) {
        source.fail("system",
                    "system",
                    fmt::format("there is no system \"{}\"{}",
                                printable(name),
                                suggestion(name, names_of_systems())));
    }
    return *system;
}

void require_workload(const PlanSource& source,
                      const systems::System& system,
                      const std::string& name) {
    const auto offered = system.workloads();
    if (std::find(offered.begin(), offered.end(), name) == offered.end()) {
        source.fail("workload",
                    "workload",
                    fmt::format("{} has no workload \"{}\"{}",
                                system.name(),
                                printable(name),
                                suggestion(name, {offered.begin(), offered.end()})));
    }
}

void require_bounded_objects(const PlanSource& source, const Plan& plan) {
    const std::uint32_t most = workloads::find_workload(plan.workload)->operations_per_key_max();
    if (plan.operations_per_key > most) {
        source.fail("workload",
                    "operations_per_key",
                    fmt::format("is {0}, but the limit is {2}, because every operation of workload "
                                "{1} makes the object larger",
                                plan.operations_per_key,
                                plan.workload,
                                most));
    }
}

void require_bug(const PlanSource& source, const systems::System& system, const std::string& bug) {
    std::vector<std::string> slugs;
    for (const systems::Bug& known : system.bugs()) {
        slugs.emplace_back(known.slug);
    }
    if (!bug.empty() && std::find(slugs.begin(), slugs.end(), bug) == slugs.end()) {
        source.fail(
            "bug",
            "bug",
            fmt::format(
                "{} has no bug \"{}\"{}", system.name(), printable(bug), suggestion(bug, slugs)));
    }
}

std::string read_consistency_model(const PlanSource& source,
                                   const std::string& workload,
                                   const std::string& name) {
    const std::vector<std::string_view> known = consistency_models(workload);
    if (name.empty()) {
        return "";
    }
    const auto fail = [&source](const std::string& problem) {
        source.fail("consistency-model", "consistency_model", problem);
    };
    if (known.empty()) {
        fail(fmt::format("workload {} has none to choose; leave it out", workload));
    }
    const std::string_view usual = usual_consistency_name(name);
    if (std::ranges::find(known, usual) == known.end()) {
        fail(fmt::format("workload {} cannot be checked against \"{}\"{}",
                         workload,
                         printable(name),
                         suggestion(name, {known.begin(), known.end()})));
    }
    return usual == known.front() ? "" : std::string(usual);
}

std::vector<std::string> possible_fault_classes(const Plan& plan, Tier tier) {
    const FaultObstacles obstacles(plan, tier);
    std::vector<std::string> names;
    for (const nemesis::FaultClass* entry : obstacles.classes()) {
        const bool mounts = tier == Tier::processes && entry->needs() == nemesis::Needs::disks;
        if (obstacles.to(*entry).empty() && (!mounts || process::obstacle_to_fuse().empty())) {
            names.emplace_back(entry->name());
        }
    }
    return names;
}

std::vector<std::string> usual_fault_classes(const Plan& plan, Tier tier) {
    const FaultObstacles obstacles(plan, tier);
    const bool own = systems::find_system(plan.system)->over_sockets() != nullptr;
    std::vector<std::string> names;
    for (const nemesis::FaultClass* entry : obstacles.classes()) {
        bool usual = !entry->only_when_asked();
        if (plan.hosted()) {
            usual = entry->name() != "duplicate" && plan.host_survives(entry->name());
        } else if (entry->needs() == nemesis::Needs::members) {
            // In a service, a replaced node is missing for seconds, and with it the room for other
            // faults. The first release of raft-node cannot change members.
            usual = usual && own && plan.upgrade_from.empty();
        } else if (tier == Tier::processes &&
                   (entry->name() == "disk" || entry->name() == "power")) {
            // Other programs may not promise to survive more than a kill.
            usual = own && process::obstacle_to_fuse().empty();
        }
        if (usual && obstacles.to(*entry).empty()) {
            names.emplace_back(entry->name());
        }
    }
    return names;
}

std::vector<std::string> read_fault_classes(const PlanSource& source,
                                            const std::string& text,
                                            const Plan& plan,
                                            Tier tier) {
    const FaultObstacles obstacles(plan, tier);
    if (text == "none") {
        return {};
    }
    std::vector<std::string> chosen;
    const auto choose = [&chosen](const std::string& name) {
        if (std::find(chosen.begin(), chosen.end(), name) == chosen.end()) {
            chosen.push_back(name);
        }
    };
    std::string spaced = text;
    std::ranges::replace_if(
        spaced, [](char c) { return c == ',' || c == '+'; }, ' ');
    std::istringstream in(spaced);
    for (std::string name; in >> name;) {
        if (name == "all") {
            std::vector<std::string> usual = usual_fault_classes(plan, tier);
            if (text.find("corrupt") != std::string::npos) {
                std::erase_if(usual, changes_membership);
            }
            std::ranges::for_each(usual, choose);
        } else {
            if (obstacles.find(std::string(nemesis::user_prefix) + name) != nullptr) {
                name.insert(0, nemesis::user_prefix);
            }
            require_fault_class(source, obstacles, name);
            choose(name);
        }
    }
    if (chosen.empty() && text != "all") {
        source.fail(
            "faults", "fault_classes", "names no fault; write none for a run without faults");
    }
    return chosen;
}

bool harms_links(const std::string& name) {
    const nemesis::FaultClass* entry = nemesis::find_fault_class(name);
    return entry != nullptr && entry->needs() == nemesis::Needs::links;
}

namespace {

bool is_link_fault(const nemesis::PlannedFault& fault) {
    return fault.action ? std::holds_alternative<nemesis::LinkFault>(*fault.action)
                        : harms_links(fault.name);
}

}  // namespace

bool has_link_faults(const Plan& plan) {
    return plan.heal_quorum_only || std::ranges::any_of(plan.fault_classes, harms_links) ||
           std::ranges::any_of(plan.faults, is_link_fault);
}

void leave_out_links_out_of_reach(Plan& plan) {
    std::vector<std::string> left_out;
    std::ranges::copy_if(plan.fault_classes, std::back_inserter(left_out), harms_links);
    if (plan.loopback && !left_out.empty()) {
        std::erase_if(plan.fault_classes, harms_links);
        remark("squall: this run has no {} faults, because the nodes share the loopback network\n",
               fmt::join(left_out, ", "));
    }
}

void require_links(const PlanSource& source, const Plan& plan) {
    if (!plan.loopback) {
        return;
    }
    constexpr const char* why =
        "{} is not possible: the nodes share the loopback network, which does not support link "
        "faults; use --network netns";
    for (const std::string& name : plan.fault_classes) {
        if (harms_links(name)) {
            source.fail("faults", "fault_classes", fmt::format(why, name));
        }
    }
    for (std::size_t i = 0; i < plan.faults.size(); ++i) {
        const nemesis::PlannedFault& fault = plan.faults[i];
        if (is_link_fault(fault)) {
            source.fail("faults", fmt::format("faults[{}]", i), fmt::format(why, fault.name));
        }
    }
}

void require_disks(const PlanSource& source, const Plan& plan, Tier tier) {
    if (std::ranges::count(plan.fault_classes, "corrupt") > 0 &&
        std::ranges::any_of(plan.fault_classes, changes_membership)) {
        source.fail(
            "faults",
            "fault_classes",
            "corrupt is not possible with member, transfer or operator, because the damaged "
            "nodes could become a majority; use separate runs");
    }
    for (std::size_t i = 0; i < plan.faults.size(); ++i) {
        std::string why;
        if (tier == Tier::simulation && truncates_files(plan.faults[i])) {
            why = "the simulator truncates no files; use squall run";
        } else if (tier == Tier::processes && needs_fuse(plan.faults[i])) {
            why = obstacle_to_disk_faults();
        }
        if (!why.empty()) {
            source.fail("faults",
                        fmt::format("faults[{}]", i),
                        fmt::format("{} is not possible: {}", printable(plan.faults[i].name), why));
        }
    }
    if (plan.strict_names && tier == Tier::processes && has_disk_faults(plan)) {
        if (const std::string why = obstacle_to_disk_faults(); !why.empty()) {
            source.fail("strict-names", "strict_names", why);
        }
    }
}

bool wants_first_exit_codes() {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread changes the environment.
    const char* const variable = std::getenv("SQUALL_EXIT_CODES");
    const std::string version = variable == nullptr ? "" : variable;
    if (!version.empty() && version != "0.1" && version != "0.2") {
        throw UsageError(
            fmt::format("SQUALL_EXIT_CODES: \"{}\" is neither 0.1 nor 0.2", printable(version)));
    }
    return version == "0.1";
}

void check_plan(const PlanSource& source, const Plan& plan, Tier tier) {
    const systems::System& system = require_system(source, plan.system);
    require_workload(source, system, plan.workload);
    require_described(source, plan);
    require_bounded_objects(source, plan);
    if (read_consistency_model(source, plan.workload, plan.consistency_model).empty() &&
        !plan.consistency_model.empty()) {
        source.fail("consistency-model", "consistency_model", "is the default; leave it out");
    }
    if (system.over_sockets() == nullptr && plan.program.empty()) {
        source.fail("bin", "program", "must name the program of a node");
    }
    if ((system.over_sockets() != nullptr || plan.hosted()) && plan.nodes_from_zero) {
        source.fail("node-count",
                    "nodes_from_zero",
                    fmt::format("nodes of {} are called n1, n2, ...", plan.system));
    }
    require_bug(source, system, plan.bug);
    const FaultObstacles obstacles(plan, tier);
    for (const std::string& name : plan.fault_classes) {
        require_fault_class(source, obstacles, name);
    }
    require_links(source, plan);
    for (std::size_t i = 0; i < plan.faults.size(); ++i) {
        const nemesis::PlannedFault& fault = plan.faults[i];
        if (!fault.action && obstacles.find(fault.name) == nullptr) {
            source.fail("faults",
                        fmt::format("faults[{}].name", i),
                        fmt::format("there is no fault \"{}\"; choose from {}, or give an action",
                                    printable(fault.name),
                                    fmt::join(names_of(obstacles.classes()), ", ")));
        }
        if (const std::string why = obstacles.to(fault); !why.empty()) {
            source.fail("faults", fmt::format("faults[{}]", i), why);
        }
        if (system.over_sockets() == nullptr && is_procedure(fault)) {
            source.fail("faults",
                        fmt::format("faults[{}]", i),
                        "operator procedures are those of raft-node; use the class member with a "
                        "service that defines members");
        }
    }
    require_disks(source, plan, tier);
}

}  // namespace squall::harness::experiment
