// The capabilities that a host declares in `hello_ok` (docs/reference/lockstep.md). Plans for the
// host stay within them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/plan/declared_limits.hpp"
#include "history/event.hpp"

namespace squall::harness {

/// How long a setting keeps its value, if not for the whole cluster and run.
enum class SettingScope : std::uint8_t { node, start };

struct SettingExclusion {
    std::map<std::string, std::string> settings;  ///< Values as JSON text.
    std::vector<std::string> faults;              ///< Empty: the settings exclude each other.
};

/// In `faults`, so that a plan records it.
inline constexpr const char* independent_syncs = "independent-syncs";
inline constexpr const char* reused_ids = "reused-ids";
/// In a plan's `host_faults` if leaders read from a declared lease. The variant is its drift.
inline constexpr const char* lease_reads = "lease";

struct DeclaredLease {
    std::string timeout{};       ///< The field of `start` that is its length.
    history::Duration length{};  ///< Only without `timeout`.
    std::uint32_t drift_percent = 0;
};

/// Declared names, each with the values of settings that it requires, as JSON text.
using Declarations = std::map<std::string, std::map<std::string, std::string>, std::less<>>;

struct HostOffer {
    std::vector<std::string> workloads{"lin-kv"};  ///< Never empty; the usual one is first.
    std::set<std::string, std::less<>> traces;
    /// Includes what other fields enable, such as "stall" and its variant "stall:apply".
    std::vector<std::string> faults{"partition", "packet", "ramp", "pause", "clock", "kill"};
    std::optional<history::Duration> election_timeout;  ///< Empty: it uses the plan's timing.
    /// The values of each setting as JSON text. There is at least one, and the default is first.
    std::map<std::string, std::vector<std::string>> settings;
    Declarations features{};
    std::map<std::string, SettingScope> scopes{};
    std::vector<SettingExclusion> exclusions{};
    bool connections = false;
    std::string library{};  ///< Its name and version, for reports.
    /// The values that keep the behaviour from before a setting existed, where its default does
    /// not. Nothing: the host does not say.
    std::optional<std::map<std::string, std::string>> settings_if_absent{};
    Declarations variants{};
    DeclaredLimits limits{};
    std::optional<DeclaredLease> lease{};
    bool emulated = false;  ///< Squall made the offer, for a program that runs in its emulator.
};

}  // namespace squall::harness
