// The options of a run. Commands and suite files both take them from this one table.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "harness/systems/machine.hpp"

namespace squall::harness::request {

enum class Type : std::uint8_t {
    toggle,
    text,
    list,     ///< May be given repeatedly.
    command,  ///< Shell words; a list in a suite file.
    choice,
    whole,  ///< This type and the following ones have a number.
    number,
    seconds,
    milliseconds,
    share,    ///< A number, or "total" for 1.
    nodes,    ///< A whole number, or a list of names.
    clients,  ///< A whole number, or a multiple of the nodes such as 2n.
};

/// The sources of a plan other than options, as bits. Each leaves only some options open.
enum Source : std::uint8_t { swarm = 1, like = 2, replay = 4, shrink = 8 };

/// The response to an option whose needs are not met. Releases accepted those that only warn.
enum class Otherwise : std::uint8_t {
    refuse,
    warn,
    warn_and_store,  ///< The plan gets the value, although nothing reads it.
};

/// A higher rank takes precedence, and every rank over the system's own defaults.
enum class Rank : std::uint8_t { preset, file, flag };

struct Option;

/// A value that has the type and the range of its option.
struct Given {
    const Option* option = nullptr;
    std::string text;   ///< In a normal form, which reads back as the same value.
    double number = 0;  ///< If the type has one.
    Rank rank = Rank::flag;
    std::string place;     ///< For messages: "--rate", or "FILE:LINE:COLUMN: KEY".
    bool lenient = false;  ///< Where it does not apply, it causes a warning instead of an error.

    [[nodiscard]] std::uint32_t whole() const { return static_cast<std::uint32_t>(number); }

    [[nodiscard]] Duration seconds() const { return history::from_seconds(number); }
};

struct Option {
    std::string_view name;        ///< The flag without its dashes.
    std::string_view alias = {};  ///< With its dashes.
    std::string_view key = {};    ///< TABLE.KEY in a suite file.
    Type type = Type::text;
    std::string_view form = {};  ///< The placeholder of a text, or the choices as a,b,c.
    std::pair<double, double> range = {0, 0x1p64};
    std::string_view usual = {};  ///< The value that is equivalent to none.
    Abilities needs = {};
    Otherwise otherwise = Otherwise::refuse;
    unsigned works_with = 0;  ///< Bits of Source.
    std::string_view group;   ///< The heading in the help.
    std::string_view help;
    /// Throws UsageError without the place. Null for the options that the planner reads itself.
    void (*apply)(const Given&, Plan&, const systems::Machine&) = nullptr;
};

/// In the order in which they are applied and printed.
[[nodiscard]] std::span<const Option> options();

/// Throws std::logic_error for an unknown name.
[[nodiscard]] const Option& option_named(std::string_view name);

/// Translates the two workloads that have other names in Maelstrom.
[[nodiscard]] std::string workload_named(const std::string& name);

}  // namespace squall::harness::request
