// Guesses what a Raft message does from its kind alone, so that a plan can wait for "a vote" in any
// program. A wrong guess only moves or skips a fault; no check depends on it. Pure.
#pragma once

#include <array>
#include <string_view>

namespace squall::nemesis {

inline constexpr std::array<std::string_view, 7> message_purposes{
    "@candidacy", "@vote", "@append", "@acceptance", "@rejection", "@snapshot", "@transfer"};

/// Returns one of `message_purposes`. Empty for pre-votes, refused votes and all other messages.
[[nodiscard]] std::string_view purpose_of(std::string_view kind);

}  // namespace squall::nemesis
