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
    {Ability::stalls, "a host with parts that can stall"},
    {Ability::actions, "a host with actions"},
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
