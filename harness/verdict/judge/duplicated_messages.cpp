#include "harness/verdict/judge/duplicated_messages.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

namespace squall::harness {

namespace {

using history::Event;
using history::FaultPhase;
using history::Time;

struct Copies {
    Time from{};
    Time to{};
    std::int64_t messages = 0;
    std::string name;
};

/// Every fault that delivered messages twice.
std::vector<Copies> copies_in(std::span<const Event> events) {
    std::map<std::uint64_t, Time> begun;
    std::vector<Copies> all;
    for (const Event& event : events) {
        if (!event.fault) {
            continue;
        }
        if (event.fault->phase == FaultPhase::begin) {
            begun[event.fault->id] = event.time;
        } else if (event.fault->phase == FaultPhase::end) {
            const auto effect = event.fault->effect.find("messages_duplicated");
            if (effect != event.fault->effect.end() && effect->second > 0) {
                // The class `message` delays its copies by its own duration.
                const Time from = begun[event.fault->id];
                const Time to = event.fault->name == "message" ? 2 * event.time - from : event.time;
                all.push_back({from, to, effect->second, event.fault->name});
            }
        }
    }
    return all;
}

}  // namespace

std::string duplicated_meanwhile(std::span<const Event> events,
                                 std::span<const std::uint64_t> evidence) {
    Time first = Time::max();
    Time last = Time::min();
    for (const std::uint64_t index : evidence) {
        if (index < events.size()) {
            first = std::min(first, events[index].time);
            last = std::max(last, events[index].time);
        }
    }
    std::string when;
    for (const Copies& copies : copies_in(events)) {
        if (copies.from <= last && copies.to >= first) {
            when += fmt::format("{}{} from {:.3f} to {:.3f} s ({})",
                                when.empty() ? "" : ", ",
                                copies.name,
                                history::to_seconds(copies.from),
                                history::to_seconds(copies.to),
                                copies.messages);
        }
    }
    return when.empty()
               ? ""
               : fmt::format(
                     "meanwhile messages between nodes were delivered twice: {}; TCP never does "
                     "that, and a request that is forwarded twice may have been executed twice",
                     when);
}

}  // namespace squall::harness
