// What a cluster can be told while it runs: the names, ranges and rules of raft::Setting. Agreed on
// through the log, like the members, and in force with the entry that holds it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "raft/core.hpp"
#include "raft/types.hpp"

namespace squall::raft {

/// "heartbeat-ms": as operators write it.
[[nodiscard]] std::string_view to_string(Setting setting);
[[nodiscard]] std::optional<Setting> find_setting(std::string_view name);

/// `now` with the changes; a value of 0 takes the setting back.
[[nodiscard]] Settings with_settings(Settings now, const Settings& changes);

/// Why no cluster can work by these, in words; empty when one can.
[[nodiscard]] std::string problem_of(const Settings& settings);

/// 0: not agreed on.
[[nodiscard]] std::uint64_t value_of(const Settings& settings, Setting setting);

/// Returns the lowest level of a cluster whose members can all read these settings.
[[nodiscard]] Level level_for(const Settings& settings);

/// The configuration with which a server was started, overruled by what is agreed on.
[[nodiscard]] CoreConfig overruled(CoreConfig config, const Settings& settings);

/// For how long a leader may count on a promise that was made for `lease_ms`, whichever of the two
/// clocks runs fast (dissertation §6.4.1). 0: there are no leases.
[[nodiscard]] Duration safe_lease(const Settings& settings);

}  // namespace squall::raft
