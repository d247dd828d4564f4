// Services that are described in files: which file a name means, and how it becomes part of a plan.
#pragma once

#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::experiment {

/// The file that `--system NAME` means: one that was named, or the description NAME.toml that comes
/// with Squall. Empty: neither is there.
[[nodiscard]] std::string find_description(const std::string& name);

/// Of the descriptions that come with Squall.
[[nodiscard]] std::vector<std::string> described_services();

/// Puts what its `service_file` says into the plan, whose other fields are not touched by it.
/// `settings`: NAME=VALUE, for those of the description. Throws UsageError when the file is wrong
/// or its program cannot be found. A plan that has a description keeps its own text instead of the
/// file's.
void apply_description(Plan& plan, const std::vector<std::string>& settings);

}  // namespace squall::harness::experiment
