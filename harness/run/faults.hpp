// The faults of a run: resolves each when its time comes, has it injected and healed, and records
// what became of it. Every fault that was injected is healed, confirmed or not. Part of Run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/backup_guard.hpp"
#include "harness/run/fault_pacer.hpp"
#include "harness/run/output.hpp"
#include "harness/run/waiting_faults.hpp"
#include "harness/run/watch.hpp"
#include "nemesis/active_faults.hpp"

namespace squall::harness {

class FaultBook {
  public:
    /// Throws Failure when the plan names a class that does not exist. All arguments live longer.
    FaultBook(const Plan& plan,
              RunOutput& output,
              ClusterWatch& watch,
              const ServingMeter& serving);

    /// Injects and heals what is due.
    void run_due();

    /// Injects nothing more and heals everything that is active.
    void heal_all();

    /// Adds faults, with new ids and with times counted from now. No earlier entry may be pending.
    void schedule(std::vector<nemesis::PlannedFault> faults);

    /// The requested classes of which no fault has ended with an effect. Where faults wait, it must
    /// also have hit a serving cluster.
    [[nodiscard]] std::vector<std::string> classes_without_effect() const;

    /// Breaks the nodes in ways drawn by seed: down, or not heard, or deaf, or both. Nothing ever
    /// undoes that.
    void break_for_ever(const std::vector<NodeId>& nodes);

    /// Ends the previous pause of this kind, and pauses these nodes, if any, for the audit.
    void pause_for_failover(const std::vector<NodeId>& nodes);

    /// The time at which that pause took hold; the maximum until then.
    [[nodiscard]] Time failover_since() const;

    /// The nodes that may have received a disk error since their last restart, with the end of that
    /// fault. Halting is a safe response to such an error.
    [[nodiscard]] const std::map<NodeId, Time>& disk_errors() const { return disk_errors_; }

    /// Restarts those of the nodes that have `disk_errors`, and returns whether there are any.
    [[nodiscard]] bool restart_halted(std::vector<NodeId> nodes);

    /// The nodes whose membership changes are incomplete, ascending.
    [[nodiscard]] std::vector<NodeId> members_away() const;

    /// Returns whether any membership change has completed.
    [[nodiscard]] bool members_changed() const { return members_changed_; }

    /// Returns whether a requested change of members ended without having been seen.
    [[nodiscard]] bool change_abandoned() const { return change_abandoned_; }

    /// Whether Plan::kills_need_data keeps nodes from being killed now.
    [[nodiscard]] bool spares_nodes() const {
        return plan_.kills_need_data && !watch_.stores_data();
    }

    [[nodiscard]] bool undisturbed() const { return latest_targets_.empty(); }

    void triggered(const Triggered& event) { waiting_.triggered(event); }

    void begun(FaultId id);
    void ended(const FaultEnded& report);

    /// But for what is for ever.
    [[nodiscard]] bool all_ended() const { return open_.size() == for_ever_.size(); }

    /// "partition 3, kill 7": those that were not undone yet, as the harness should have. Empty:
    /// none.
    [[nodiscard]] std::string open_in_words() const;

    [[nodiscard]] std::optional<Time> next_due() const;

    [[nodiscard]] const nemesis::ActiveFaults& active() const { return active_; }

    /// What is in force, in words.
    [[nodiscard]] std::vector<std::string> active_details() const;

    /// A fault has damaged the node's files: it may refuse to start.
    [[nodiscard]] bool rotten(NodeId node) const { return rotten_.contains(node); }

    [[nodiscard]] bool lost_log(NodeId node) const {
        return plan_.declared_limits.log_in_memory && restarted_.contains(node);
    }

    /// Nodes that are down, planned or not, ascending.
    [[nodiscard]] std::vector<NodeId> down() const;

    /// The faults that took hold, as plan entries that repeat them.
    [[nodiscard]] std::vector<nemesis::PlannedFault> realised() const;

  private:
    struct Open {
        nemesis::PlannedFault planned;
        nemesis::Fault fault;
        std::vector<history::FaultTarget> targets;
        bool begun = false;
        Time injected_at{};
        Time begun_at{};
        Time heal_at{};
        bool healing = false;
        bool hit_serving = false;
        std::string cause;  ///< Of a triggered fault; continues its detail in the history.
    };

    [[nodiscard]] std::optional<nemesis::Fault> resolve(const nemesis::PlannedFault& planned) const;
    [[nodiscard]] FaultId unused_id() const;
    void inject(nemesis::PlannedFault planned, std::string cause = {});
    void aim_at_local_reads(nemesis::PlannedFault& planned);
    /// Moves the fault to nodes that the declared limits allow to restart, and records them.
    /// Returns false if there are none.
    [[nodiscard]] bool keep_within_limits(nemesis::PlannedFault& planned, nemesis::Fault& fault);
    /// Returns whether the entry belongs to the end of the run instead of the plan.
    [[nodiscard]] bool is_unplanned(const nemesis::PlannedFault& planned) const;
    void skip(const nemesis::PlannedFault& planned, std::string reason);
    /// Gives the entry the nodes of the one before it, and ends that one.
    void take_over(nemesis::PlannedFault& planned);
    void inject_for_ever(const std::string& detail, NodeId node, nemesis::Action action);
    void heal(FaultId id, Open& open);
    void note_aftermath(const nemesis::Fault& fault, const FaultEnded& report);
    void record(const Open& open, history::FaultPhase phase, const FaultEnded& measured = {});

    const Plan& plan_;
    RunOutput& output_;
    ClusterWatch& watch_;
    const ServingMeter& serving_;
    FaultPacer pacer_;
    WaitingFaults waiting_{output_};
    std::vector<nemesis::PlannedFault> schedule_;  ///< The plan's entries, then the retries.
    std::size_t next_ = 0;                         ///< Index into schedule_.
    std::set<std::string> effective_;              ///< Classes.
    std::map<FaultId, Open> open_;
    std::map<std::string, std::vector<NodeId>> latest_targets_;  ///< By class.
    std::set<FaultId> for_ever_;
    FaultId latest_unplanned_ = 0;
    FaultId failover_ = 0;
    std::map<NodeId, Time> disk_errors_;
    std::uint32_t aimable_ = 0;  ///< The faults that could have been aimed at local reads.
    bool members_changed_ = false;
    bool change_abandoned_ = false;
    std::set<NodeId> rotten_;
    std::set<NodeId> restarted_;  ///< Only under declared limits.
    nemesis::ActiveFaults active_;
    BackupGuard backups_{plan_, watch_, serving_, active_};
    std::map<FaultId, nemesis::PlannedFault> realised_;
};

}  // namespace squall::harness
