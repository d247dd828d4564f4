#include "harness/run/node_flags.hpp"

#include <algorithm>
#include <chrono>
#include <type_traits>

#include "history/assert.hpp"

namespace squall::harness {

namespace {

void scale_timeouts(std::uint32_t percent, const NodeTiming& planned, NodeTiming& timing) {
    using std::chrono::milliseconds;
    const auto scaled = [percent](Duration duration, Duration above) -> Duration {
        const Duration exact = duration * std::clamp<std::uint32_t>(percent, 50, 200) / 100;
        return std::max<Duration>(std::chrono::ceil<milliseconds>(exact), above + milliseconds(1));
    };
    timing.heartbeat = scaled(planned.heartbeat, {});
    timing.election_min = scaled(planned.election_min, timing.heartbeat);
    timing.election_max = scaled(planned.election_max, timing.election_min);
}

void scale_limit(const nemesis::FlagChange& flag, Plan& plan, NodeLimits& limits) {
    int matches = 0;
    const auto scale =
        [&](std::string_view name, auto& value, std::uint64_t least, std::uint64_t most) {
            if (name == flag.name) {
                ++matches;
                const std::uint64_t scaled =
                    std::min<std::uint64_t>(value, most) * flag.percent / 100;
                value = static_cast<std::remove_reference_t<decltype(value)>>(
                    std::clamp(scaled, least, std::max(least, most)));
            }
        };
    constexpr std::uint64_t many = 1'000'000'000;
    constexpr std::uint64_t message = std::uint64_t{8} << 20U;
    std::uint64_t margin = limits.compaction_margin.value_or(0);
    scale("snapshot-interval", plan.snapshot_interval, 1, many);
    scale("compaction-margin", margin, 0, many);
    scale("segment-bytes", limits.segment_bytes, 4096, std::uint64_t{16} << 20U);
    scale("max-inflight", limits.max_inflight, 1, 65536);
    scale("max-append-bytes", limits.max_append_bytes, 1, message);
    scale("snapshot-chunk-bytes", limits.snapshot_chunk_bytes, 64, message);
    scale("max-uncommitted-bytes", limits.max_uncommitted_bytes, 1, many);
    scale("max-sessions", limits.max_sessions, 1, many);
    scale("max-waiting", limits.max_waiting, 1, many);
    // The harness needs a connection for each client, and some for the status and the operator.
    scale("max-clients", limits.max_clients, plan.concurrency + 2 * plan.nodes + 3, 65536);
    limits.compaction_margin = margin;
    SQUALL_ASSERT(matches == 1);
}

}  // namespace

Plan with_flags(Plan plan, std::span<const nemesis::FlagChange> flags) {
    if (flags.empty()) {
        return plan;
    }
    const NodeTiming planned = plan.timing;
    NodeLimits limits = plan.limits.value_or(NodeLimits{});
    limits.compaction_margin = plan.compaction_margin();
    for (const nemesis::FlagChange& flag : flags) {
        if (flag.name == "timeouts") {
            scale_timeouts(flag.percent, planned, plan.timing);
        } else {
            scale_limit(flag, plan, limits);
        }
    }
    plan.limits = limits;
    return plan;
}

}  // namespace squall::harness
