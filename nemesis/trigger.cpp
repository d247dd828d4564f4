#include "nemesis/trigger.hpp"

#include <algorithm>

#include <fmt/core.h>

#include "history/assert.hpp"

namespace squall::nemesis {

bool awaits_messages(std::span<const PlannedFault> faults) {
    return std::ranges::any_of(faults, [](const PlannedFault& fault) {
        return fault.when && fault.when->event == TriggerEvent::message;
    });
}

PlannedFault aimed_at(PlannedFault fault, const Triggered& event) {
    SQUALL_ASSERT(fault.when && event.node != 0);
    Trigger& when = *fault.when;
    if (when.event == TriggerEvent::message) {
        when.kind = event.kind;
        when.skip = event.skipped;
    }
    if (!follows_event(fault)) {
        return fault;
    }
    fault.action.reset();
    if (when.target == TriggerTarget::source || event.receiver == 0 ||
        event.receiver == event.node) {
        fault.nodes = {event.node};
    } else if (when.target == TriggerTarget::receiver) {
        fault.nodes = {event.receiver};
    } else {
        fault.nodes = {std::min(event.node, event.receiver), std::max(event.node, event.receiver)};
    }
    return fault;
}

PlannedFault without_trigger(PlannedFault fault) {
    if (fault.when) {
        fault.at += fault.when->waited;
        fault.when.reset();
    }
    return fault;
}

std::string describe(TriggerEvent event, const Triggered& details) {
    const bool message = event == TriggerEvent::message;
    std::string words(trigger_event_names.at(static_cast<std::size_t>(event)));
    if (!details.kind.empty()) {
        words += event == TriggerEvent::start ? " (a call on " + details.kind + ")"
                                              : (message ? " " : " of ") + details.kind;
    }
    if (details.node != 0) {
        words += fmt::format(" {} n{}", message ? "from" : "on", details.node);
    }
    return details.receiver == 0 ? words : fmt::format("{} to n{}", words, details.receiver);
}

std::string describe(const Trigger& trigger) {
    return describe(trigger.event, {.node = trigger.node, .kind = trigger.kind});
}

}  // namespace squall::nemesis
