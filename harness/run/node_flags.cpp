#include "harness/run/node_flags.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <type_traits>

#include "history/assert.hpp"

namespace squall::harness {

namespace {

/// A flag that has no field in a plan, because the simulator has nothing that it affects.
struct ProcessFlag {
    std::string_view name;
    std::uint64_t usual;
    std::uint64_t least;
};

/// A shorter stall timeout than this could close the connections of a healthy, busy machine.
constexpr std::array process_flags{ProcessFlag{"stop-grace-ms", 1000, 0},
                                   ProcessFlag{"stall-timeout-ms", 10'000, 1000},
                                   ProcessFlag{"seed", 1000, 0}};

[[nodiscard]] const ProcessFlag* find_process_flag(std::string_view name) {
    const auto* found = std::ranges::find(process_flags, name, &ProcessFlag::name);
    return found == process_flags.end() ? nullptr : found;
}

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
        } else if (find_process_flag(flag.name) == nullptr && flag.name != ignore_settings_flag) {
            scale_limit(flag, plan, limits);
        }
    }
    plan.limits = limits;
    return plan;
}

bool ignores_settings(std::span<const nemesis::FlagChange> flags) {
    return std::ranges::count(flags, ignore_settings_flag, &nemesis::FlagChange::name) > 0;
}

std::vector<std::string> with_process_flags(std::vector<std::string> arguments,
                                            std::span<const nemesis::FlagChange> flags) {
    for (const nemesis::FlagChange& flag : flags) {
        const ProcessFlag* known = find_process_flag(flag.name);
        if (known == nullptr) {
            continue;
        }
        const std::string name = "--" + flag.name;
        if (const auto given = std::ranges::find(arguments, name); given != arguments.end()) {
            SQUALL_ASSERT(given + 1 != arguments.end());
            arguments.erase(given, given + 2);
        }
        arguments.push_back(name);
        arguments.push_back(
            std::to_string(std::max(known->usual * flag.percent / 100, known->least)));
    }
    if (ignores_settings(flags)) {
        arguments.push_back("--" + std::string(ignore_settings_flag));
    }
    return arguments;
}

}  // namespace squall::harness
