// Reads the file of --patch, in the same way for Squall's repository and for a user's. The callers
// run git, because one applies the patch to an index and the other to a working tree.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/jobs/compare/patch_text.hpp"
#include "harness/support/os/tool.hpp"

namespace squall::harness::compare::work {

/// Throws UsageError if the file is unreadable, too long or in UTF-16.
[[nodiscard]] PatchText read_patch(const std::string& file);

/// Returns the first flag, such as -p1, with which `git apply` succeeds in `try_flag`. Throws
/// UsageError with the hunks that do not apply.
[[nodiscard]] std::string fitting_strip(
    const std::string& name,
    const std::vector<int>& strips,
    const std::string& base,
    const std::function<os::ToolResult(const std::string&)>& try_flag);

/// Returns a sentence that lists the changes made to the patch, or an empty string.
[[nodiscard]] std::string adaptation_words(const PatchText& patch, const std::string& strip);

}  // namespace squall::harness::compare::work
