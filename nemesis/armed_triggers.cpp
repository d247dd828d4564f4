#include "nemesis/armed_triggers.hpp"

#include <algorithm>
#include <numeric>
#include <set>

#include "nemesis/message_purpose.hpp"

namespace squall::nemesis {

namespace {

/// The tested program chooses the kinds, so their number is bounded. Further ones count as new.
constexpr std::size_t remembered_kinds_max = 4096;

std::string as_word(std::string_view text) {
    constexpr std::size_t word_bytes_max = 100;
    std::string word(text.substr(0, word_bytes_max));
    std::ranges::replace_if(
        word, [](char letter) { return letter <= ' ' || letter > '~' || letter == '@'; }, '_');
    return word;
}

bool awaits(const Trigger& trigger, const NodeEvent& event) {
    const bool any_call =
        trigger.event == TriggerEvent::start && event.event != TriggerEvent::message;
    if ((trigger.event != event.event && !any_call) ||
        (trigger.node != 0 && trigger.node != event.node)) {
        return false;
    }
    return event.event == TriggerEvent::message
               ? is_of_kind(event.kind, trigger.kind) ||
                     (trigger.kind.starts_with('@') && purpose_of(event.kind) == trigger.kind)
               : event.kind.find(trigger.kind) != std::string_view::npos;
}

}  // namespace

bool is_of_kind(std::string_view kind, std::string_view wanted) {
    return wanted.empty() || kind == wanted ||
           (kind.starts_with(wanted) && kind[wanted.size()] == ' ');
}

std::string json_message_kind(std::string_view type, std::string_view json) {
    constexpr std::size_t flags_max = 4;
    std::set<std::string> flags;  // Some encoders write fields in a random order.
    std::string_view name;
    int arrays = 0;
    for (std::size_t at = 0; at < json.size() && flags.size() < flags_max; ++at) {
        const char letter = json[at];
        if (letter == '"') {
            const std::size_t begin = ++at;
            while (at < json.size() && json[at] != '"') {
                at += json[at] == '\\' ? 2U : 1U;
            }
            name = json.substr(begin, at - begin);
        } else if (letter == '[' || letter == ']') {
            arrays += letter == '[' ? 1 : -1;
        } else if (arrays == 0 && (letter == 't' || letter == 'f')) {
            flags.insert(" " + as_word(name) + (letter == 't' ? "=true" : "=false"));
        }
    }
    return std::accumulate(flags.begin(), flags.end(), as_word(type));
}

void ArmedTriggers::arm(FaultId id, const Trigger& trigger) {
    armed_.insert_or_assign(
        id, Armed{.trigger = trigger, .awaits_start = trigger.event == TriggerEvent::start});
}

void ArmedTriggers::started(NodeId node) {
    for (auto& [id, armed] : armed_) {
        if (armed.awaits_start && (armed.trigger.node == 0 || armed.trigger.node == node)) {
            armed.awaits_start = false;
            armed.trigger.node = node;
            return;
        }
    }
}

void ArmedTriggers::disarm(FaultId id) {
    armed_.erase(id);
}

std::vector<Triggered> ArmedTriggers::see(Time now, const NodeEvent& event) {
    Duration silence = Duration::max();
    if (const auto seen = latest_.find(std::tuple{event.node, event.event, event.kind});
        seen != latest_.end()) {
        silence = now - seen->second;
        seen->second = now;
    } else if (latest_.size() < remembered_kinds_max) {
        latest_.emplace(std::tuple{event.node, event.event, std::string(event.kind)}, now);
    }
    std::vector<Triggered> fired;
    for (auto& [id, armed] : armed_) {
        if (armed.fired_by != 0 || armed.awaits_start || silence < armed.trigger.quiet ||
            !awaits(armed.trigger, event)) {
            continue;
        }
        if (armed.trigger.skip > 0) {
            --armed.trigger.skip;
            armed.passed.emplace_back(event.kind);
            continue;
        }
        armed.fired_by = event.node;
        const auto skipped = std::ranges::count_if(armed.passed, [&event](const std::string& kind) {
            return is_of_kind(kind, event.kind);
        });
        fired.push_back({id,
                         event.node,
                         event.receiver,
                         std::string(event.kind),
                         static_cast<std::uint32_t>(skipped)});
    }
    return fired;
}

bool ArmedTriggers::holds(NodeId node) const {
    return std::ranges::any_of(armed_,
                               [node](const auto& entry) { return entry.second.fired_by == node; });
}

}  // namespace squall::nemesis
