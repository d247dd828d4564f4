#include "harness/run/plan/swarm_limits.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "harness/run/plan/draws.hpp"
#include "history/random.hpp"

namespace squall::harness {

namespace {

// What a random number is for. Fixed, since plans are made from them.
enum Purpose : std::uint64_t {
    few_sessions,
    sessions,
    short_guard,
    few_waiting,
    waiting,
    few_uncommitted,
    uncommitted,
    few_clients,
    clients,
    little_margin,
    margin,
    old_level
};

constexpr std::array<std::uint32_t, 4> waiting_counts{1, 2, 4, 8};
constexpr std::array<std::uint64_t, 3> uncommitted_sizes{1, 200, 1000};
constexpr std::array<std::uint64_t, 3> margins{0, 1, 3};

/// A copy of a request that comes after its session was forgotten takes effect again. Clients send
/// copies until they give up, so no session may be forgotten within the entries of that time.
std::uint32_t safe_guard(const Plan& plan) {
    constexpr double headroom = 3;
    constexpr double least = 50;
    return static_cast<std::uint32_t>(
        std::ceil(least + headroom * plan.rate * history::to_seconds(plan.operation_timeout)));
}

}  // namespace

void draw_small_limits(Plan& plan, bool real_time, std::uint64_t factor) {
    const history::Stream draws(plan.seed, "swarm/limits");
    const auto percent = [&](Purpose purpose, std::uint64_t chance) {
        return draws.below(100, purpose, 0) < chance * factor;
    };
    const auto one_of = [&](Purpose purpose, const auto& values) {
        return values[draws.below(values.size(), purpose, 0)];
    };
    NodeLimits limits = plan.limits.value_or(NodeLimits{});
    // Workloads with newer operations need a session even for their final reads.
    if (percent(few_sessions, 20) && !asks_for_newer_operations(plan)) {
        // Enough for the first clients, but not for all that come after those whose operations
        // ended in doubt.
        limits.max_sessions = plan.concurrency + static_cast<std::uint32_t>(
                                                     draws.below(plan.concurrency, sessions, 0));
        // What a follower hands on may wait at a link for longer than its client does.
        if (!real_time && !plan.followers_serve && percent(short_guard, 60)) {
            limits.session_guard = safe_guard(plan);
        }
    }
    if (percent(few_waiting, 10)) {
        limits.max_waiting = one_of(waiting, waiting_counts);
    }
    if (percent(few_uncommitted, 10)) {
        limits.max_uncommitted_bytes = one_of(uncommitted, uncommitted_sizes);
    }
    if (real_time && percent(few_clients, 30)) {
        // Enough for the clients of the main phase, and for whoever asks for the status. Those of
        // the final reads come on top.
        constexpr std::uint32_t others = 3;
        limits.max_clients = std::max(plan.concurrency, 2 * plan.nodes) + others +
                             static_cast<std::uint32_t>(draws.below(others, clients, 0));
    }
    if (percent(little_margin, 20)) {
        limits.compaction_margin = one_of(margin, margins);
    }
    plan.limits = limits;
    plan.keep_level_1 = real_time && !needs_newest_level(plan) && percent(old_level, 20);
}

void draw_distance(Plan& plan, std::uint64_t percent) {
    Draws draws(plan.seed, "swarm/distance");
    plan.link_latency = {};
    if (!draws.percent(percent)) {
        return;
    }
    // A healthy cluster must respond in time, and keep up with its clients.
    constexpr int hops_per_timeout = 12;
    constexpr std::uint32_t inflight_min = 16;
    plan.link_latency = std::min(draws.share(plan.timing.election_min, 1, 4),
                                 plan.operation_timeout / hops_per_timeout);
    if (plan.limits) {
        plan.limits->max_inflight = std::max(plan.limits->max_inflight, inflight_min);
    }
}

}  // namespace squall::harness
