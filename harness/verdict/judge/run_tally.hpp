// The verdict of many runs, for `run`, `sim` and the cells of a suite. Pure.
//
// A run that lacks only coverage does not make the result unknown if the other runs supply it. The
// same holds for trace events of another Raft, which may hide its no-ops. Any other undecided check
// does.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/verdict/judge/campaign_policy.hpp"
#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/judge/search_goals.hpp"

namespace squall::harness {

/// Whether the run is unknown although every check other than coverage holds.
[[nodiscard]] bool lacks_only_coverage(const Results& results);

/// Whether the run was void, or undecided only because the machine stalled.
[[nodiscard]] bool is_set_aside(const Results& results);

/// Whether the repeat replaces the run that was set aside. A pass does not replace a void run,
/// because the system may have caused it.
[[nodiscard]] bool repeat_counts(RunVerdict first, RunVerdict repeat);

/// Orders runs by how well they explain a verdict. A `fatal` run makes further ones pointless.
enum class RunRank : std::uint8_t {
    valid,
    void_run,
    uncovered,
    untraced,
    stalled,
    undecided,
    fatal,
    failed
};

/// The stop rule.
[[nodiscard]] bool stops_after(const CampaignPolicy& policy, RunRank rank);

struct RunTally {
    CampaignPolicy policy = {};
    std::vector<std::string> required = {};  ///< Fault classes that must take effect in some run.
    std::uint64_t ok_wanted = UINT64_MAX;    ///< Successful operations that one run needs.
    /// No single run needs the required classes, so only their sum can show that one is missing.
    bool pools_classes = false;
    bool faults_wait = false;
    std::uint64_t runs_wanted = 0;  ///< A replay needs all its repeats to rule out a rare failure.

    std::uint64_t runs = 0;  ///< Without those that were set aside.
    std::uint64_t set_aside = 0;
    std::uint64_t voids = 0;
    std::uint64_t invalid = 0;
    std::uint64_t unknown = 0;
    std::uint64_t uncovered = 0;  ///< Unknown runs that lack only coverage.
    std::uint64_t untraced = 0;   ///< Other unknown runs that lack only trace events and coverage.
    std::uint64_t untraced_only = 0;  ///< Those of them that have coverage.
    std::uint64_t served = 0;         ///< Runs that served clients in their main phase.
    std::uint64_t unrecovered = 0;    ///< Further runs that the deadline ended during recovery.
    std::uint64_t ok_operations = 0;
    std::uint64_t ok_operations_min = UINT64_MAX;
    bool failed = false;        ///< Set by the caller, who knows which failures are quarantined.
    bool unstored = false;      ///< A run could not be written.
    bool start_failed = false;  ///< In a plan that interrupts a first start.
    Duration elapsed{};
    std::string void_reason = {};                   ///< Of the first void run.
    std::set<std::string> planned = {};             ///< The classes of the planned faults.
    std::set<std::string> effective = {};           ///< Those that took effect in some run.
    std::set<std::string> ignored_violations = {};  ///< Ignored checks that some run violated.
    std::map<std::string, bool> traced = {};      ///< By trace check: whether some run decided it.
    std::vector<checker::RuleStatus> rules = {};  ///< A rule counts if some run checked it.
    std::map<std::string, std::uint64_t> deviations = {};  ///< The number of runs with each.
    /// By check: a sentence that qualifies the verdict. That about kills holds for all runs.
    std::map<std::string, std::string, std::less<>> notes = {};
    /// The first of each kind of Results::caveats, by its text without digits and files.
    std::map<std::string, std::string> caveats = {};
    SearchGoals goals = {};
    /// Classes without which a search is too short. A slow system may finish only a few runs.
    std::vector<std::string> main_classes = {};
    std::uint64_t ok_operations_max = 0;

    void require_coverage_of(const Plan& plan);
    RunRank add(const Results& results);

    /// Whether the run must not be added, because a deadline ended its faults early.
    [[nodiscard]] bool is_too_short(const Results& results) const;

    [[nodiscard]] std::uint64_t finished() const { return runs + set_aside; }

    /// Whether so many runs failed that known failures could hide any other.
    [[nodiscard]] bool mostly_failed() const { return 10 * invalid > 9 * finished(); }

    /// Returns the number of unknown runs that lack at most coverage, given the other runs' traces.
    [[nodiscard]] std::uint64_t hollow() const;

    /// Returns the main classes that never took effect.
    [[nodiscard]] std::vector<std::string> untried() const;

    /// Returns why the runs together miss the policy's standard, or an empty string.
    [[nodiscard]] std::string gap() const;
    [[nodiscard]] RunVerdict verdict() const;

    /// Returns `notes` as one line.
    [[nodiscard]] std::string joined_notes() const;

    /// Returns lines for the terminal, each after a newline.
    [[nodiscard]] std::string explanation() const;
};

}  // namespace squall::harness
