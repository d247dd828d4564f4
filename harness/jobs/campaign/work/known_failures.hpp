// How a campaign tells the user about failures that match a library's known defects.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "harness/jobs/campaign/work/campaign.hpp"

namespace squall::harness::campaign {

/// Adds a remark to the trial's results for each known defect that it shows.
void note_known_defects(const Campaign& campaign, Trial& trial);

/// Recognizes the failures after which a search continues.
class KnownFailures {
  public:
    /// Returns whether known defects explain all symptoms, and announces each defect once.
    [[nodiscard]] bool explain(const Campaign& campaign, const Trial& trial, std::uint64_t run);

  private:
    std::set<std::string> announced_;
};

}  // namespace squall::harness::campaign
