#include "harness/run/waiting_faults.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/core.h>

#include "history/assert.hpp"
#include "nemesis/trigger.hpp"

namespace squall::harness {

void WaitingFaults::arm(nemesis::PlannedFault planned) {
    SQUALL_ASSERT(planned.when && !armed_until_.contains(planned.id));
    // An entry at time 0 concerns the first start, also in a replay.
    if (planned.at != Time{}) {
        planned.at = output_.now();
    }
    const Time expiry = output_.now() + planned.when->within;
    armed_until_[planned.id] = expiry;
    output_.push(Arm{planned.id, *planned.when});
    entries_.push_back({std::move(planned), expiry});
}

void WaitingFaults::triggered(const Triggered& event) {
    // A fault may be unable to begin while its node is held.
    constexpr Duration hold_max = std::chrono::milliseconds(50);
    const auto entry =
        std::ranges::find(entries_, event.id, [](const Entry& each) { return each.planned.id; });
    if (entry == entries_.end() || !entry->cause.empty()) {
        return;
    }
    entry->planned = nemesis::aimed_at(std::move(entry->planned), event);
    nemesis::Trigger& when = *entry->planned.when;
    entry->due = output_.now() + when.delay;
    when.waited = entry->due - entry->planned.at;
    const std::string words = nemesis::describe(when.event, event);
    if (when.delay == Duration{}) {
        entry->cause = ", at " + words;
        armed_until_.at(event.id) = output_.now() + hold_max;
    } else {
        entry->cause =
            fmt::format(", {:.1f} ms after {}", 1000 * history::to_seconds(when.delay), words);
        disarm(event.id);
    }
}

std::vector<WaitingFaults::Entry> WaitingFaults::take_due(Time until) {
    std::vector<Entry> due;
    if (next_due() > until) {
        return due;
    }
    for (auto armed = armed_until_.begin(); armed != armed_until_.end();) {
        const auto [id, end] = *armed++;
        if (end <= until) {
            disarm(id);
        }
    }
    const auto is_due = [until](const Entry& entry) { return entry.due <= until; };
    std::ranges::copy_if(entries_, std::back_inserter(due), is_due);
    std::erase_if(entries_, is_due);
    return due;
}

void WaitingFaults::disarm(FaultId id) {
    if (armed_until_.erase(id) > 0) {
        output_.push(Disarm{id});
    }
}

Time WaitingFaults::next_due() const {
    Time due = Time::max();
    for (const Entry& entry : entries_) {
        due = std::min(due, entry.due);
    }
    for (const auto& [id, end] : armed_until_) {
        due = std::min(due, end);
    }
    return due;
}

}  // namespace squall::harness
