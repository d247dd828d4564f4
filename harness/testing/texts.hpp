// The user's bytes as they appear in plans, histories and messages: short, printable ASCII.
// Different inputs give different texts, barring a collision of 64-bit hashes, so the checks
// compare texts.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "raft/replica/state_machine.hpp"

namespace squall::testing {

/// The key of every command. The key of a query is its text in quotes, so a read of this key is no
/// query: it is the final read that the harness adds.
inline constexpr std::string_view command_key = "state";

/// The response to a command for which `apply` returned nothing.
inline constexpr std::string_view rejected_text = "(rejected)";
inline constexpr std::string_view no_value_text = "(no value)";

/// The bytes of the generated commands and queries, by their values and keys in the plan.
struct Inputs {
    std::map<std::string, std::string> commands;
    std::map<std::string, std::string> queries;
};

/// Escapes the bytes, and replaces the end of a long text with a hash.
[[nodiscard]] std::string text_of(std::string_view bytes);

[[nodiscard]] std::string outcome_text(const std::optional<raft::replica::Outcome>& outcome);
[[nodiscard]] std::string answer_text(const std::optional<std::string>& answer);

/// Describes the exception that is being handled.
[[nodiscard]] std::string exception_text();

}  // namespace squall::testing
