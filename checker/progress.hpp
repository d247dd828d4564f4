// Liveness in the small: after everything was healed the cluster must serve again within a bound,
// and no node may end that nobody ended. Pure. A cluster cannot be blamed for being late if
// the machine kept it, or the harness, from running, so that a failure under lag is *unknown*.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checker/check.hpp"
#include "history/event.hpp"

namespace squall::checker {

/// The final reads of a run end after this many recovery bounds, even if keys remain.
inline constexpr int final_phase_bounds = 5;

struct ProgressLimits {
    history::Duration recovery_bound{};    ///< From healing to the first success.
    history::Duration election_timeout{};  ///< The longest one of the cluster.
    /// The first request was sent this much later than usual. A success that is late by no more is
    /// *unknown*.
    history::Duration withheld{};
};

/// Did the machine let the harness and the nodes run? Zero in the simulator.
struct LagFacts {
    history::Duration recovery_loop_lag_max{};  ///< Worst lateness or wait for a CPU after healing.
};

/// Check "progress": of what was asked after the note `phase: settle` (everything undone) something
/// completed ok within the bound, and every key that the final phase asked for through a node was
/// served. Where only a quorum was healed, the final phase asks through its nodes alone; the bound
/// is the same. *unknown* when the run ends before the bound, when nothing was asked, when a fault
/// could not be undone or took a majority for ever, or when lag above half an election timeout
/// excuses the cluster.
[[nodiscard]] Check progress_check(std::span<const history::Event> events,
                                   const ProgressLimits& limits,
                                   const LagFacts& lag);

/// A short stall may cost an election, but cannot hold back a responding node for a whole bound.
[[nodiscard]] inline bool is_long_stall(history::Duration lag, history::Duration recovery_bound) {
    return 10 * lag > recovery_bound;
}

/// Returns why the harness or the machine may have prevented a recovery, or nothing.
[[nodiscard]] std::string recovery_excuse(std::span<const history::Event> events,
                                          const ProgressLimits& limits,
                                          const LagFacts& lag);

/// The writes of a run, including those outside its history.
struct RecoveryWrites {
    std::uint64_t asked = 0;                   ///< After healing.
    std::optional<history::Time> succeeded{};  ///< The first of those.
    bool ever = false;                         ///< A write succeeded at any time of the run.
};

/// As above, and one of the writes that were invoked after healing must succeed within the bound.
/// *unknown* if no write of the whole run succeeded, which suggests a wrong configuration.
[[nodiscard]] Check progress_check(std::span<const history::Event> events,
                                   const ProgressLimits& limits,
                                   const LagFacts& lag,
                                   const RecoveryWrites& writes);

/// A node ended though nobody ended it.
struct CrashFinding {
    history::NodeId node = 0;
    std::string how;         ///< "signal 6 (Aborted)", "exit code 3".
    std::string last_words;  ///< End of its stderr.
};

/// Is `how` the way in which programs end when they are asked to: exit code 0, or by SIGTERM,
/// SIGINT or SIGHUP, of which shells and virtual machines make the exit codes 143, 130 and 129?
[[nodiscard]] bool ended_on_request(std::string_view how);

/// Check "no-crash". A signal that nobody sends to himself, and that nobody here sent, is no crash
/// of the node's: *unknown*.
[[nodiscard]] Check crash_check(std::span<const CrashFinding> findings);

/// Returns whether an exit's description or a check's reason tells of a host that hung.
[[nodiscard]] bool is_hang(std::string_view how);

}  // namespace squall::checker
