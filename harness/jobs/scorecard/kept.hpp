// The directory of a scorecard: a file for each bug that is done, so that the same command goes on
// where it was ended, and the plans of its convictions, to be run again.
#pragma once

#include <optional>
#include <string>

#include "harness/jobs/experiment/fingerprint.hpp"
#include "harness/jobs/scorecard/scorecard.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::scorecard {

class KeptScores {
  public:
    /// Makes the directory. Empty: nothing is kept. `settings` is what was asked for, behind the
    /// version of squall and a comma; `judged` are the programs. Says so when scores that are there
    /// are of others, and will be made anew.
    KeptScores(std::string directory, std::string settings, const experiment::Fingerprint& judged);

    /// From an earlier run of the same programs. Throws UsageError when it was made with other
    /// settings.
    [[nodiscard]] std::optional<BugScore> find(const std::string& slug) const;

    void keep(const BugScore& score) const;
    void keep_plan(const std::string& name, const Plan& plan) const;

    /// scorecard.txt and scorecard.json.
    void keep(const Scorecard& card) const;

  private:
    [[nodiscard]] std::string score_file(const std::string& slug) const;

    /// Why the score in the file is to be made anew; empty: it is not, or cannot be read.
    [[nodiscard]] std::string outdated(const std::string& text) const;

    std::string directory_;
    std::string settings_;
    experiment::Fingerprint judged_;
};

}  // namespace squall::harness::scorecard
