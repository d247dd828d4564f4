// Graceful restarts, also with another version, other settings or an earlier data directory.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "nemesis/fault_class.hpp"

namespace squall::nemesis {

inline constexpr std::string_view upgrade_fault = "upgrade";
inline constexpr std::string_view settings_fault = "settings";
inline constexpr std::string_view restore_fault = "restore";
inline constexpr std::string_view clone_fault = "clone";
/// A host declares so that the class `restore` may also empty the disk of a member.
inline constexpr std::string_view wipe_variant = "restore:wipe";

/// Returns whether the class starts nodes from a copy of a data directory.
[[nodiscard]] constexpr bool uses_backups(std::string_view fault_class) {
    return fault_class == restore_fault || fault_class == clone_fault;
}

/// After a restored node is up again, no fault begins for this many election timeouts.
inline constexpr int timeouts_to_notice_restore = 3;

[[nodiscard]] BackupStep backup_step_of(const Action& action);

[[nodiscard]] bool changes_settings(std::span<const PlannedFault> faults);

/// Returns words such as "restart n1", "restart n1 with batch=4" or "upgrade: roll back n1".
[[nodiscard]] std::string describe(const RestartFault& fault);

/// Returns the name of the enumerator, for files and flags.
[[nodiscard]] std::string_view to_string(Rollback rollback);
[[nodiscard]] std::optional<Rollback> find_rollback(std::string_view name);

}  // namespace squall::nemesis
