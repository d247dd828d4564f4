// Shrinks failures for a suite, one of each group, with `squall shrink` as a child. The failure is
// in the store by then, so that a kill loses at most the shrinking.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/jobs/suite/cells.hpp"
#include "harness/jobs/suite/reduced_groups.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite::work {

struct ShrinkOrder {
    std::vector<std::string> arguments;  ///< Of `squall`.
    std::string log;
    std::chrono::milliseconds timeout{};
    double expected_s = 0;
};

/// What the suite file allows each search; 0: nothing is shrunk.
struct ShrinkBudgets {
    double simulated_s = 0;
    double processes_s = 0;
};

class SuiteShrinker {
  public:
    /// `past`: failures of this and earlier suites. What has a reduced run among them is not
    /// shrunk.
    SuiteShrinker(const ShrinkBudgets& budgets,
                  std::vector<Quarantine> quarantine,
                  const std::vector<store::FailureRow>& past);

    /// Whether what has just ended is to be shrunk. If it failed and is not, its failures say why
    /// and belong to the group whose reduced run is there. `left_s`: the part of the suite's
    /// budget that shrinking may use.
    bool takes(const suite::Cell& cell, store::AttemptEnd& ended, bool suite_ends, double left_s);

    /// `directory`: of the attempt that it took.
    [[nodiscard]] ShrinkOrder order(const suite::Cell& cell,
                                    const std::string& directory,
                                    const store::AttemptEnd& ended) const;

    /// The failure as it is known by now; nothing when what was left cannot be read.
    /// `whole_signature`: the one that it had before.
    [[nodiscard]] std::optional<store::NewFailure> result(const suite::FailedIn& where,
                                                          const std::string& directory,
                                                          const std::string& whole_signature,
                                                          int wait_status,
                                                          bool timed_out);

  private:
    [[nodiscard]] double budget_s(const suite::Cell& cell) const;
    [[nodiscard]] bool is_quarantined(const std::string& cell,
                                      const store::NewFailure& failure) const;

    ShrinkBudgets budgets_;
    std::vector<Quarantine> quarantine_;
    suite::ReducedGroups groups_;
    std::set<std::string> had_;  ///< What this suite has tried: signatures, simulated ones by cell.
};

}  // namespace squall::harness::suite::work
