#include "harness/run/fault_retries.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/plan/quota.hpp"
#include "history/random.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness {
namespace {

/// On the slow machine that `min_ok` expects, more injections miss a serving cluster.
std::uint32_t retry_rounds_max(const Plan& plan) {
    return plan.min_ok > 0 ? 8 : 3;
}

// Both in election timeouts. The wait is well below the recovery bound, so that it cannot hide a
// cluster that fails to recover.
constexpr int retry_length = 4;
constexpr int recovery_wait = 6;

/// A plan with `min_ok` expects a slow machine, where a restart can outlast many election timeouts.
Duration service_wait(const Plan& plan) {
    const Duration usual = recovery_wait * plan.timing.election_max;
    return plan.min_ok > 0 ? std::max<Duration>(usual, std::chrono::seconds(30)) : usual;
}

/// How long a slow system may continue for the operations that `coverage` requires.
Duration quota_time_max(const Plan& plan) {
    return plan.full_recovery && !plan.swarm && !plan.operations
               ? std::max<Duration>(plan.time_limit, std::chrono::seconds(30))
               : Duration{};
}

Duration retry_round_time(const Plan& plan) {
    return retry_length * plan.timing.election_max + service_wait(plan);
}

/// One injection of each class, at times relative to the start of the round.
std::vector<nemesis::PlannedFault> retry_schedule(const Plan& plan,
                                                  const std::vector<std::string>& missing,
                                                  std::uint32_t round) {
    const Duration length = retry_length * plan.timing.election_max;
    // Stored plans retry the older classes in the same way for every system.
    const bool declared = std::ranges::any_of(missing, [](const std::string& name) {
        return name == "stall" || name == "action" || name == "operator";
    });
    return nemesis::make_schedule(
        NamedFaultClasses(plan, missing).all(),
        {.seed = history::Stream(plan.seed, "fault-retries").bits(round, 0),
         .nodes = plan.nodes,
         .length = length,
         .interval = 4 * length,  // No second injection fits.
         .election_timeout = plan.timing.election_max,
         .duplicates = plan.has(Ability::duplicates),
         .rot = false,
         .episode = true,
         .declared = declared ? plan.declared_faults() : std::span<const std::string>()});
}

}  // namespace

Duration retry_time_max(const Plan& plan) {
    const bool waits = plan.retry_faults || plan.min_ok > 0 || plan.full_recovery;
    const std::uint32_t rounds = plan.retry_faults ? retry_rounds_max(plan) : 0;
    return waits ? quota_time_max(plan) + service_wait(plan) + rounds * retry_round_time(plan)
                 : Duration{};
}

bool FaultRetries::continue_main_phase(Time now, std::uint64_t succeeded, std::uint64_t answered) {
    std::vector<std::string> missing;
    if (plan_.retry_faults) {
        missing = faults_.classes_without_effect();
        std::erase(missing, nemesis::upgrade_fault);  // A cluster can be upgraded only once.
    }
    const bool slow = answered > 0 && answered < answers_wanted(plan_) &&
                      now < plan_.time_limit + quota_time_max(plan_);
    const bool enough = !slow && (succeeded >= plan_.min_ok || plan_.operations.has_value());
    if (missing.empty() && enough) {
        return false;
    }
    if (!deadline_) {
        faults_.heal_all();
        deadline_ = now + service_wait(plan_);
    }
    if (std::exchange(answered_, answered) < answered && slow) {
        deadline_ = now + service_wait(plan_);  // Only a system that still serves gets more time.
    }
    served_ = served_ && idle_;
    idle_ = faults_.all_ended() && !faults_.next_due();
    if (now >= *deadline_ || (idle_ && rounds_ == retry_rounds_max(plan_))) {
        return false;
    }
    if (idle_ && served_ && enough) {
        faults_.schedule(retry_schedule(plan_, missing, rounds_++));
        deadline_ = now + retry_round_time(plan_);
        idle_ = false;
    }
    return true;
}

}  // namespace squall::harness
