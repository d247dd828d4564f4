#include "nemesis/restart.hpp"

#include <algorithm>
#include <array>

#include "history/assert.hpp"
#include "nemesis/built_in_class.hpp"
#include "nemesis/choices.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"
#include "nemesis/topology.hpp"

namespace squall::nemesis {

namespace {

constexpr std::array<std::string_view, 5> restart_shapes{
    "one", "minority", "all", "leader", "leader"};
constexpr std::array<std::string_view, 3> rollback_names{"none", "full", "partial"};
constexpr std::string_view roll_back = "back";

std::optional<Fault> restart_of(const PlannedFault& planned,
                                const ClusterView& view,
                                NodeVersion version) {
    const RestartFault fault{choose_targets(planned, view), version};
    if (fault.nodes.empty()) {
        return std::nullopt;
    }
    return Fault{planned.name, describe(fault), fault.nodes, fault};
}

class Restart final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        return simple_schedule(parameters, name(), restart_shapes, DurationRange{0.5, 2});
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        return restart_of(planned, view, NodeVersion::unchanged);
    }
};

class Upgrade final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    /// The steps divide the run evenly, so that every mix of versions serves clients and meets the
    /// other faults.
    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        Nodes order = shuffled(all_nodes(parameters),
                               history::Stream(parameters.seed, "nemesis/upgrade").bits(0, 0));
        if (parameters.rollback == Rollback::partial) {
            order.resize(std::max<std::size_t>(1, (order.size() - 1) / 2));
        }
        const std::size_t steps = order.size() * (parameters.rollback == Rollback::none ? 1 : 2);
        const Duration gap = parameters.length / static_cast<Duration::rep>(steps + 1);
        std::vector<PlannedFault> faults(steps);
        for (std::size_t i = 0; i < steps; ++i) {
            faults[i].id = parameters.first_id + i;
            faults[i].name = name();
            faults[i].shape = i < order.size() ? "forward" : roll_back;
            faults[i].at = gap * static_cast<Duration::rep>(i + 1);
            faults[i].duration = std::min(parameters.election_timeout, gap) / 2;
            faults[i].nodes = {order[i % order.size()]};
        }
        return faults;
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        return restart_of(
            planned,
            view,
            planned.shape == roll_back ? NodeVersion::previous : NodeVersion::current);
    }
};

/// The entries of a roll share their random bits, and so choose the same values.
void add_roll(PlannedFault step,
              const ScheduleParameters& parameters,
              std::vector<PlannedFault>& faults) {
    step.duration = std::min(step.duration, parameters.election_timeout / 2);
    for (const NodeId node : shuffled(all_nodes(parameters), step.draw)) {
        step.nodes = {node};
        if (step.at + step.duration <= parameters.length) {
            faults.push_back(step);
        }
        step.at += step.duration + parameters.election_timeout;
    }
}

class SettingsRestart final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        constexpr std::array<std::string_view, 3> shapes{"one", "leader", "roll"};
        std::vector<PlannedFault> faults;
        for (Timetable timetable(parameters, name()); !timetable.over();) {
            const std::string_view shape = timetable.shape(shapes);
            const PlannedFault step =
                entry_at(timetable, 0, name(), shape, timetable.duration(shape, {0.3, 1.5}));
            if (shape == "roll") {
                add_roll(step, parameters, faults);
            } else {
                faults.push_back(step);
            }
            timetable.advance(faults.back().at + faults.back().duration - timetable.start());
        }
        return numbered(std::move(faults), parameters.first_id);
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        RestartFault fault{choose_targets(planned, view)};
        if (fault.nodes.empty() || view.settings.empty()) {
            return std::nullopt;
        }
        const auto found = view.changed.find(fault.nodes.front());
        ChangedSettings current = found == view.changed.end() ? ChangedSettings() : found->second;
        const Choices choices(planned.draw, name());
        const std::string& certain = view.settings[planned.draw % view.settings.size()].name;
        for (const auto& [setting, values] : view.settings) {
            SQUALL_ASSERT(values.size() >= 2);
            if (setting != certain && !choices.coin(setting, 1)) {
                continue;
            }
            std::size_t index = choices.between(setting, 0, UINT16_MAX) % values.size();
            if (values[index] == current.try_emplace(setting, values.front()).first->second) {
                index = (index + 1) % values.size();
            }
            fault.settings.push_back({setting, values[index]});
        }
        return Fault{planned.name, describe(fault), fault.nodes, fault};
    }
};

