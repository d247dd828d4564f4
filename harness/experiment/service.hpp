// Services that are described in files: which file a name means, and how it becomes part of a plan.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/plan/plan.hpp"

namespace squall::harness::experiment {

/// The file that `--system NAME` means: one that was named, or the description NAME.toml that comes
/// with Squall. Nothing: neither is there.
[[nodiscard]] std::optional<std::string> find_description(const std::string& name);

/// Of the descriptions that come with Squall.
[[nodiscard]] std::vector<std::string> described_services();

/// Puts what the file says into the plan, whose other fields are not touched by it. `settings`:
/// NAME=VALUE, for those of the description. Throws UsageError when the file is wrong or its
/// program cannot be found. A plan that has a description keeps its own text instead of the file's.
void apply_description(const std::string& file,
                       const std::vector<std::string>& settings,
                       Plan& plan);

/// As `apply_description`, for a stored plan. Its timeouts and its previous version stay, because
/// flags may have set them.
void reapply_description(const std::string& file,
                         const std::vector<std::string>& settings,
                         Plan& plan);

}  // namespace squall::harness::experiment
