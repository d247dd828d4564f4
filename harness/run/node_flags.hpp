// The command line of a raft-node that an operator has restarted with other flags. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// Returns the plan by which such a node is started. Every value stays within the range of its
/// flag, and timeouts within half and twice the plan's, which the checks assume.
[[nodiscard]] Plan with_flags(Plan plan, std::span<const nemesis::FlagChange> flags);

/// No plan names this flag. The operator uses it to clear timeouts that are too long.
inline constexpr std::string_view ignore_settings_flag = "ignore-settings";

[[nodiscard]] bool ignores_settings(std::span<const nemesis::FlagChange> flags);

/// Adds the flags that `with_flags` leaves out to the arguments of a real process.
[[nodiscard]] std::vector<std::string> with_process_flags(
    std::vector<std::string> arguments, std::span<const nemesis::FlagChange> flags);

}  // namespace squall::harness
