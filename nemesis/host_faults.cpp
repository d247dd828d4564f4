#include "nemesis/host_faults.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "nemesis/built_in_class.hpp"
#include "nemesis/choices.hpp"
#include "nemesis/restart.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"

namespace squall::nemesis {

namespace {

constexpr std::array<std::string_view, 6> host_fault_targets{
    "one", "minority", "majority", "all", "leader", "leader"};

std::string variant_in(const std::string& shape) {
    const std::size_t colon = shape.find(':');
    return colon == std::string::npos ? "" : shape.substr(colon + 1);
}

Nodes targets_before_variant(PlannedFault planned, const ClusterView& view) {
    planned.shape.resize(std::min(planned.shape.size(), planned.shape.find(':')));
    return choose_targets(planned, view);
}

/// Variants take turns, so that a short run sees most. Without any, there are no entries.
std::vector<PlannedFault> schedule_variants(const ScheduleParameters& parameters,
                                            std::string_view name,
                                            DurationRange range) {
    const std::vector<std::string> variants = declared_variants(parameters.declared, name);
    if (variants.empty()) {
        return {};
    }
    std::vector<PlannedFault> faults = simple_schedule(parameters, name, host_fault_targets, range);
    std::size_t turn = Choices(parameters.seed, name).between("first", 0, UINT16_MAX);
    for (PlannedFault& fault : faults) {
        fault.shape.append(":").append(variants[turn++ % variants.size()]);
    }
    return faults;
}

class Stall final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        return schedule_variants(parameters, name(), {0.5, 4});
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        const Nodes targets = targets_before_variant(planned, view);
        const auto* const part = std::ranges::find(node_part_names, variant_in(planned.shape));
        if (targets.empty() || part == node_part_names.end()) {
            return std::nullopt;
        }
        // Frequent short sleeps reorder threads, and rare long ones span an election.
        constexpr std::array<std::uint32_t, 4> rarities{5, 20, 60, 200};
        constexpr std::array<std::uint32_t, 4> divisors{1, 1, 4, 30};
        const Choices choices(planned.draw, "stall");
        const auto length =
            static_cast<std::uint32_t>(planned.duration / std::chrono::milliseconds(1));
        const StallFault fault{
            .nodes = targets,
            .part = static_cast<NodePart>(part - node_part_names.begin()),
            .seed = choices.between("seed", 0, INT32_MAX),
            .one_in = rarities.at(choices.between("rarity", 0, 3)),
            .max_ms = std::max(length / divisors.at(choices.between("length", 0, 3)), 1U)};
        return Fault{planned.name, describe(fault), targets, fault};
    }
};

class HostAction final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        return schedule_variants(parameters, name(), {0.5, 2});
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        const Choices choices(planned.draw, "action");
        CallFault fault{.nodes = targets_before_variant(planned, view),
                        .name = variant_in(planned.shape),
                        .seed = choices.between("seed", 0, INT32_MAX)};
        if (fault.nodes.empty() || fault.name.empty()) {
            return std::nullopt;
        }
        // A single call seldom meets the short state in which it does harm.
        if (choices.percent("repeated", 50)) {
            fault.period = std::chrono::ceil<std::chrono::milliseconds>(
                planned.duration / choices.between("calls", 2, 20));
        }
        return Fault{planned.name, describe(fault), fault.nodes, fault};
    }
};

}  // namespace

std::vector<std::string> declared_variants(std::span<const std::string> declared,
                                           std::string_view fault_class) {
    const std::string prefix = fmt::format("{}:", fault_class);
    std::vector<std::string> variants;
    for (const std::string& name : declared) {
        if (name.starts_with(prefix)) {
            variants.push_back(variant_in(name));
        }
    }
    return variants;
}

std::string required_declaration(const PlannedFault& planned) {
    if (planned.action ? backup_step_of(*planned.action) == BackupStep::wipe
                       : uses_backups(planned.name) && planned.shape == "wipe") {
        return std::string(wipe_variant);
    }
    if (!planned.action) {
        return planned.name == "stall" || planned.name == "action"
                   ? fmt::format("{}:{}", planned.name, variant_in(planned.shape))
                   : "";
    }
    if (const auto* stall = std::get_if<StallFault>(&*planned.action)) {
        return fmt::format("stall:{}", to_string(stall->part));
    }
    const auto* call = std::get_if<CallFault>(&*planned.action);
    return call == nullptr ? "" : "action:" + call->name;
}

std::string_view to_string(NodePart part) {
    return node_part_names.at(static_cast<std::size_t>(part));
}

std::string describe(const StallFault& fault) {
    if (fault.part == NodePart::threads) {
        return fmt::format("stall threads on {}, for up to {} ms at one point in {}",
                           to_text(fault.nodes),
                           fault.max_ms,
                           fault.one_in);
    }
    return fmt::format("stall {} on {}", to_string(fault.part), to_text(fault.nodes));
}

std::string describe(const CallFault& fault) {
    const auto period_ms = fault.period / std::chrono::milliseconds(1);
    return fmt::format("call {} on {}{}",
                       fault.name,
                       to_text(fault.nodes),
                       period_ms == 0 ? "" : fmt::format(" every {} ms", period_ms));
}

const FaultClass& stall_class() {
    static const Stall instance({
        .name = "stall",
        .description =
            "holds up a node's threads, storage or state machine while the rest of it runs",
        .needs = {.abilities = {Ability::stalls}},
        .only_when_asked = true,
    });
    return instance;
}

const FaultClass& action_class() {
    static const HostAction instance({
        .name = "action",
        .description =
            "makes the calls that a host offers to an operator, such as taking a snapshot",
        .needs = {.abilities = {Ability::actions}},
        .only_when_asked = true,
    });
    return instance;
}

}  // namespace squall::nemesis
