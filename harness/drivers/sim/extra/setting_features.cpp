#include "harness/drivers/sim/extra/setting_features.hpp"

#include <algorithm>
#include <chrono>

#include "raft/server/command.hpp"

namespace squall::harness::sim {

namespace {

using raft::replica::ReplyStatus;

}  // namespace

bool changes_to(FeatureProbe& probe,
                NodeId asked,
                raft::replica::MembersInput request,
                const std::function<bool(const raft::Membership&)>& holds) {
    return probe.ask(asked, std::move(request)).status == ReplyStatus::ok &&
           probe.everywhere([&holds](const VirtualNode& node) {
               return node.members_settled() && holds(node.members());
           });
}

raft::replica::Input any_write() {
    return raft::server::client_input(0, {0, 0, raft::server::Operation::put, "feature", "v", {}});
}

void set_settings(FeatureProbe& probe, const raft::Settings& settings) {
    probe.require(
        "settings", "a change of settings did not reach every node", [&](const auto& roles) {
            return changes_to(
                probe, roles.gateway, {0, {}, settings}, [&](const raft::Membership& members) {
                    return std::ranges::all_of(settings, [&members](const auto& wanted) {
                        const auto found = members.settings.find(wanted.first);
                        return found == members.settings.end() ? wanted.second == 0
                                                               : found->second == wanted.second;
                    });
                });
        });
}

void try_timeouts(FeatureProbe& probe) {
    const NodeTiming& timing = probe.plan().timing;
    const auto ms = [](Duration duration) {
        return static_cast<std::uint64_t>(duration / std::chrono::milliseconds(1));
    };
    set_settings(probe,
                 {{raft::Setting::heartbeat_ms, ms(timing.heartbeat) / 2 + 1},
                  {raft::Setting::election_min_ms, ms(4 * timing.election_max)},
                  {raft::Setting::election_max_ms, ms(5 * timing.election_max)}});
    probe.require(
        "heartbeat-setting", "a leader stopped after a change of timing", [&](const auto& roles) {
            const VirtualNode& leader = probe.node(roles.leader);
            const auto sleeps_too_long = [&] {
                const Time now = probe.cluster().time();
                return !leader.running() || leader.next_deadline(now) - now >
                                                timing.heartbeat / 2 + std::chrono::milliseconds(1);
            };
            probe.policy(!probe.cluster().run_until(sleeps_too_long, 2 * timing.heartbeat),
                         "heartbeats are rarer than the agreed interval");
            return leader.running();
        });
    probe.require("timeout-setting",
                  "a follower ignored the agreed election timeout",
                  [&](const auto& roles) {
                      probe.cluster().set_paused(roles.leader, true);
                      probe.wait(2 * timing.election_max);
                      probe.cluster().set_paused(roles.leader, false);
                      const VirtualNode& follower = probe.node(roles.follower);
                      return follower.running() && follower.claimed_standing()->leader ==
                                                       probe.node(roles.leader).server();
                  });
    set_settings(probe,
                 {{raft::Setting::heartbeat_ms, 0},
                  {raft::Setting::election_min_ms, 0},
                  {raft::Setting::election_max_ms, 0}});
}

void try_backpressure(FeatureProbe& probe, std::uint64_t limit) {
    set_settings(
        probe,
        {{raft::Setting::max_append_bytes, 1}, {raft::Setting::max_uncommitted_bytes, limit}});
    const bool room = limit > 1 && probe.plan().limits.value_or(NodeLimits{}).max_waiting > 2;
    probe.require(
        "backpressure", "a leader did not limit its uncommitted bytes", [&](const auto& roles) {
            const auto first = probe.submit(roles.leader, {any_write(), any_write()});
            const ReplyStatus second = probe.ask(roles.leader, any_write()).status;
            const bool served = probe.await(first, 1).front().status == ReplyStatus::ok;
            const bool exact = second == (room ? ReplyStatus::ok : ReplyStatus::overloaded);
            if (probe.policy(exact, "the limit of uncommitted bytes is not exact") || room) {
                return served;
            }
            // Each write has a step of its own, and none commits meanwhile.
            const auto large = raft::server::client_input(
                0, {0, 0, raft::server::Operation::put, "feature", std::string(4096, 'v'), {}});
            for (int i = 0; i < 32; ++i) {
                probe.submit(roles.leader, {large});
            }
            return served && probe.ask(roles.leader, any_write()).status == ReplyStatus::overloaded;
        });
    probe.require("concurrent-change", "a leader lost a concurrent change", [&](const auto& roles) {
        const auto change = [&probe] {
            return raft::replica::MembersInput{
                0, {}, {{raft::Setting::max_append_bytes, 1 + probe.fresh()}}};
        };
        const auto replies = probe.ask_all(roles.leader, {change(), change()});
        // A leader may queue or merge them; "membership" checks the resulting entries.
        return replies[0].status == ReplyStatus::ok &&
               (probe.policy(replies[1].status == ReplyStatus::overloaded,
                             "a leader accepts a change during another") ||
                replies[1].status == ReplyStatus::ok);
    });
}

/// With all followers paused, only a lease can serve a read, and only while it is safe.
void try_lease(FeatureProbe& probe, std::uint64_t drift_permille) {
    const auto lease =
        std::chrono::floor<std::chrono::milliseconds>(probe.plan().timing.election_min);
    set_settings(probe,
                 {{raft::Setting::lease_ms, static_cast<std::uint64_t>(lease.count())},
                  {raft::Setting::clock_drift_permille, drift_permille}});
    const auto drift = static_cast<Duration::rep>(drift_permille == 0 ? 50 : drift_permille);
    const Duration safe = Duration(lease) * (1000 - drift) / (1000 + drift);
    probe.require("lease", "a leader with a lease stopped", [&](const auto& roles) {
        const auto pause_followers = [&](bool paused) {
            for (NodeId id = 1; id <= probe.plan().nodes; ++id) {
                probe.cluster().set_paused(id, paused && id != roles.leader);
            }
        };
        const auto serves = [&] {
            const auto token = probe.submit(
                roles.leader, {raft::replica::ClientInput{0, raft::replica::Question{"k"}}});
            probe.wait(std::chrono::microseconds(100));
            const raft::replica::Reply* reply = probe.cluster().response(token);
            return reply != nullptr && reply->status == ReplyStatus::ok;
        };
        probe.wait(probe.plan().timing.heartbeat *
                   static_cast<Duration::rep>(10 + probe.fresh() % 10) / 9);
        pause_followers(true);
        probe.policy(serves(), "a leader does not use its lease for a read");
        probe.wait(safe);
        if (serves()) {
            throw FeatureProbe::Broken{
                "lease-drift",
                "a leader served a read after its lease, less the agreed clock "
                "drift, had expired"};
        }
        pause_followers(false);
        return probe.node(roles.leader).running();
    });
}

}  // namespace squall::harness::sim
