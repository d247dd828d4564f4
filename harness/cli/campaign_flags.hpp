// The flags for many runs and for their failures, which `run` and `sim` share.
#pragma once

#include "harness/cli/commands.hpp"
#include "harness/jobs/campaign/work/campaign.hpp"

namespace squall::harness::cli {

/// The command must already have --plan.
void add_campaign_flags(CLI::App& command, campaign::CampaignOptions& options, Tier tier);

/// Checks the parsed flags, and sets the defaults that depend on others. Throws UsageError.
void settle_campaign_flags(const CLI::App& command, campaign::CampaignOptions& options, Tier tier);

}  // namespace squall::harness::cli
