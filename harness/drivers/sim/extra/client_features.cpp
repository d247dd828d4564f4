#include <algorithm>
#include <utility>

#include "harness/drivers/sim/extra/feature_check.hpp"
#include "raft/replica/command.hpp"
#include "raft/server/command.hpp"

namespace squall::harness::sim {

namespace {

using raft::replica::Freshness;
using raft::replica::Reply;
using raft::replica::ReplyStatus;
using raft::server::Operation;
using Submission = raft::replica::Input;
using Roles = FeatureProbe::Roles;

[[nodiscard]] Submission query(std::string key, Freshness freshness = Freshness::current) {
    return raft::replica::ClientInput{0, raft::replica::Question{std::move(key), freshness}};
}

[[nodiscard]] Submission command(std::string bytes, bool forward = false) {
    return raft::replica::ClientInput{0, raft::replica::Proposal{std::move(bytes), forward}};
}

[[nodiscard]] Submission put_command(const std::string& key,
                                     std::string value,
                                     bool forward = false) {
    // Programs with their own state machine add the header like this.
    const std::string whole =
        raft::server::encode_command({0, 0, Operation::put, key, std::move(value), {}});
    const std::size_t header = raft::replica::encode_command({}, {}).size();
    return command(raft::replica::encode_command({}, std::string_view(whole).substr(header)),
                   forward);
}

[[nodiscard]] bool is_ok(const Reply& reply) {
    return reply.status == ReplyStatus::ok;
}

[[nodiscard]] std::string fresh_key(FeatureProbe& probe) {
    return "feature" + std::to_string(probe.fresh());
}

void try_followers(FeatureProbe& probe, const NodeLimits& limits) {
    probe.require(
        "redirect", "a follower neither served nor redirected a request", [&](const Roles& roles) {
            const std::string key = fresh_key(probe);
            const auto redirects = [&](const Reply& reply) {
                probe.policy(!is_ok(reply), "a follower serves an ordinary request");
                return is_ok(reply) || (reply.status == ReplyStatus::not_leader && !reply.applied &&
                                        reply.leader == probe.node(roles.leader).server());
            };
            return redirects(probe.ask(roles.follower, query(key))) &&
                   redirects(probe.ask(roles.follower, put_command(key, "a")));
        });
    probe.require(
        "forwarding",
        "a follower did not forward a write or serve a read",
        [&](const Roles& roles) {
            const std::string key = fresh_key(probe);
            std::vector<Submission> writes(std::min(limits.max_waiting, 3U),
                                           put_command(key, "a", true));
            const auto replies = probe.ask_all(roles.gateway, std::move(writes));
            return std::ranges::all_of(replies, is_ok) &&
                   probe.ask(roles.gateway, query(key, Freshness::current_anywhere)).value == "a" &&
                   probe.everywhere([&](const VirtualNode& node) {
                       return node.status().applied >= replies.back().position.index;
                   }) &&
                   probe.ask(roles.follower, query(key, Freshness::stale)).value == "a";
        });
}

/// A restart must change nothing, whether the session is in the log or in a snapshot.
void try_sessions(FeatureProbe& probe, bool restart, std::size_t value_bytes) {
    const std::string value(value_bytes, 'v');
    std::string key;
    std::uint64_t session = 0;
    Reply failed;
    const auto request = [&](std::uint64_t id, std::uint64_t sequence) {
        const Operation operation = sequence == 1 ? Operation::append : Operation::cas;
        return command(raft::server::encode_command({id, sequence, operation, key, value, {}}));
    };
    probe.require("repeated-request",
                  "a repeated request did not get its first response",
                  [&](const Roles& roles) {
                      key = fresh_key(probe);
                      session = (std::uint64_t{1} << 40U) + probe.fresh();
                      const Reply first = probe.ask(roles.leader, request(session, 1));
                      const bool once =
                          is_ok(first) && probe.ask(roles.leader, request(session, 1)) == first;
                      failed = probe.ask(roles.leader, request(session, 2));
                      return once && is_ok(failed) && !failed.applied && failed.value == value;
                  });
    if (restart) {
        probe.require("writes", "a leader did not accept writes", [&](const Roles& roles) {
            const std::uint64_t count = std::min<std::uint64_t>(probe.plan().snapshot_interval, 20);
            return is_ok(probe
                             .ask_all(roles.leader,
                                      std::vector<Submission>(count, put_command("filler", "x")))
                             .front());
        });
        for (NodeId id = 1; id <= probe.plan().nodes; ++id) {
            probe.cluster().reboot(id);
        }
    }
    probe.require("session-memory",
                  "a session forgot its response or accepted an outdated request",
                  [&](const Roles& roles) {
                      const auto expired = [](const Reply& reply) {
                          return reply.status == ReplyStatus::session_expired && !reply.applied;
                      };
                      const Reply again = probe.ask(roles.leader, request(session, 2));
                      probe.policy(
                          expired(again) == (value_bytes > raft::limits::recorded_value_bytes),
                          "sessions remember responses up to another size");
                      return (again == failed || (value_bytes > 1 && expired(again))) &&
                             expired(probe.ask(roles.leader, request(session, 1))) &&
                             expired(probe.ask(roles.leader, request(~session, 2)));
                  });
}

/// Makes a full table forget sessions after a restart. The rules for sessions and applied states
/// judge it.
void fill_sessions(FeatureProbe& probe, const NodeLimits& limits, Draws& draws) {
    constexpr std::uint64_t first_session = std::uint64_t{1} << 41U;
    probe.require("writes", "a leader did not accept writes", [&](const Roles& roles) {
        const auto request = [](std::uint64_t session, std::uint64_t sequence) {
            return command(raft::server::encode_command(
                {first_session + session, sequence, Operation::put, "feature", "x", {}}));
        };
        const auto idle = [&](std::uint64_t entries) {
            static_cast<void>(probe.ask_all(
                roles.leader, std::vector<Submission>(entries, put_command("filler", "x"))));
        };
        idle(limits.session_guard);
        std::vector<Submission> requests;
        requests.reserve(std::size_t{2} * limits.max_sessions);
        for (std::uint64_t i = 0; i < std::uint64_t{2} * limits.max_sessions; ++i) {
            requests.push_back(request(
                i < limits.max_sessions ? i : draws.between(0, limits.max_sessions - 1), 1));
        }
        static_cast<void>(probe.ask_all(roles.leader, std::exchange(requests, {})));
        idle(limits.session_guard);
        probe.cluster().reboot(roles.follower);
        for (std::uint64_t i = 0; i <= limits.max_sessions; ++i) {
            requests.push_back(i == 0 ? request(limits.max_sessions, 1) : request(i - 1, 2));
        }
        static_cast<void>(probe.ask_all(roles.leader, std::move(requests)));
        return is_ok(probe.ask(roles.leader, put_command("filler", "x")));
    });
}

void try_malformed(FeatureProbe& probe, bool large) {
    probe.require(
        "malformed-request", "a malformed request was not refused", [&](const Roles& roles) {
            std::string later = raft::server::encode_command({0, 0, Operation::put, "k", "v", {}});
            later.front() = 100;
            std::vector<Submission> requests{command("?"),
                                             command(later),
                                             command(raft::replica::encode_command({}, "?")),
                                             raft::server::client_input(0, {})};
            if (large) {
                requests.push_back(command(std::string(raft::max_command_bytes + 1, 'x')));
            }
            return std::ranges::all_of(requests, [&](Submission& request) {
                const Reply reply = probe.ask(roles.leader, std::move(request));
                probe.policy(!reply.message.empty(), "a refusal has no reason");
                return reply.status == ReplyStatus::malformed;
            });
        });
}

void try_limits(FeatureProbe& probe, const NodeLimits& limits, bool large) {
    const auto overloaded = [](const Reply& reply) {
        return reply.status == ReplyStatus::overloaded;
    };
    // If a limit is not exact, a much larger burst must still meet one.
    const auto refuses_burst =
        [&](NodeId id, std::size_t count, const Submission& request, std::size_t room = SIZE_MAX) {
            const auto replies = probe.ask_all(id, std::vector<Submission>(count, request), room);
            return std::ranges::any_of(replies, overloaded) &&
                   is_ok(probe.ask(id, query("k", Freshness::current_anywhere)));
        };
    if (limits.max_waiting <= 256) {
        probe.require(
            "waiting-limit", "a node did not limit its waiting requests", [&](const Roles& roles) {
                const auto replies = probe.ask_all(
                    roles.leader, std::vector<Submission>(limits.max_waiting + 1, query("k")));
                const bool exact = std::ranges::count_if(replies, is_ok) == limits.max_waiting &&
                                   overloaded(replies.back());
                return probe.policy(exact, "the limit of waiting requests is not exact") ||
                       refuses_burst(roles.leader, 2 * limits.max_waiting + 65, query("k"));
            });
        return;
    }
    probe.require(
        "response-limit",
        "a node did not limit the size of its responses",
        [&](const Roles& roles) {
            const std::string key = fresh_key(probe);
            const std::size_t bytes = raft::limits::small_value_bytes + 1;
            if (!is_ok(probe.ask(roles.leader, put_command(key, std::string(bytes, 'v'))))) {
                return false;
            }
            const auto replies = probe.ask_all(
                roles.leader, std::vector<Submission>(3, query(key, Freshness::stale)), 2 * bytes);
            const bool exact = is_ok(replies[0]) && is_ok(replies[1]) && overloaded(replies[2]) &&
                               !replies[2].value;
            return probe.policy(exact, "the limit on the size of responses is not exact") ||
                   (is_ok(replies[0]) &&
                    refuses_burst(roles.leader, 64, query(key, Freshness::stale), 2 * bytes));
        });
    if (large) {
        probe.require(
            "read-key-limit",
            "a node did not limit the keys of waiting reads",
            [&](const Roles& roles) {
                const auto longest = [] {
                    return query(std::string(raft::limits::waiting_read_bytes, 'k'),
                                 Freshness::current_anywhere);
                };
                std::vector<Submission> requests;
                requests.push_back(longest());
                const auto first = probe.submit(roles.gateway, std::move(requests));
                const Reply second =
                    probe.ask(roles.gateway, query("k", Freshness::current_anywhere));

                const bool exact =
                    is_ok(probe.await(first, 1).front()) && overloaded(second) &&
                    is_ok(probe.ask(roles.gateway, query("k", Freshness::current_anywhere)));
                return probe.policy(exact, "the limit on the keys of waiting reads is not exact") ||
                       refuses_burst(roles.gateway, 5, longest());
            });
    }
}

/// Large entries must cause a snapshot long before their number does.
void try_large_entries(FeatureProbe& probe) {
    // The entries of all attempts count, so a higher threshold is only a deviation.
    std::optional<raft::Index> first;
    probe.require("large-entries", "large entries were not compacted", [&](const Roles& roles) {
        const raft::Index before = probe.node(roles.leader).status().last;
        const std::string bytes(raft::max_command_bytes, '?');
        for (std::size_t written = 0; written < raft::limits::snapshot_after_bytes;
             written += bytes.size()) {
            if (probe.ask(roles.leader, command(bytes)).position.index == 0) {
                return false;
            }
        }
        const auto compacted = [&probe](raft::Index index) {
            return probe.everywhere(
                [index](const VirtualNode& node) { return node.status().base > index; });
        };
        first = first.value_or(before);
        return probe.policy(compacted(before), "large entries are compacted later") ||
               compacted(*first);
    });
}

}  // namespace

void try_client_features(FeatureProbe& probe, Draws& draws) {
    const Plan& plan = probe.plan();
    const NodeLimits limits = plan.limits.value_or(NodeLimits{});
    const bool large = draws.percent(3);
    try_followers(probe, limits);
    try_malformed(probe, large);
    try_limits(probe, limits, large);
    if (limits.max_sessions == NodeLimits{}.max_sessions && draws.percent(50)) {
        const bool restart = draws.percent(50);
        const std::size_t longest = raft::limits::recorded_value_bytes;
        try_sessions(probe, restart, draws.percent(50) ? 1 : draws.between(longest, longest + 1));
    }
    if (limits.max_sessions <= 100 && limits.session_guard <= 500) {
        fill_sessions(probe, limits, draws);
    }
    if (plan.nodes == 3 && plan.snapshot_interval > 100 && draws.percent(1)) {
        try_large_entries(probe);
    }
}

}  // namespace squall::harness::sim
