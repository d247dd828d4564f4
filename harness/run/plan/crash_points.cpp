#include "harness/run/plan/crash_points.hpp"

#include <algorithm>
#include <array>
#include <iterator>

#include "harness/run/plan/draws.hpp"

namespace squall::harness {
namespace {

bool is_plain_crash(const nemesis::PlannedFault& fault) {
    const auto* power = fault.action ? std::get_if<nemesis::PowerFault>(&*fault.action) : nullptr;
    return (fault.name == "kill" || fault.name == "power") &&
           (power == nullptr || !power->corrupts());
}

class CrashPoints {
  public:
    explicit CrashPoints(Plan& plan)
        : plan_(plan), draws_(plan.seed, "crash-points"), timeout_(plan.timing.election_max) {}

    void add_to(const std::vector<nemesis::PlannedFault>& crashes) {
        // A search has many first starts, and each interruption delays its run.
        if (draws_.percent(plan_.swarm ? 25 : 75)) {
            const NodeId node = draws_.one_of(founders_of(plan_));
            interrupt_starts(draws_.one_of(crashes).name, Time{}, node, 3);
        }
        for (const nemesis::PlannedFault& crash : crashes) {
            const Time end = crash.at + crash.duration;
            // The end of a triggered crash is unknown, and a subset restart needs each of its
            // nodes.
            if (crash.when || crash.shape == "subset-restart" ||
                end + timeout_ > plan_.time_limit) {
                continue;
            }
            if (draws_.percent(30)) {
                interrupt_starts(crash.name, end - crash.duration / 10, 0, draws_.between(1, 2));
            } else if (draws_.percent(60)) {
                interrupt_rare_call(crash.name, end);
            }
        }
    }

  private:
    /// Each start gets further than the previous one. Programs make between two and dozens of calls
    /// to start, so the depths are uniform in their logarithm.
    void interrupt_starts(const std::string& name, Time at, NodeId node, std::size_t count) {
        std::vector<std::uint32_t> depths(count);
        for (std::uint32_t& depth : depths) {
            const std::uint64_t least = std::uint64_t{1} << draws_.between(0, 4);
            depth = static_cast<std::uint32_t>(draws_.between(least, 2 * least - 1));
        }
        std::ranges::sort(depths);
        for (const std::uint32_t depth : depths) {
            append(name, at, {.event = nemesis::TriggerEvent::start, .node = node, .skip = depth});
        }
    }

    /// The log is written all the time, so a quiet file holds a vote, a snapshot or a new segment.
    void interrupt_rare_call(const std::string& name, Time at) {
        using Call = nemesis::TriggerEvent;
        nemesis::Trigger trigger{
            .event = draws_.one_of(std::array{Call::write, Call::fsync, Call::rename})};
        if (trigger.event != Call::rename) {
            trigger.quiet = draws_.share(timeout_, 20, 100);
            trigger.skip = static_cast<std::uint32_t>(draws_.between(0, 3));
        }
        append(name, at, std::move(trigger));
    }

    /// The node restarts at once, since only the state of its disk matters.
    void append(const std::string& name, Time at, nemesis::Trigger trigger) {
        trigger.within = 4 * timeout_;
        plan_.faults.push_back({.id = ++last_id_,
                                .name = name,
                                .shape = "one",
                                .at = at,
                                .duration = std::chrono::milliseconds(1),
                                .when = std::move(trigger)});
    }

    Plan& plan_;
    Draws draws_;
    Duration timeout_;
    FaultId last_id_ = next_fault_id(plan_) - 1;
};

}  // namespace

void add_crash_points(Plan& plan, Tier tier) {
    std::vector<nemesis::PlannedFault> crashes;
    std::ranges::copy_if(plan.faults, std::back_inserter(crashes), is_plain_crash);
    if (crashes.empty() || (tier == Tier::processes && !has_disk_faults(plan))) {
        return;
    }
    CrashPoints(plan).add_to(crashes);
    std::ranges::stable_sort(plan.faults, {}, &nemesis::PlannedFault::at);
}

bool awaits_disk(const nemesis::PlannedFault& fault) {
    return fault.when && fault.when->event != nemesis::TriggerEvent::message;
}

bool interrupts_first_start(const nemesis::PlannedFault& fault) {
    return fault.at == Time{} && is_plain_crash(fault) && fault.when &&
           fault.when->event == nemesis::TriggerEvent::start && fault.when->node != 0 &&
           fault.when->target == nemesis::TriggerTarget::source;
}

}  // namespace squall::harness
