#include <algorithm>
#include <array>
#include <utility>

#include "harness/run/server_ids.hpp"
#include "harness/sim/feature_check.hpp"
#include "raft/membership.hpp"
#include "raft/server/command.hpp"

namespace squall::harness::sim {

namespace {

using raft::MemberChange;
using raft::Setting;
using raft::replica::MembersInput;
using raft::replica::ReplyStatus;
using Roles = FeatureProbe::Roles;
using To = MemberChange::To;

/// Returns whether the request succeeds, and all nodes then have a settled configuration that
/// satisfies the predicate.
[[nodiscard]] bool changes_to(FeatureProbe& probe,
                              NodeId asked,
                              MembersInput request,
                              const std::function<bool(const raft::Membership&)>& holds) {
    return probe.ask(asked, std::move(request)).status == ReplyStatus::ok &&
           probe.everywhere([&holds](const VirtualNode& node) {
               return node.members_settled() && holds(node.members());
           });
}

[[nodiscard]] raft::replica::Input any_write() {
    return raft::server::client_input(0, {0, 0, raft::server::Operation::put, "feature", "v", {}});
}

void set_settings(FeatureProbe& probe, const raft::Settings& settings) {
    probe.require("a change of settings must reach every node", [&](const Roles& roles) {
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

/// Leaves the plan's nodes as the only members, without priorities.
void reset_members(FeatureProbe& probe) {
    probe.require("members and priorities must be removable", [&](const Roles& roles) {
        MembersInput request;
        for (const raft::NodeId server : receivers(probe.node(roles.leader).members())) {
            const bool runs = node_of(server) <= probe.plan().nodes &&
                              probe.node(node_of(server)).server() == server;
            request.changes.push_back({server, runs ? To::voter : To::nobody, {}, 0});
        }
        return changes_to(probe, roles.gateway, request, [&](const raft::Membership& members) {
            return receivers(members).size() == probe.plan().nodes && members.learners.empty() &&
                   members.priorities.empty();
        });
    });
}

[[nodiscard]] MembersInput absent_learners(std::size_t count) {
    MembersInput request;
    for (raft::NodeId server = absent_server + 1; request.changes.size() < count; ++server) {
        request.changes.push_back({server, To::learner, std::string(raft::max_address_bytes, 'a')});
    }
    return request;
}

void try_refusals(FeatureProbe& probe) {
    probe.require("impossible changes must be refused with a reason", [&](const Roles& roles) {
        const raft::Membership before = probe.node(roles.leader).members();
        const raft::NodeId other = probe.node(roles.follower).server();
        const auto timing =
            [](std::uint64_t heartbeat, std::uint64_t shortest, std::uint64_t longest) {
                return MembersInput{0,
                                    {},
                                    {{Setting::heartbeat_ms, heartbeat},
                                     {Setting::election_min_ms, shortest},
                                     {Setting::election_max_ms, longest}}};
            };
        std::vector<MembersInput> requests{
            {},
            {0, {{raft::no_node, To::voter}}},
            {0, {{other, To::voter, std::string(raft::max_address_bytes + 1, 'a')}}},
            {0, {{other, To::voter}, {other, To::leader}}},
            {0, {{absent_server, To::leader}}},
            absent_learners(raft::max_members + 1 - probe.plan().nodes),
            {0, {}, {{Setting::clock_drift_permille, 501}}},
            {0, {}, {{static_cast<Setting>(200), 1}}},
            timing(10, 0, 0),
            timing(0, 20, 0),
            timing(0, 0, 30),
            timing(0, 20, 30),
            timing(20, 20, 30),
            timing(10, 30, 30)};
        for (const raft::NodeId voter : before.voters) {
            requests.front().changes.push_back({voter, To::nobody});
        }
        const NodeId asked = probe.fresh() % 2 == 0 ? roles.leader : roles.gateway;
        return std::ranges::all_of(requests, [&](MembersInput& request) {
            const raft::replica::Reply reply = probe.ask(asked, std::move(request));
            return reply.status == ReplyStatus::malformed && !reply.message.empty();
        });
    });
    probe.require(
        "a request that changes nothing must succeed without an entry", [&](const Roles& roles) {
            const VirtualNode& leader = probe.node(roles.leader);
            const raft::Index last = leader.status().last;
            const raft::Settings settings = leader.members().settings;
            const auto unchanged = [&](const raft::Membership&) {
                return leader.running() && leader.status().last == last;
            };
            return changes_to(
                       probe, roles.gateway, {0, {{leader.server(), To::voter}}}, unchanged) &&
                   changes_to(
                       probe,
                       roles.leader,
                       {0,
                        {},
                        settings.empty() ? raft::Settings{{Setting::lease_ms, 0}} : settings},
                       unchanged);
        });
}

void try_leadership(FeatureProbe& probe, bool by_priority) {
    probe.require(
        by_priority ? "the voter with the highest priority must take over"
                    : "a leader must hand over on request",
        [&](const Roles& roles) {
            const VirtualNode& target = probe.node(roles.follower);
            MembersInput request{0, {{target.server(), To::leader}}};
            if (by_priority) {
                const auto priority = static_cast<std::uint32_t>(probe.fresh());
                request.changes = {{target.server(), To::voter, {}, priority + 1},
                                   {probe.node(roles.leader).server(), To::voter, {}, priority}};
            }
            const raft::replica::Reply reply = probe.ask(
                probe.fresh() % 2 == 0 ? roles.leader : roles.gateway, std::move(request));
            // The response to a forwarded transfer may be overtaken by the election.
            return reply.status != ReplyStatus::malformed &&
                   probe.everywhere([&target](const VirtualNode& node) {
                       return node.claimed_standing()->leader == target.server();
                   });
        });
}

/// The target misses a write and a heartbeat, so the transfer has to wait for it.
void try_slow_transfer(FeatureProbe& probe) {
    probe.require(
        "a transfer must wait for its target, and refuse writes meanwhile",
        [&](const Roles& roles) {
            const VirtualNode& target = probe.node(roles.follower);
            probe.cluster().set_paused(roles.follower, true);
            probe.submit(roles.leader, {any_write()});
            const ReplyStatus accepted =
                probe.ask(roles.leader, MembersInput{0, {{target.server(), To::leader}}}).status;
            probe.wait(probe.plan().timing.heartbeat);
            const auto refused = probe.submit(roles.leader, {any_write()});
            probe.cluster().set_paused(roles.follower, false);
            return accepted == ReplyStatus::ok &&
                   probe.await(refused, 1).front().status == ReplyStatus::overloaded &&
                   probe.everywhere([&target](const VirtualNode& node) {
                       return node.claimed_standing()->leader == target.server();
                   });
        });
}

/// The follower misses more entries than the leader keeps, and restarts during the transfer.
void try_interrupted_snapshot(FeatureProbe& probe) {
    const std::uint64_t entries =
        probe.plan().snapshot_interval + probe.plan().compaction_margin() + 1;
    probe.require("a leader must take writes", [&](const Roles& roles) {
        const VirtualNode& leader = probe.node(roles.leader);
        probe.cluster().reboot(roles.follower);
        static_cast<void>(probe.ask_all(roles.leader, std::vector(entries, any_write())));
        const auto transfers = [&leader] {
            return leader.running() &&
                   std::ranges::any_of(leader.progress(), [](const raft::Progress& peer) {
                       return peer.transfer && peer.transfer->offset > 0;
                   });
        };
        if (probe.cluster().run_until(transfers, probe.plan().timing.election_max)) {
            probe.cluster().reboot(roles.follower);
        }
        return true;
    });
    std::optional<raft::Index> committed;
    probe.require("a follower that restarted during a snapshot transfer must catch up",
                  [&](const Roles& roles) {
                      committed = committed.value_or(probe.node(roles.leader).status().commit);
                      return probe.everywhere([&](const VirtualNode& node) {
                          return node.status().applied >= *committed;
                      });
                  });
}

void try_timeouts(FeatureProbe& probe) {
    const NodeTiming& timing = probe.plan().timing;
    const auto ms = [](Duration duration) {
        return static_cast<std::uint64_t>(duration / std::chrono::milliseconds(1));
    };
    set_settings(probe,
                 {{Setting::heartbeat_ms, ms(timing.heartbeat) / 2 + 1},
                  {Setting::election_min_ms, ms(4 * timing.election_max)},
                  {Setting::election_max_ms, ms(5 * timing.election_max)}});
    probe.require("a leader must send heartbeats at the agreed interval", [&](const Roles& roles) {
        const VirtualNode& leader = probe.node(roles.leader);
        const auto sleeps_too_long = [&] {
            const Time now = probe.cluster().time();
            return !leader.running() || leader.next_deadline(now) - now >
                                            timing.heartbeat / 2 + std::chrono::milliseconds(1);
        };
        return !probe.cluster().run_until(sleeps_too_long, 2 * timing.heartbeat);
    });
    probe.require("followers must wait for the agreed election timeout", [&](const Roles& roles) {
        probe.cluster().set_paused(roles.leader, true);
        probe.wait(2 * timing.election_max);
        probe.cluster().set_paused(roles.leader, false);
        const VirtualNode& follower = probe.node(roles.follower);
        return follower.running() &&
               follower.claimed_standing()->leader == probe.node(roles.leader).server();
    });
    set_settings(
        probe,
        {{Setting::heartbeat_ms, 0}, {Setting::election_min_ms, 0}, {Setting::election_max_ms, 0}});
}

void try_backpressure(FeatureProbe& probe, std::uint64_t limit) {
    set_settings(probe, {{Setting::max_append_bytes, 1}, {Setting::max_uncommitted_bytes, limit}});
    const bool room = limit > 1 && probe.plan().limits.value_or(NodeLimits{}).max_waiting > 2;
    probe.require("a leader must refuse writes exactly beyond its limit of uncommitted bytes",
                  [&](const Roles& roles) {
                      const auto first = probe.submit(roles.leader, {any_write(), any_write()});
                      const ReplyStatus second = probe.ask(roles.leader, any_write()).status;
                      return probe.await(first, 1).front().status == ReplyStatus::ok &&
                             second == (room ? ReplyStatus::ok : ReplyStatus::overloaded);
                  });
    probe.require(
        "a leader must refuse a change while another is in progress", [&](const Roles& roles) {
            const auto change = [&probe] {
                return MembersInput{0, {}, {{Setting::max_append_bytes, 1 + probe.fresh()}}};
            };
            const auto replies = probe.ask_all(roles.leader, {change(), change()});
            return replies[0].status == ReplyStatus::ok &&
                   replies[1].status == ReplyStatus::overloaded;
        });
}

void try_learner(FeatureProbe& probe) {
    raft::NodeId server = raft::no_node;
    probe.require("a voter must be demotable", [&](const Roles& roles) {
        server = server == raft::no_node ? probe.node(roles.follower).server() : server;
        return changes_to(probe,
                          roles.gateway,
                          {0, {{server, To::learner}}},
                          [&](const raft::Membership& members) {
                              return members.learners == std::vector{server} &&
                                     members.voters.size() + 1 == probe.plan().nodes;
                          });
    });
}

/// A joiner that never arrives must not block the removal of a voter.
void try_absent_joiner(FeatureProbe& probe) {
    probe.require("a voter must be demotable while a joiner is absent", [&](const Roles& roles) {
        const VirtualNode& demoted = probe.node(roles.follower);
        return probe.ask(roles.leader, MembersInput{0, {{absent_server, To::voter}}}).status ==
                   ReplyStatus::ok &&
               probe.ask(roles.leader, MembersInput{0, {{demoted.server(), To::learner}}}).status ==
                   ReplyStatus::ok &&
               probe.everywhere([&demoted](const VirtualNode& node) {
                   return !node.members().joint() &&
                          std::ranges::count(node.members().voters, demoted.server()) == 0;
               });
    });
}

/// With all followers paused, only a lease can serve a read, and only while it is safe.
void try_lease(FeatureProbe& probe, std::uint64_t drift_permille) {
    const auto lease =
        std::chrono::floor<std::chrono::milliseconds>(probe.plan().timing.election_min);
    set_settings(probe,
                 {{Setting::lease_ms, static_cast<std::uint64_t>(lease.count())},
                  {Setting::clock_drift_permille, drift_permille}});
    const auto drift = static_cast<Duration::rep>(drift_permille == 0 ? 50 : drift_permille);
    const Duration safe = Duration(lease) * (1000 - drift) / (1000 + drift);
    probe.require("a leader must serve reads during its lease without a round of heartbeats",
                  [&](const Roles& roles) {
                      const auto pause_followers = [&](bool paused) {
                          for (NodeId id = 1; id <= probe.plan().nodes; ++id) {
                              probe.cluster().set_paused(id, paused && id != roles.leader);
                          }
                      };
                      const auto serves = [&] {
                          const auto token = probe.submit(
                              roles.leader,
                              {raft::replica::ClientInput{0, raft::replica::Question{"k"}}});
                          probe.wait(std::chrono::microseconds(100));
                          const raft::replica::Reply* reply = probe.cluster().response(token);
                          return reply != nullptr && reply->status == ReplyStatus::ok;
                      };
                      probe.wait(probe.plan().timing.heartbeat *
                                 static_cast<Duration::rep>(10 + probe.fresh() % 10) / 9);
                      pause_followers(true);
                      const bool early = serves();
                      probe.wait(safe);
                      if (serves()) {
                          throw FeatureProbe::Broken{
                              "a leader served a read after its lease, less the agreed clock "
                              "drift, had expired"};
                      }
                      pause_followers(false);
                      return early;
                  });
}

void try_stuck_disk(FeatureProbe& probe) {
    probe.require("a leader whose disk hangs must step down", [&](const Roles& roles) {
        const VirtualNode& leader = probe.node(roles.leader);
        probe.cluster().set_disk_stuck(roles.leader, true);
        probe.submit(roles.leader, {any_write()});
        const bool resigned = probe.cluster().run_until(
            [&leader] {
                return !leader.running() || leader.claimed_standing()->role != raft::Role::leader;
            },
            3 * probe.plan().timing.election_max);
        probe.cluster().set_disk_stuck(roles.leader, false);
        return resigned;
    });
}

void try_most_members(FeatureProbe& probe) {
    probe.require("a cluster must take the largest number of members", [&](const Roles& roles) {
        return changes_to(probe,
                          roles.gateway,
                          absent_learners(raft::max_members - probe.plan().nodes),
                          [](const raft::Membership& members) {
                              return receivers(members).size() == raft::max_members;
                          });
    });
}

}  // namespace

void try_operator_features(FeatureProbe& probe, Draws& draws) {
    if (probe.plan().snapshot_interval <= 20 && draws.percent(50)) {
        try_interrupted_snapshot(probe);
    }
    reset_members(probe);
    // Either request raises a cluster to the version that the rest needs.
    if (draws.percent(30)) {
        try_learner(probe);
        reset_members(probe);
    } else {
        set_settings(probe,
                     {{Setting::max_append_bytes, raft::max_message_bytes / 2},
                      {Setting::max_uncommitted_bytes, std::uint64_t{1} << 32U},
                      {Setting::clock_drift_permille, 500}});
    }
    probe.require("the configuration must record the disk of every member", [&](const Roles&) {
        return probe.everywhere([](const VirtualNode& node) {
            const auto& disks = node.members().disks;
            return disks.contains(node.server()) && disks.at(node.server()) == node.disk_id();
        });
    });
    const std::uint64_t drift = draws.percent(50) ? 0 : draws.between(1, 200);
    const std::array<std::function<void(FeatureProbe&)>, 10> parts{
        try_refusals,
        try_slow_transfer,
        try_timeouts,
        [&draws](FeatureProbe& same) { try_backpressure(same, draws.percent(50) ? 1 : 1000); },
        try_absent_joiner,
        try_most_members,
        try_stuck_disk,
        [](FeatureProbe& same) { try_leadership(same, false); },
        [](FeatureProbe& same) { try_leadership(same, true); },
        [drift](FeatureProbe& same) { try_lease(same, drift); }};
    draws.one_of(parts)(probe);
    if (draws.percent(30)) {
        reset_members(probe);
    }
}

}  // namespace squall::harness::sim
