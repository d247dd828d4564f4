// Graceful restarts and rolling upgrades.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "nemesis/fault_class.hpp"

namespace squall::nemesis {

inline constexpr std::string_view upgrade_fault = "upgrade";

/// Returns "restart n1", "upgrade n1" or "upgrade: roll back n1".
[[nodiscard]] std::string describe(const RestartFault& fault);

/// Returns the name of the enumerator, for files and flags.
[[nodiscard]] std::string_view to_string(Rollback rollback);
[[nodiscard]] std::optional<Rollback> find_rollback(std::string_view name);

}  // namespace squall::nemesis
