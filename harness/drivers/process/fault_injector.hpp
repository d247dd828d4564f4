// Carries out faults on processes and links, and measures what each did. What holds at a moment is
// ActiveFaults' decision; this brings nodes and links there and reports FaultBegun when a fault is
// in force everywhere and FaultEnded when it is undone.
//
// Effects: nodes_killed and down_ms (from the exit to the new spawn), nodes_paused and paused_ms
// (from the stop of the last thread to the resumption or the exit), both summed over the nodes;
// messages_cut, _dropped, _delayed, _duplicated, _reordered on the links that the fault's own rules
// touch in that way, while it was in force; nodes_without_power, bytes_lost and the other effects
// on disks (docs/reference/faults.md); clock_changes, the new rules under which nodes have read
// their clocks, and clock_offset_ms_max, how far off the worst of these readings was.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "harness/drivers/process/link/links.hpp"
#include "harness/drivers/process/node/clock_control.hpp"
#include "harness/drivers/process/node/disk_surface.hpp"
#include "harness/drivers/process/node/node_change.hpp"
#include "harness/run/run.hpp"
#include "nemesis/active_faults.hpp"

namespace squall::harness::process {

/// The cluster as the injector sees it. Calls return at once.
class FaultSurface {
  public:
    FaultSurface() = default;
    FaultSurface(const FaultSurface&) = delete;
    FaultSurface& operator=(const FaultSurface&) = delete;
    virtual ~FaultSurface() = default;

    virtual void want(NodeId node, bool down, bool paused) = 0;
    [[nodiscard]] virtual bool up(NodeId node) const = 0;
    [[nodiscard]] virtual bool paused(NodeId node) const = 0;
    /// Reads all links, then puts the rules in force, then calls back.
    virtual void apply_links(std::map<nemesis::Link, nemesis::LinkRule> rules,
                             std::function<void(LinkReadings)> done) = 0;
    virtual void set_clock(NodeId node, const nemesis::ClockRule& rule) = 0;
    virtual void measure_clock(NodeId node) = 0;  ///< ClockControl::restart_measurement.
    [[nodiscard]] virtual ClockControl::Reading read_clock(NodeId node) const = 0;
    [[nodiscard]] virtual Time now() const = 0;
    virtual void report(const Input& input) = 0;
};

class FaultInjector {
  public:
    /// Both arguments outlive it.
    FaultInjector(FaultSurface& surface, DiskSurface& disks) : surface_(surface), disks_(disks) {}

    /// `effect` is added to the measured one.
    void inject(FaultId id,
                const nemesis::Fault& fault,
                std::map<std::string, std::int64_t> effect = {});

    /// Returns whether only graceful restarts hold the node down.
    [[nodiscard]] bool only_stopped(NodeId node) const {
        return in_force_.down(node) && !in_force_.killed(node);
    }

    /// These two are those of ActiveFaults.
    [[nodiscard]] const auto& changed_settings() const { return in_force_.changed_settings(); }

    [[nodiscard]] nemesis::BackupStep take_backup_step(NodeId node) {
        return in_force_.take_backup_step(node);
    }

    /// A fault that is not in force yet is undone as soon as it is.
    void heal(FaultId id);

    /// Says once more what is wanted of the node.
    void restate(NodeId node);

    /// What happened to a node, whoever caused it.
    void on_change(NodeId node, NodeChange change);

  private:
    using Effect = std::map<std::string, std::int64_t>;

    struct Active {
        nemesis::Fault fault;
        std::set<NodeId> awaited;  ///< Nodes that have not yet reached the state wanted.
        bool in_force = false;     ///< A power loss may first wait for a sync.
        bool begun = false;
        bool heal_wanted = false;
        std::set<NodeId> bitten;
        std::map<NodeId, Time> since;  ///< Nodes in the faulty state now.
        Duration total{};
        LinkReadings before;
        std::map<NodeId, std::uint64_t> clock_changes_before;
        Effect measured;  ///< On clocks and disks.
        std::map<NodeId, nemesis::DiskCounters> disks_before;
        std::vector<history::FileLoss> lost;
    };

    void take_hold(FaultId id);
    void measure_disks(Active& active);
    void apply(const nemesis::Fault& fault, std::function<void(LinkReadings)> links_done);
    void begin_if_complete(FaultId id);
    void end(FaultId id, const LinkReadings& after);
    void begin_measuring_clocks(Active& active) const;
    [[nodiscard]] Effect clock_effect(const Active& active) const;
    void note_change(FaultId id, Active& active, NodeId node, NodeChange change);
    void leave_pauses(NodeId node);
    void for_each_active(const std::function<void(FaultId, Active&)>& visit);
    void bite(Active& active, NodeId node) const;
    void lose_memory(FaultId id, Active& active, NodeId node);
    void release(Active& active, NodeId node) const;

    FaultSurface& surface_;
    DiskSurface& disks_;
    nemesis::ActiveFaults in_force_;
    std::map<FaultId, Active> active_;
};

}  // namespace squall::harness::process
