// Registers the rows of the option table as flags.
#pragma once

#include <cstdint>

#include "harness/jobs/request/request.hpp"

namespace CLI {
class App;
}

namespace squall::harness::cli {

enum class Flags : std::uint8_t {
    run,      ///< All.
    compare,  ///< All but --swarm, which the command defines itself.
    suite,    ///< Those that choose neither the system nor the source of plans.
    stored,   ///< Those that can change the plan of a failed run.
};

/// Skips the flags that `command` has already. `request` gets the values, and its presets are shown
/// as defaults.
void add_plan_flags(CLI::App& command, request::Request& request, Flags which);

/// Adds --ignore-check to a command that has no other option of the table.
void add_ignore_flag(CLI::App& command, std::vector<std::string>& names);

}  // namespace squall::harness::cli
