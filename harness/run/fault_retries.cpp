#include "harness/run/fault_retries.hpp"

#include <string>
#include <vector>

#include "history/random.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness {
namespace {

constexpr std::uint32_t retry_rounds_max = 3;

// Both in election timeouts. The wait is well below the recovery bound, so that it cannot hide a
// cluster that fails to recover.
constexpr int retry_length = 4;
constexpr int recovery_wait = 6;

/// One injection of each class, at times relative to the start of the round.
std::vector<nemesis::PlannedFault> retry_schedule(const Plan& plan,
                                                  const std::vector<std::string>& missing,
                                                  std::uint32_t round) {
    const Duration length = retry_length * plan.timing.election_max;
    return nemesis::make_schedule(
        NamedFaultClasses(plan, missing).all(),
        {.seed = history::Stream(plan.seed, "fault-retries").bits(round, 0),
         .nodes = plan.nodes,
         .length = length,
         .interval = 4 * length,  // No second injection fits.
         .election_timeout = plan.timing.election_max,
         .duplicates = plan.program.empty(),
         .rot = false,
         .episode = true});
}

}  // namespace

Duration retry_time_max(const Plan& plan) {
    constexpr int timeouts = recovery_wait + retry_rounds_max * (retry_length + recovery_wait);
    return plan.retry_faults ? timeouts * plan.timing.election_max : Duration{};
}

bool FaultRetries::continue_main_phase(Time now) {
    if (!plan_.retry_faults) {
        return false;
    }
    std::vector<std::string> missing = faults_.classes_without_effect();
    std::erase(missing, nemesis::upgrade_fault);  // A cluster can be upgraded only once.
    if (missing.empty()) {
        return false;
    }
    if (!deadline_) {
        faults_.heal_all();
        deadline_ = now + recovery_wait * plan_.timing.election_max;
    }
    served_ = served_ && idle_;
    idle_ = faults_.all_ended() && !faults_.next_due();
    if (now >= *deadline_ || (idle_ && rounds_ == retry_rounds_max)) {
        return false;
    }
    if (idle_ && served_) {
        faults_.schedule(retry_schedule(plan_, missing, rounds_++));
        deadline_ = now + (retry_length + recovery_wait) * plan_.timing.election_max;
        idle_ = false;
    }
    return true;
}

}  // namespace squall::harness
