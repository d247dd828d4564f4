// A fault class makes a schedule from a seed and resolves its entries to faults. Pure. To add one:
// a file with the class, a line in registry.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "history/ability.hpp"
#include "nemesis/fault.hpp"

namespace squall::nemesis {

/// How many nodes a rolling upgrade moves back: none, all, or a minority that it upgraded first.
enum class Rollback : std::uint8_t { none, full, partial };

struct ScheduleParameters {
    std::uint64_t seed = 0;
    std::uint32_t nodes = 5;
    Duration length{};            ///< Of the main phase. Faults end before it.
    Duration interval{};          ///< Mean time between two injections of a class.
    Duration election_timeout{};  ///< Upper one; durations are drawn in terms of it.
    FaultId first_id = 1;         ///< Ids are first_id, first_id + 1, ...
    /// Whether class `packet` may deliver a message twice. TCP never does, so that programs which
    /// count on that are not to blame; whoever wants it asks for the class `duplicate`.
    bool duplicates = true;
    /// Whether class `disk` may damage what is on a disk, so that its node never starts again. Not
    /// where members change: a majority of few could be lost for good.
    bool rot = true;
    /// The class has taken effect before in this run, so its first injection here may be one that
    /// can miss.
    bool proven = false;
    /// Others come before and after: there is little time, so the first injection comes at once.
    bool episode = false;
    /// Whether class `disk` ends most periods of errors with a power loss of the same nodes.
    bool reboot_after_errors = false;
    Rollback rollback = Rollback::none;
    bool mistakes = false;  ///< Whether class `operator` includes them.
    /// Lengths have a long tail, and shapes vary more. The retries of stored plans do without.
    bool wide = false;
    /// Only the first injection may begin after this time.
    Time last_start = Time::max();
    /// Faults that can last for any time, and leave a majority running, last at least until then.
    Time held{};
    /// The faults that a host declares, with variants such as "stall:apply". Empty for other
    /// systems.
    std::span<const std::string> declared{};
};

using history::Abilities;
using history::Ability;

/// The requirements of a fault class. Every cluster has nodes that can be killed and paused.
struct Needs {
    Abilities abilities;
    std::uint32_t nodes = 1;  ///< The smallest cluster.

    [[nodiscard]] bool changes_members() const {
        return abilities.has(Ability::members) || abilities.has(Ability::transfers);
    }
};

class FaultClass {
  public:
    virtual ~FaultClass() = default;

    [[nodiscard]] virtual std::string_view name() const = 0;

    /// One line for `squall list` and the documentation.
    [[nodiscard]] virtual std::string_view description() const = 0;

    [[nodiscard]] virtual Needs needs() const = 0;

    /// Left out of `--faults all`.
    [[nodiscard]] virtual bool only_when_asked() const { return false; }

    /// The entries of one run, ascending by time. The first comes within the first interval (and
    /// within the first third of the run), so that short runs have some.
    [[nodiscard]] virtual std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const = 0;

    /// Decides the entry's targets. Nothing when there are none now (all are down...).
    [[nodiscard]] virtual std::optional<Fault> resolve(const PlannedFault& planned,
                                                       const ClusterView& view) const = 0;
};

[[nodiscard]] std::span<const FaultClass* const> fault_classes();

/// Also returns a class that resolves the entries of any user-defined fault (user_fault.hpp).
[[nodiscard]] const FaultClass* find_fault_class(std::string_view name);

/// The schedules of several classes merged by time, with unique ids.
[[nodiscard]] std::vector<PlannedFault> make_schedule(std::span<const FaultClass* const> classes,
                                                      const ScheduleParameters& parameters);

}  // namespace squall::nemesis
