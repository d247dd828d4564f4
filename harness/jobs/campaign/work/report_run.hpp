// Prints, stores and shrinks one run of either tier.
#pragma once

#include "harness/jobs/campaign/shrink.hpp"
#include "harness/jobs/campaign/work/campaign.hpp"

namespace squall::harness::campaign {

/// `usual` is the budget unless the user gave one.
[[nodiscard]] ShrinkOptions shrink_options(const Campaign& campaign, Duration usual);

/// Stores the run in the directory of its results, or else in a new one, and returns the exit code.
/// The verdict is printed first, because the disk may be the part that failed.
int report_run(const Campaign& campaign, Trial& trial);

}  // namespace squall::harness::campaign
