#include "harness/run/failover_probe.hpp"

#include "history/assert.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

void FailoverProbe::see(Time now, const Completed& ended) {
    if (!plan_.probes_failover || done_ || ended.event.type != history::EventType::ok ||
        !workloads::is_mutation(ended.event.function)) {
        return;
    }
    if (paused_at_ && ended.invoked > *paused_at_) {
        faults_.heal_all();
    } else if (now >= rested_at_) {
        SQUALL_ASSERT(next_ < plan_.faults.size());
        faults_.schedule({plan_.faults[next_++]});
        rested_at_ = Time::max();
    }
}

void FailoverProbe::ended(Time now) {
    constexpr Duration enough = std::chrono::seconds(4);
    const Duration length = now - paused_at_.value_or(now);
    paused_at_.reset();
    spent_ += length;
    // The resumed node has to catch up before the next failover needs it.
    rested_at_ = now + std::chrono::milliseconds(50) + length / 4;
    done_ = plan_.probes_failover && (next_ == plan_.faults.size() || spent_ >= enough);
}

}  // namespace squall::harness
