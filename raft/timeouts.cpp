// The timeouts and sizes in force: the cluster's settings override a server's own values.
//
// Election timeouts below the round-trip time keep every leader from committing, including the
// entry that would correct them. So a server that keeps timing out doubles them, up to its own
// values, and returns to the cluster's once it has had no timeout for a while. Longer timeouts
// never affect safety.
#include <algorithm>

#include "raft/core_impl.hpp"
#include "raft/settings.hpp"

namespace squall::raft {

namespace {

/// An ordinary failover with a split vote takes this many.
constexpr int usual_timeouts = 3;
/// From 1 ms, so many doublings exceed every own timeout.
constexpr int doublings_max = 27;
/// In the server's own longest election timeouts.
constexpr int stable_timeouts = 20;

}  // namespace

const Settings& Core::Impl::settings() const {
    static const Settings none;
    return started_with_.ignores_settings ? none : members().settings;
}

void Core::Impl::apply_settings() {
    const Duration shortest = config_.election_timeout_min;
    const Duration longest = config_.election_timeout_max;
    const DiskId disk = config_.disk;
    config_ = overruled(started_with_, settings());
    config_.disk = disk;
    for (int count = usual_timeouts; count < timeouts_ && 2 * config_.election_timeout_max <=
                                                              started_with_.election_timeout_max;
         ++count) {
        config_.election_timeout_min *= 2;
        config_.election_timeout_max *= 2;
    }
    // The old timeout may be shorter than the heartbeat interval now, or end within a lease.
    if (config_.election_timeout_max != longest || config_.election_timeout_min != shortest) {
        draw_election_timeout();
        restart_election_timer();
    }
}

void Core::Impl::note_timeout() {
    if (settings().contains(Setting::election_max_ms) &&
        !config_.bugs.has(zoo::Bug::timeouts_stay_short)) {
        timeouts_ = std::min(timeouts_ + 1, usual_timeouts + doublings_max);
        timed_out_at_ = now_;
        apply_settings();
    }
}

/// The server has heard its leader, or still leads.
void Core::Impl::note_stability() {
    if (timeouts_ > 0 &&
        now_ - timed_out_at_ >= stable_timeouts * started_with_.election_timeout_max) {
        timeouts_ = 0;
        apply_settings();
    }
}

}  // namespace squall::raft
