// --keep-going on both tiers: stores one run of each group of failures while a search continues,
// and then shrinks and lists them.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/campaign/failure_groups.hpp"
#include "harness/jobs/campaign/shrink.hpp"
#include "harness/jobs/campaign/work/campaign.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/verdict/judge/run_tally.hpp"

namespace squall::harness::campaign {

/// Reads the file of --quarantine; an empty path has no entries. Throws UsageError.
[[nodiscard]] std::vector<suite::Quarantine> read_entries(const std::string& path);

/// Applies the entries for any search, and those for the cells of `system` in a suite. Warns if
/// there are only others.
[[nodiscard]] triage::Excuse read_excuses(const std::string& path, const std::string& system);

/// Only one thread may use it.
class KeepGoing {
  public:
    /// Creates the campaign's directory. `campaign` must outlive this object.
    explicit KeepGoing(const Campaign& campaign);

    /// Takes a run without a violation. It reports the first undecided one, because failures would
    /// hide its reason.
    void add_other(const Results& results, bool undecided);

    /// Takes an invalid run, and may move its directory.
    void add_failure(Trial& trial);

    /// Shrinks and reports. Takes the campaign's exit code, and returns that of the command.
    [[nodiscard]] int conclude(int code, const RunTally& tally);

    [[nodiscard]] bool failed() const { return groups_.failed(); }

    /// Returns an unused path for runs that belong to no group.
    [[nodiscard]] std::string other_runs() const { return directory_ + "/other"; }

  private:
    void store(FailureGroup& group, Trial& trial, bool stored_before);
    void shrink_group(FailureGroup& group, ShrinkOptions options);
    void try_settings(FailureGroup& group, const Plan& shrunk, Duration budget);
    void write(RunVerdict verdict) const;

    const Campaign& campaign_;
    triage::Excuse excuse_;
    std::string directory_;
    Simulator simulator_;  ///< Examples must not inherit state from the search's hosts.
    Executor& executor_ = campaign_.executor.deterministic() ? simulator_ : campaign_.executor;
    FailureGroups groups_;
    bool reported_undecided_ = false;
};

}  // namespace squall::harness::campaign
