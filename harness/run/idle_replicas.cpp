#include "harness/run/idle_replicas.hpp"

#include "history/assert.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness {

IdleLag IdleReplicas::find_lag() const {
    SQUALL_ASSERT(leader_ != 0);
    const std::uint64_t target = watch_.applied(leader_).value_or(0);
    for (const NodeId node : nemesis::others(watch_.remaining(), faults_.members_away())) {
        if (const std::uint64_t applied = watch_.applied(node).value_or(target); applied < target) {
            return {.node = node, .applied = applied, .leader = leader_, .target = target};
        }
    }
    return {};
}

bool IdleReplicas::await(Time now) {
    if (done_) {
        return true;
    }
    const Duration timeout = plan_.timing.election_max;
    const NodeId leader = watch_.leader(faults_.down());
    const std::uint64_t term = leader == 0 ? 0 : watch_.term(leader);
    begun_ = next_ ? begun_ : now;
    if (!next_ || leader != leader_ || term != term_) {
        leader_ = leader;
        term_ = term;
        unchanged_since_ = now;
    }
    next_ = now + timeout / 4;
    const Duration unchanged = now - unchanged_since_;
    const IdleLag lag = leader == 0 ? IdleLag() : find_lag();
    if (lag.node == 0) {
        // A deposed leader needs a moment to notice. `progress` judges a cluster without a leader.
        done_ = !watch_.roles_told() || unchanged >= (leader == 0 ? 4 * timeout : timeout);
    } else if (unchanged >= plan_.recovery_bound) {
        // A node may halt after an injected disk error.
        lag_ = faults_.restart_halted({lag.node, leader}) ? IdleLag() : lag;
        done_ = lag_.node != 0;
        unchanged_since_ = now;
    }
    done_ = done_ || now >= begun_ + 2 * plan_.recovery_bound;
    return done_;
}

}  // namespace squall::harness
