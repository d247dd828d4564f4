#include "history/ability.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace squall::history {

namespace {

using AbilityNoun = std::pair<Ability, std::string_view>;

constexpr auto ability_nouns = std::to_array<AbilityNoun>({
    {Ability::simulation, "the simulator (squall sim)"},
    {Ability::processes, "real processes (squall run)"},
    {Ability::own_raft, "Squall's own Raft (raft-node)"},
    {Ability::procedures, "Squall's own Raft (raft-node) or a host with procedures"},
    {Ability::program, "your own program (--system maelstrom), host or service"},
    {Ability::command, "a program (--system maelstrom) or a host"},
    {Ability::definition, "a service definition (--system FILE.toml)"},
    {Ability::stdio, "a program (--system maelstrom)"},
    {Ability::settings, "a service definition or a host"},
    {Ability::snapshots, "snapshots that Squall can configure"},
    {Ability::members, "members that Squall can control"},
    {Ability::transfers, "leadership transfers"},
    {Ability::links, "links that Squall can control"},
    {Ability::delays, "links that can be delayed"},
    {Ability::clocks, "clocks that Squall can control"},
    {Ability::disks, "disks that Squall can control"},
    {Ability::name_rules, "a disk with a choice of rules for file names"},
    {Ability::previous_version, "a previous version (--upgrade-from)"},
    {Ability::traces, "traces"},
    {Ability::positions, "log positions in responses"},
    {Ability::state_machine, "a state machine under squall::testing"},
    {Ability::messages, "peer messages that Squall can decode"},
    {Ability::stalls, "a host with parts that can stall, or a simulated program"},
    {Ability::actions, "a host with actions"},
    {Ability::changeable_settings, "another system with settings that may change at a restart"},
    {Ability::restores, "another system that survives the restore of a backup"},
    {Ability::lockstep, "a program that speaks the lock-step protocol"},
    {Ability::declarations, "a program that declares the faults that it survives"},
    {Ability::namespaces, "a network namespace for each node"},
    {Ability::member_hooks, "hooks that change the members"},
    {Ability::optional_requests, "requests and key names that may be unsupported"},
    {Ability::tuning, "timeouts, limits and leases that the plan configures"},
    {Ability::known_elections, "pre-votes and known election timeouts"},
    {Ability::measured_elections, "an election timeout that Squall measures"},
    {Ability::check_quorum, "a leader that steps down without a quorum"},
    {Ability::leader_hints, "refusals that name the leader"},
    {Ability::high_load, "nodes that serve many clients at a high rate"},
    {Ability::duplicates, "nodes that tolerate duplicated messages"},
    {Ability::named_keys, "keys that need not be numbers"},
    {Ability::fail_stop, "nodes that exit after a disk error"},
    {Ability::quick_restarts, "nodes that restart within a few election timeouts"},
    {Ability::plain_io, "nodes that use only file operations that Squall's disks support"},
    {Ability::strict_traces, "traces that follow the strict conventions"},
    {Ability::full_record, "simulations that record every vote and client message"},
    {Ability::emulation, "a program that the simulator can run unchanged"},
});
static_assert(std::ranges::is_sorted(ability_nouns) &&
              static_cast<std::size_t>(ability_nouns.back().first) + 1 == ability_nouns.size());

}  // namespace

std::vector<Ability> Abilities::missing(Abilities needs) const {
    std::vector<Ability> found;
    for (const auto& [ability, noun] : ability_nouns) {
        if (needs.has(ability) && !has(ability)) {
            found.push_back(ability);
        }
    }
    return found;
}

std::string_view to_string(Ability ability) {
    return ability_nouns.at(static_cast<std::size_t>(ability)).second;
}

}  // namespace squall::history
