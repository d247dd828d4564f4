// Every fault class, in the order in which `squall list` shows them.
#include <algorithm>
#include <array>

#include "nemesis/fault_class.hpp"
#include "nemesis/timetable.hpp"
#include "nemesis/user_fault.hpp"

namespace squall::nemesis {

const FaultClass& action_class();
const FaultClass& bandwidth_class();
const FaultClass& catch_up_class();
const FaultClass& clock_class();
const FaultClass& clone_class();
const FaultClass& corrupt_class();
const FaultClass& disk_class();
const FaultClass& duplicate_class();
const FaultClass& kill_class();
const FaultClass& member_class();
const FaultClass& message_class();
const FaultClass& operator_class();
const FaultClass& packet_class();
const FaultClass& partition_class();
const FaultClass& pause_class();
const FaultClass& power_class();
const FaultClass& ramp_class();
const FaultClass& restart_class();
const FaultClass& restore_class();
const FaultClass& settings_class();
const FaultClass& stall_class();
const FaultClass& transfer_class();
const FaultClass& upgrade_class();

std::span<const FaultClass* const> fault_classes() {
    static const std::array classes{
        &partition_class(), &kill_class(),      &pause_class(),   &packet_class(),
        &ramp_class(),      &clock_class(),     &disk_class(),    &member_class(),
        &transfer_class(),  &duplicate_class(), &power_class(),   &operator_class(),
        &corrupt_class(),   &restart_class(),   &upgrade_class(), &message_class(),
        &catch_up_class(),  &stall_class(),     &action_class(),  &bandwidth_class(),
        &settings_class(),  &restore_class(),   &clone_class(),
    };
    return classes;
}

const FaultClass* find_fault_class(std::string_view name) {
    if (name.starts_with(user_prefix)) {
        static const UserFault any({.name = std::string(user_prefix)});
        return &any;
    }
    const auto classes = fault_classes();
    const auto found = std::find_if(classes.begin(), classes.end(), [name](const auto* candidate) {
        return candidate->name() == name;
    });
    return found == classes.end() ? nullptr : *found;
}

std::vector<PlannedFault> make_schedule(std::span<const FaultClass* const> classes,
                                        const ScheduleParameters& parameters) {
    ScheduleParameters together = parameters;
    together.rot = parameters.rot && std::ranges::none_of(classes, [](const auto* fault_class) {
                       return fault_class->needs().changes_members();
                   });
    std::vector<PlannedFault> merged;
    for (const FaultClass* fault_class : classes) {
        const std::vector<PlannedFault> own = fault_class->schedule(together);
        merged.insert(merged.end(), own.begin(), own.end());
    }
    std::stable_sort(
        merged.begin(), merged.end(), [](const auto& a, const auto& b) { return a.at < b.at; });
    return numbered(std::move(merged), parameters.first_id);
}

}  // namespace squall::nemesis
