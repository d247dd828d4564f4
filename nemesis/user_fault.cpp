#include "nemesis/user_fault.hpp"

#include <algorithm>

#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"

namespace squall::nemesis {

std::string describe(const HookFault& fault) {
    return std::string(user_prefix) + fault.name + " " + to_text(fault.nodes);
}

std::vector<PlannedFault> UserFault::schedule(const ScheduleParameters& parameters) const {
    const std::vector<std::string_view> shapes(spec_.shapes.begin(), spec_.shapes.end());
    std::vector<PlannedFault> faults;
    for (Timetable timetable(parameters, name()); !timetable.over();) {
        const std::string_view shape = timetable.shape(shapes);
        const Duration duration =
            spec_.duration == Duration{}
                ? timetable.duration(shape, DurationRange{0.5, 3})
                : std::min(spec_.duration, parameters.length - timetable.start());
        faults.push_back(
            entry_at(timetable, parameters.first_id + faults.size(), name(), shape, duration));
        timetable.advance(duration);
    }
    return faults;
}

std::optional<Fault> UserFault::resolve(const PlannedFault& planned,
                                        const ClusterView& view) const {
    const HookFault fault{choose_targets(planned, view), planned.name.substr(user_prefix.size())};
    if (fault.nodes.empty()) {
        return std::nullopt;
    }
    return Fault{planned.name, describe(fault), fault.nodes, fault};
}

}  // namespace squall::nemesis
