// One vocabulary for the abilities of a system under test. Checks, fault classes and options state
// their needs in it, so that none of them has to know the kinds of system.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <vector>

namespace squall::history {

/// ability.cpp describes each. Messages name the first one that is missing, in this order.
enum class Ability : std::uint8_t {
    simulation,
    processes,
    own_raft,
    procedures,
    program,
    command,
    definition,
    stdio,
    settings,
    snapshots,
    members,
    transfers,
    links,
    delays,
    clocks,
    disks,
    name_rules,
    previous_version,
    traces,
    positions,
    state_machine,
    messages,
    stalls,
    actions,
    changeable_settings,
    restores,
    lockstep,
    declarations,
    namespaces,
    member_hooks,
    optional_requests,
    tuning,
    known_elections,
    measured_elections,
    check_quorum,
    leader_hints,
    high_load,
    duplicates,
    named_keys,
    fail_stop,
    quick_restarts,
    plain_io,
    strict_traces,
    full_record,
    emulation,
};

class Abilities {
  public:
    constexpr Abilities() = default;

    constexpr Abilities(std::initializer_list<Ability> list) {
        for (const Ability ability : list) {
            set(ability, true);
        }
    }

    constexpr void set(Ability ability, bool present) {
        bits_ = present ? bits_ | bit(ability) : bits_ & ~bit(ability);
    }

    [[nodiscard]] constexpr bool has(Ability ability) const { return (bits_ & bit(ability)) != 0; }

    /// Returns the elements of `needs` that this set lacks, in the order of the enumeration.
    [[nodiscard]] std::vector<Ability> missing(Abilities needs) const;

  private:
    static constexpr std::uint64_t bit(Ability ability) {
        return std::uint64_t{1} << static_cast<unsigned>(ability);
    }

    std::uint64_t bits_ = 0;
};

/// Returns a noun phrase that completes "it needs ...".
[[nodiscard]] std::string_view to_string(Ability ability);

}  // namespace squall::history
