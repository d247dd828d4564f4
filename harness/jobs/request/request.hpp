// The options that were given for a run, each with its origin, and the one way back to words.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/request/options.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::request {

struct Request {
    Tier tier = Tier::processes;
    std::vector<Given> values = {};
    /// The plans are for a simulated search, which unlike the swarm can keep to some fault classes.
    bool searches = false;

    /// Adds a value. The default place is the flag. Throws UsageError for a wrong type or range.
    Request& add(std::string_view name,
                 std::string text,
                 Rank rank = Rank::flag,
                 std::string place = "");
    Request& add(const Request& other);

    /// Replaces `bin` and `arguments`.
    Request& set_command(const std::vector<std::string>& words);
    Request& erase(std::string_view name);

    /// Returns the last value of the highest rank, or null if there is none or it means "not set".
    [[nodiscard]] const Given* find(std::string_view name) const;

    /// Returns whether the user gave the option, as opposed to the command.
    [[nodiscard]] bool has(std::string_view name) const;

    /// Returns the text of that value, or else the option's usual one.
    [[nodiscard]] std::string text(std::string_view name) const;

    /// Returns all values of a list, by ascending rank.
    [[nodiscard]] std::vector<std::string> list(std::string_view name) const;
};

/// Returns the arguments that ask for the same run. Presets are left to the command. The program's
/// own arguments are last, so further flags must come first.
[[nodiscard]] std::vector<std::string> command_line(const Request& request);

/// Brings a whole number into its decimal form. Returns the problem, or nothing.
[[nodiscard]] std::string normalise_whole(std::string& text);

}  // namespace squall::harness::request
