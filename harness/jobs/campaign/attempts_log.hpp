// What is known of the plans that were tried on real processes, line by line on disk, so that
// shrinking which was interrupted or killed goes on where it stood. Plans are told apart by a hash
// of their JSON.
#pragma once

#include <cstdint>
#include <fstream>
#include <map>
#include <string>

#include "harness/jobs/experiment/fingerprint.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/search/shrink/race.hpp"

namespace squall::harness::campaign {

class AttemptsLog {
  public:
    /// Reads what there is if it was about the same failure, which `subject` names, of the same
    /// programs. Otherwise, and of what cannot be read, nothing is known. Throws Failure when it
    /// cannot be written.
    AttemptsLog(const std::string& path,
                const std::string& subject,
                const experiment::Fingerprint& fingerprint);

    [[nodiscard]] shrink::Rate recall(const Plan& plan) const;

    /// In place of what was known of the plan. On disk when it returns, short of a crash of the
    /// machine.
    void learn(const Plan& plan, const shrink::Rate& rate);

    [[nodiscard]] std::size_t size() const { return known_.size(); }

    /// Why something that had been learnt does not count; empty: nothing is lost.
    [[nodiscard]] const std::string& forgotten() const { return forgotten_; }

  private:
    std::map<std::uint64_t, shrink::Rate> known_;
    std::string forgotten_;
    std::ofstream file_;
};

}  // namespace squall::harness::campaign
