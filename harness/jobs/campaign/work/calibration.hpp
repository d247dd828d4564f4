// Measures a program's elections before its runs. The caller lives under a reaper.
#pragma once

#include "harness/jobs/campaign/work/campaign.hpp"

namespace squall::harness::campaign {

/// Gives the planner a measured election timeout if it lacks one, within the campaign's time.
/// Returns the measuring run if that found a violation.
[[nodiscard]] std::optional<Trial> calibrate(request::Planner& planner,
                                             const CampaignOptions& options,
                                             const std::atomic<int>& interruptions);

/// Returns the election timeout in seconds. A violation is stored in `out`, unless that is empty.
[[nodiscard]] std::string measure_elections(const Plan& plan,
                                            const std::string& out,
                                            const std::atomic<int>& interruptions);

}  // namespace squall::harness::campaign
