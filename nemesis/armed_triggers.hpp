// Matches events against the triggers that are armed. Every source of events has one: the
// simulator, the links between real nodes, and their disks. Pure.
//
// The kind of a message is its type, followed by its Boolean fields, each after a space:
// "request_vote_res vote_granted=true". A trigger names a kind or its leading words.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "nemesis/fault.hpp"

namespace squall::nemesis {

struct NodeEvent {
    TriggerEvent event = TriggerEvent::message;
    NodeId node = 0;
    NodeId receiver = 0;
    std::string_view kind{};
};

/// Returns whether `wanted` is empty, the message's kind, or its leading words.
[[nodiscard]] bool is_of_kind(std::string_view kind, std::string_view wanted);

/// Returns the kind of a message in JSON, as bounded and printable text. Arrays hold log entries,
/// so their fields do not count.
[[nodiscard]] std::string json_message_kind(std::string_view type, std::string_view json);

[[nodiscard]] inline std::string_view type_of_kind(std::string_view kind) {
    return kind.substr(0, kind.find(' '));
}

class ArmedTriggers {
  public:
    void arm(FaultId id, const Trigger& trigger);

    /// Ignores unknown ids.
    void disarm(FaultId id);

    /// A process of the node starts. It takes the waiting `start` trigger with the lowest id, so
    /// several of them interrupt one start after another.
    void started(NodeId node);

    /// Returns the triggers that the event fires; each fires once. `Trigger::quiet` requires that
    /// events are also reported while nothing is armed.
    [[nodiscard]] std::vector<Triggered> see(Time now, const NodeEvent& event);

    /// Returns whether the node has fired a trigger that is not disarmed yet.
    [[nodiscard]] bool holds(NodeId node) const;

    [[nodiscard]] bool empty() const { return armed_.empty(); }

  private:
    struct Armed {
        Trigger trigger;
        NodeId fired_by = 0;
        bool awaits_start = false;
        std::vector<std::string> passed{};  ///< The kinds of the skipped events.
    };

    std::map<FaultId, Armed> armed_;
    std::map<std::tuple<NodeId, TriggerEvent, std::string>, Time, std::less<>> latest_;
};

}  // namespace squall::nemesis
