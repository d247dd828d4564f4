// What a suite came to, as one value: every output is made from it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/jobs/suite/cells.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/verdict/store/results_store.hpp"
#include "harness/verdict/triage/groups.hpp"
#include "harness/verdict/triage/symptom.hpp"

namespace squall::harness::suite {

inline constexpr int summary_version = 1;

struct CellLine {
    std::string name;
    store::CellState state = store::CellState::pending;
    std::string verdict;  ///< valid, invalid, unknown, void, quarantined; empty: not run.
    std::string reason;
    std::size_t attempts = 0;
    std::uint64_t seeds = 0;
    std::uint64_t ok_operations = 0;
    double duration_s = 0;
    std::size_t failures = 0;
    /// Directories of attempts that are kept, relative to the suite's, worst first.
    std::vector<std::string> kept;
};

struct SuiteGroup {
    triage::Group group;
    std::string quarantined;  ///< Not empty: why it does not count.
    /// From the last good version to the first bad one, that one included; where git knows.
    std::optional<std::uint64_t> commits = {};
    /// The library's known defect, if each of the group's failures in this suite matches one.
    std::string known_defect = {};
};

/// One suite in the row of nights, for the trend.
struct Night {
    store::RowId suite = 0;
    store::UnixMs started = 0;
    std::string version;
    std::string verdict;
    double elapsed_s = 0;
    std::uint64_t seeds = 0;
    std::map<std::string, std::size_t> cells;  ///< By verdict.
    std::size_t groups = 0;                    ///< Different signatures.
};

struct SuiteSummary {
    store::SuiteRow suite;
    std::string verdict;  ///< valid, invalid, unknown, void.
    std::vector<CellLine> cells;
    std::vector<SuiteGroup> groups;
    std::vector<Night> nights;  ///< Oldest first; the last one is this suite.
    std::vector<LeftOut> left_out;
    std::string command;    ///< That runs the suite again.
    std::string changed;    ///< Not empty: what was judged changed while the suite ran, and how.
    bool loopback = false;  ///< A service ran on the loopback network, so without link faults.
    std::vector<std::string> ignored_checks{};  ///< In any cell.
    std::set<std::string> libraries{};  ///< The shipped ones that ran, each with its version.

    [[nodiscard]] std::size_t count(const std::string& verdict) const;
    [[nodiscard]] std::uint64_t seeds() const;
    /// The number of cells in which at least one attempt ended.
    [[nodiscard]] std::size_t cells_run() const;
};

/// What the store holds about a suite and those before it.
struct SuitePast {
    store::SuiteRow suite;
    std::vector<store::CellRow> cells;
    std::vector<store::AttemptRow> attempts;
};

/// Returns the reason of the entry that matches the failure, or nothing. `today`: as 2026-12-31.
[[nodiscard]] std::string quarantine_of(const std::vector<Quarantine>& quarantine,
                                        const std::string& cell,
                                        const store::NewFailure& failure,
                                        const std::string& today);

/// The same for a failure that is not in the store.
[[nodiscard]] std::string quarantine_of(const std::vector<Quarantine>& quarantine,
                                        const std::string& cell,
                                        const triage::Symptom& symptom,
                                        const std::string& today);

/// Returns whether the failure fails a suite: no entry matches it, or it is a quarantined crash or
/// outage whose run also had an inconsistency that no entry names.
[[nodiscard]] bool failure_counts(const std::vector<Quarantine>& quarantine,
                                  const std::string& cell,
                                  const store::NewFailure& failure,
                                  const std::string& today);

/// `nights`: oldest first, the last one is the suite that it is about.
[[nodiscard]] SuiteSummary summarise(const std::vector<SuitePast>& nights,
                                     const std::vector<store::FailureRow>& failures,
                                     const SuiteFile& file,
                                     const std::vector<LeftOut>& left_out,
                                     const std::string& today,
                                     const std::vector<store::TestedSeeds>& tested = {});

/// Something that was judged has `changed` while the suite ran, if that is not empty: no cell
/// speaks for all that ran, and what is not invalid is void.
void judged_several(SuiteSummary& summary, const std::string& changed);

/// 0 valid, 1 invalid, 2 unknown, 3 void.
[[nodiscard]] int exit_code(const SuiteSummary& summary);

}  // namespace squall::harness::suite
