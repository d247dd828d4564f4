// The faults in force at one moment and what they amount to together. Both drivers use it, so that
// overlapping faults mean the same on real processes and in the simulator: a node is down while any
// kill or loss of power holds it, paused while any pause does, and a link or a clock obeys the
// combination of all its rules.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "nemesis/fault.hpp"

namespace squall::nemesis {

class ActiveFaults {
  public:
    void begin(FaultId id, const Fault& fault);

    /// Harmless when `id` is not active.
    void end(FaultId id);

    [[nodiscard]] bool down(NodeId node) const;
    /// Returns whether the node is down by another fault than a graceful restart.
    [[nodiscard]] bool killed(NodeId node) const;
    [[nodiscard]] bool paused(NodeId node) const;

    /// Returns whether a stall or an operator's call may make the node act late or early.
    [[nodiscard]] bool off_schedule(NodeId node) const;

    /// Of overlapping stalls of one part, the one with the highest id applies.
    [[nodiscard]] std::optional<StallFault> stall(NodeId node, NodePart part) const;

    /// The combined rule; the default rule when nothing is active on the link.
    [[nodiscard]] LinkRule rule(Link link) const;

    /// The combined rule; the default rule, true clocks, when nothing is active on the node's.
    [[nodiscard]] ClockRule clock(NodeId node) const;

    /// The combined rule; the default rule, a healthy disk, when nothing is active on the node's.
    [[nodiscard]] DiskRule disk(NodeId node) const;

    /// The furthest that any fault takes it away from being a voter; nothing: it is one.
    [[nodiscard]] std::optional<MemberWay> member(NodeId node) const;

    [[nodiscard]] const std::map<FaultId, Fault>& active() const { return active_; }

    /// Unlike the rules, these outlast their faults. Nodes without changes have no entry.
    [[nodiscard]] const std::map<NodeId, ChangedSettings>& changed_settings() const {
        return settings_;
    }

    /// Returns the step that is due before this start of the node, once.
    [[nodiscard]] BackupStep take_backup_step(NodeId node);

  private:
    std::map<FaultId, Fault> active_;
    std::map<NodeId, ChangedSettings> settings_;
    std::map<NodeId, BackupStep> backup_steps_;
};

}  // namespace squall::nemesis
