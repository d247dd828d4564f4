// How a history tells that its run was ended because a violation had been found: by the note that
// tells of every end before time, with a reason of its own. So earlier versions can read it, too.
#pragma once

#include <span>
#include <string_view>

#include "history/event.hpp"
#include "history/notes.hpp"

namespace squall::harness {

/// Begins the remark that says up to when Raft's rules were checked. Reports repeat it beside them.
inline constexpr std::string_view rules_cut_short = "the rules were checked only in the first ";

[[nodiscard]] history::Note stop_at_violation();

/// Such a run has no recovery and no final reads, and nobody may miss them.
[[nodiscard]] bool ended_at_violation(std::span<const history::Event> events);

/// The same for a run that a limit of the simulator has ended.
[[nodiscard]] history::Note stop_at_limit();
[[nodiscard]] bool ended_at_limit(std::span<const history::Event> events);

}  // namespace squall::harness