/// A run has one backup at a time. The class `restore` puts it back on its node, and `clone` on
/// another follower. harness/run/backup_guard.hpp decides whether an entry is safe when its time
/// comes.
class BackupRestore final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        const Duration timeout = parameters.election_timeout;
        const bool wipes =
            name() == restore_fault && std::ranges::count(parameters.declared, wipe_variant) > 0;
        std::vector<PlannedFault> faults;
        for (Timetable timetable(parameters, name()); !timetable.over() && timetable.fits(3.5);) {
            PlannedFault step = entry_at(timetable, 0, name(), "backup", timeout / 4);
            if (wipes && step.draw % 2 == 0) {
                step.shape = "wipe";
                faults.push_back(step);
                timetable.advance((timeouts_to_notice_restore + 1) * timeout);
                continue;
            }
            faults.push_back(step);
            const Duration age = timetable.duration("restore", {2.5, 5}) - step.duration;
            step.shape = "restore";
            step.at += age;
            faults.push_back(step);
            timetable.advance(age + (timeouts_to_notice_restore + 1) * timeout);
        }
        return numbered(std::move(faults), parameters.first_id);
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        RestartFault fault{planned.nodes};
        if (planned.shape == "backup" || planned.shape == "wipe") {
            fault.backup = planned.shape == "wipe" ? BackupStep::wipe : BackupStep::take;
            if (fault.nodes.empty()) {
                fault.nodes = shuffled(others(live_nodes(view), {view.leader}), planned.draw);
            }
        } else if (planned.shape == "restore" && view.backed_up != 0) {
            fault.backup = BackupStep::restore;
            fault.nodes = name() == clone_fault
                              ? shuffled(others(live_nodes(view), {view.leader, view.backed_up}),
                                         planned.draw)
                              : Nodes{view.backed_up};
        }
        if (fault.backup == BackupStep::none || fault.nodes.empty()) {
            return std::nullopt;
        }
        fault.nodes.resize(1);
        return Fault{planned.name, describe(fault), fault.nodes, fault};
    }
};

}  // namespace

BackupStep backup_step_of(const Action& action) {
    const auto* restart = std::get_if<RestartFault>(&action);
    return restart == nullptr ? BackupStep::none : restart->backup;
}

bool changes_settings(std::span<const PlannedFault> faults) {
    return std::ranges::any_of(faults, [](const PlannedFault& fault) {
        const auto* restart = fault.action ? std::get_if<RestartFault>(&*fault.action) : nullptr;
        return restart != nullptr ? !restart->settings.empty() : fault.name == settings_fault;
    });
}

std::string describe(const RestartFault& fault) {
    const char* verb = fault.version == NodeVersion::unchanged ? "restart "
                       : fault.version == NodeVersion::current ? "upgrade "
                                                               : "upgrade: roll back ";
    std::string words = verb + to_text(fault.nodes);
    if (fault.backup != BackupStep::none) {
        words += fault.backup == BackupStep::take   ? " after copying its data directory"
                 : fault.backup == BackupStep::wipe ? " with an empty data directory"
                                                    : " from the copied data directory";
    }
    for (const SettingChange& change : fault.settings) {
        words += &change == fault.settings.data() ? " with " : ", ";
        words += change.name + "=" + change.value;
    }
    return words;
}

std::string_view to_string(Rollback rollback) {
    return rollback_names.at(static_cast<std::size_t>(rollback));
}

std::optional<Rollback> find_rollback(std::string_view name) {
    const auto* found = std::ranges::find(rollback_names, name);
    return found == rollback_names.end()
               ? std::nullopt
               : std::optional(static_cast<Rollback>(found - rollback_names.begin()));
}

const FaultClass& restart_class() {
    static const Restart instance({
        .name = "restart",
        .description = "stops nodes gracefully and starts them again: one node, a minority, all "
                       "or the leader",
        .needs = {.abilities = {Ability::processes}},
        .only_when_asked = true,
    });
    return instance;
}

const FaultClass& settings_class() {
    static const SettingsRestart instance({
        .name = settings_fault,
        .description = "restarts one node, the leader or all nodes in turn with other settings",
        .needs = {.abilities = {Ability::changeable_settings}},
        .only_when_asked = true,
    });
    return instance;
}

const FaultClass& restore_class() {
    static const BackupRestore instance({
        .name = restore_fault,
        .description =
            "copies the data directory of a follower, and later restarts it from the copy",
        .needs = {.abilities = {Ability::restores}, .nodes = 3},
        .only_when_asked = true,
    });
    return instance;
}

const FaultClass& clone_class() {
    static const BackupRestore instance({
        .name = clone_fault,
        .description =
            "copies the data directory of a follower, and later restarts another one from the copy",
        .needs = {.abilities = {Ability::restores}, .nodes = 3},
        .only_when_asked = true,
    });
    return instance;
}

const FaultClass& upgrade_class() {
    static const Upgrade instance({
        .name = upgrade_fault,
        .description = "starts the cluster on a previous version (--upgrade-from), and restarts "
                       "one node after another on the current one",
        .needs = {.abilities = {Ability::processes, Ability::previous_version}},
        .only_when_asked = true,
    });
    return instance;
}

}  // namespace squall::nemesis
