// What a run, real or simulated, hands to the judge. The judge needs nothing else, so a run can be
// judged again from its directory.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/check.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/run.hpp"
#include "history/event.hpp"

namespace squall::harness {

/// A lag, with the time at which the controller noticed it.
struct LagSample {
    Time at{};
    Duration lag{};
};

/// Did the machine let the harness and the nodes run? Zero in the simulator.
struct LagFacts {
    /// Worst lateness of the controller's timers, or wait of a node's thread for a CPU within the
    /// time of an election timeout, over the whole run.
    Duration loop_lag_max{};
    Duration loop_lag_recovery_max{};  ///< The same, after healing.
    double cpu_steal = 0;              ///< Share of CPU time stolen by the hypervisor, 0 to 1.
    Duration recovery_stalls{};        ///< Sum of the lags after healing that count as stalls.
    std::vector<LagSample> samples{};  ///< Without negligible lags. Results do not store them.
};

/// Name of the wiring check that exists when the nodes need no messages to each other. Link faults
/// then have nothing to act on, and coverage does not require them.
inline constexpr std::string_view unused_links_check = "links";

/// Names of the checks that exist when Plan::kills_need_data has spared the nodes throughout, when
/// leaders serve reads locally, and when their commit field is read as a count. Their details
/// qualify the verdict of a run or a campaign.
inline constexpr std::string_view no_kills_check = "kills";
inline constexpr std::string_view local_reads_check = "local-reads";
inline constexpr std::string_view commit_count_check = "commit-count";

[[nodiscard]] inline bool qualifies_verdict(const checker::Check& check) {
    return !check.ignored && (check.name == no_kills_check || check.name == local_reads_check ||
                              check.name == commit_count_check);
}

/// Name of the check that exists, and is unknown, when this machine could only inject weaker faults
/// than the plan has.
inline constexpr std::string_view capabilities_check = "capabilities";

/// What a message and a write may take while nothing is wrong with link or disk, by which bounds on
/// time are derived.
struct AssumedDelays {
    Duration link = std::chrono::milliseconds(3);
    Duration sync = std::chrono::milliseconds(15);
    Duration start = std::chrono::milliseconds(1000);  ///< Of a node, with its recovery.
};

/// What a host has declared about its elections. Each value includes those before it.
enum class HostElections : std::uint8_t {
    basic,     ///< The longest timeout is known.
    pre_vote,  ///< A node that cannot win delays no other.
    stable,    ///< Check-quorum and stickiness keep partly connected nodes from disrupting.
};

/// Something that was found wrong while the run went on.
struct LiveFinding {
    Time at{};  ///< When the last event of its evidence happened.
    checker::Check check;
};

struct RunRecord {
    Plan plan;      ///< As asked for.
    Plan realised;  ///< As it happened.
    std::vector<history::Event> events;
    std::vector<history::Event> audit_events;  ///< Write-once keys, local reads and digests.
    ReplicaComparison replicas;
    RecoveryFacts recovery;
    std::optional<std::uint64_t> leader_changes;
    std::vector<NodeExited> unplanned_exits;
    std::vector<NodeQuote> error_responses;
    std::vector<std::string> remarks;           ///< See Results.
    std::vector<checker::Check> trace_checks;   ///< Raft invariants over the node traces.
    std::vector<checker::Check> wiring_checks;  ///< What carried the messages saw go wrong.
    std::vector<LiveFinding> live_findings;     ///< In the order in which they were found.
    std::vector<checker::RuleStatus> rules;     ///< Empty if no messages were observed.
    std::string guessed_mapping;  ///< Commented TOML for the user to review; may be empty.
    LagFacts lag;
    AssumedDelays delays;
    std::optional<HostElections> host_elections;  ///< Empty unless a host ran.
    Duration elapsed{};                           ///< Main phase to end, in the run's own time.
    /// CLOCK_MONOTONIC when the run's time was 0: places node traces beside the history, in plots
    /// only. 0 in the simulator, whose traces carry the run's own time.
    Time monotonic_origin{};
    /// The run is void, but was complete, and the reason cannot have kept it from recovering.
    bool void_after_run = false;
    std::string void_reason;  ///< Not empty: the harness failed, the run is void; what there is, is
                              ///< judged all the same.
    /// The result of `plan.model_program`, if that has run.
    std::optional<checker::Check> model_check{};
    /// What the runtimes of real nodes printed about their threads, if the cluster did not recover.
    std::map<NodeId, std::string> stacks{};
};

}  // namespace squall::harness
