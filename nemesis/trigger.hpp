// Turns an entry that waits for an event into what is injected, recorded and shrunk. Pure.
#pragma once

#include <span>
#include <string>

#include "nemesis/fault.hpp"

namespace squall::nemesis {

[[nodiscard]] bool awaits_messages(std::span<const PlannedFault> faults);

/// Returns whether the event decides the entry's targets, so that its class has to resolve it.
[[nodiscard]] inline bool follows_event(const PlannedFault& fault) {
    return fault.when && fault.when->target != TriggerTarget::planned;
}

/// Returns the entry with the event's targets. Its trigger now names the kind of the message, which
/// selects the same event in the simulator and a similar one on real processes.
[[nodiscard]] PlannedFault aimed_at(PlannedFault fault, const Triggered& event);

/// Returns a realised entry as a timed one, at the time of its injection.
[[nodiscard]] PlannedFault without_trigger(PlannedFault fault);

/// Returns a phrase such as "message vote_reply from n2 to n1" or "fsync of log on n3".
[[nodiscard]] std::string describe(TriggerEvent event, const Triggered& details);

/// The same for the awaited event.
[[nodiscard]] std::string describe(const Trigger& trigger);

}  // namespace squall::nemesis
