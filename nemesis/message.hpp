// Faults that hold, drop or duplicate one message, or all messages of one type, for longer than an
// election timeout. A response from an earlier term or configuration then meets a cluster that has
// moved on, which delays of whole links rarely achieve. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "nemesis/fault.hpp"

namespace squall::nemesis {

inline constexpr std::string_view message_fault = "message";

/// Returns "hold", "drop", "duplicate" or "none".
[[nodiscard]] std::string_view to_string(MessageRule::Effect effect);
[[nodiscard]] std::optional<MessageRule::Effect> find_message_effect(std::string_view name);

/// Returns a phrase such as "hold one vote_reply for 900 ms".
[[nodiscard]] std::string describe(const MessageRule& rule);

}  // namespace squall::nemesis
