// Reads without asking anybody (dissertation §6.4.1), where the members have agreed on it
// (Setting::lease_ms): whoever hears a leader votes for nobody else for so long, so a leader that a
// quorum has heard is the only one until then, as far as clocks can be trusted.
//
// The time counts from when the leader began to ask, not from the answers. A promise outlives a
// restart because the follower finds the setting in its log; whoever does not have that durably
// does not count. A leader that told somebody to campaign has no lease any more in its term.
#include <algorithm>

#include "raft/core_impl.hpp"
#include "raft/settings.hpp"

namespace squall::raft {

namespace {

/// Beyond it the leader hears no quorum, and steps down soon.
constexpr std::size_t rounds_max = 256;

/// A server that ignores the settings may follow a leader that does not, so it still promises the
/// lease. It promises only this much, or a mistaken lease could never be cleared, and no leader
/// counts on more.
constexpr std::uint64_t reliable_lease_ms = 10'000;

[[nodiscard]] Duration usable_lease(const Settings& settings) {
    if (value_of(settings, Setting::lease_ms) <= reliable_lease_ms) {
        return safe_lease(settings);
    }
    return safe_lease(with_settings(settings, {{Setting::lease_ms, reliable_lease_ms}}));
}

}  // namespace

/// For how long whoever hears a leader now votes for nobody else.
Duration Core::Impl::promised() const {
    std::uint64_t lease = value_of(members().settings, Setting::lease_ms);
    lease = started_with_.ignores_settings ? std::min(lease, reliable_lease_ms) : lease;
    return std::max<Duration>(config_.election_timeout_min, std::chrono::milliseconds(lease));
}

void Core::Impl::begin_lease_round(Leader& self) {
    if (safe_lease(settings()) > Duration::zero() && self.lease.rounds.size() < rounds_max) {
        self.lease.rounds.push_back({++round_, now_});
    }
}

void Core::Impl::renew_lease(Leader& self) {
    Lease& lease = self.lease;
    if (lease.rounds.empty()) {
        return;
    }
    const Index agreed = configuration_index_ > 0 ? configuration_index_ : snapshot_.last.index;
    const std::uint64_t confirmed = configuration_.quorum_value([this, agreed](NodeId voter) {
        const Progress* peer = find_peer(voter);
        if (peer == nullptr) {
            return round_;
        }
        return peer->match >= agreed ? peer->round : std::uint64_t{0};
    });
    while (!lease.rounds.empty() && lease.rounds.front().number <= confirmed) {
        lease.until = lease.rounds.front().begun + usable_lease(settings());
        lease.rounds.pop_front();
    }
}

bool Core::Impl::lease_holds(const Leader& self) const {
    const bool alone =
        (!self.lease.given_up && !self.transfer) || config_.bugs.has(zoo::Bug::lease_transfer);
    // §8: before an entry of its own term it does not know how far its predecessors committed.
    return alone && commit_ >= self.term_start && now_ < self.lease.until;
}

}  // namespace squall::raft
