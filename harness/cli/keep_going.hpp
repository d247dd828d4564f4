// --keep-going on both tiers: stores one run of each group of failures while a search continues,
// and then shrinks and lists them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/jobs/campaign/failure_groups.hpp"
#include "harness/jobs/campaign/shrink.hpp"
#include "harness/jobs/suite/suite_file.hpp"

namespace squall::harness::cli {

struct KeepGoingFlags {
    bool given = false;
    std::string quarantine;

    [[nodiscard]] bool on() const { return given || !quarantine.empty(); }
};

/// The command must already have --plan.
void add_keep_going_flags(CLI::App& command, KeepGoingFlags& flags);

/// Reads the file of --quarantine; an empty path has no entries. Throws UsageError.
[[nodiscard]] std::vector<suite::Quarantine> read_entries(const std::string& path);

/// Applies the entries for any search, and those for the cells of `system` in a suite. Warns if
/// there are only others.
[[nodiscard]] triage::Excuse read_excuses(const std::string& path, const std::string& system);

/// Only one thread may use it.
class KeepGoing {
  public:
    /// Creates `out`, or a directory under runs/. `executor` must outlive this object.
    KeepGoing(const KeepGoingFlags& flags,
              const std::string& system,
              const std::string& out,
              campaign::Executor& executor);

    /// Takes a run without a violation.
    void add_other(const Plan& plan) { groups_.add_run(plan, false); }

    /// Takes an invalid run, and may move its directory.
    void add_failure(campaign::Trial& trial);

    /// Shrinks unless `shrinking` is empty, and reports. Takes the exit code for the runs without a
    /// violation, and returns that of the command.
    [[nodiscard]] int conclude(int code, const std::optional<campaign::ShrinkOptions>& shrinking);

    [[nodiscard]] bool failed() const { return groups_.failed(); }

    /// Returns whether so many runs failed that known failures could hide any other.
    [[nodiscard]] bool mostly_failed() const {
        return 10 * groups_.failed_runs() > 9 * groups_.runs();
    }

    /// Returns an unused path for runs that belong to no group.
    [[nodiscard]] std::string other_runs() const { return directory_ + "/other"; }

  private:
    void store(campaign::FailureGroup& group, campaign::Trial& trial, bool stored_before);
    void shrink_group(campaign::FailureGroup& group, campaign::ShrinkOptions options);
    void try_settings(campaign::FailureGroup& group, const Plan& shrunk, Duration budget);
    void write(RunVerdict verdict) const;

    triage::Excuse excuse_;
    std::string directory_;
    campaign::Executor& executor_;
    campaign::FailureGroups groups_;
};

}  // namespace squall::harness::cli
