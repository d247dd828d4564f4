#include "harness/search/shrink/config_edits.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "harness/run/plan/host_settings.hpp"

namespace squall::harness::shrink {
namespace {

/// No run that is worth reading has so many entries: its nodes take no snapshots.
constexpr std::uint64_t no_snapshots = 1'000'000;
constexpr std::array<std::uint64_t, 7> snapshot_intervals{1, 2, 3, 4, 6, 8, 16};
constexpr std::uint64_t segment_bytes_min = 4096;

/// The plan as `change` leaves it; nothing when that is as before.
template <typename Change>
Edit edit(Change change) {
    return [change](const Plan& plan) -> std::optional<Plan> {
        Plan changed = plan;
        change(changed);
        const bool same =
            changed.snapshot_interval == plan.snapshot_interval && changed.limits == plan.limits &&
            changed.audit == plan.audit && changed.streamed_snapshots == plan.streamed_snapshots &&
            changed.host_settings == plan.host_settings &&
            changed.host_node_settings == plan.host_node_settings &&
            changed.keep_level_1 == plan.keep_level_1 && changed.value_bytes == plan.value_bytes &&
            changed.heal_quorum_only == plan.heal_quorum_only;
        return same ? std::nullopt : std::optional<Plan>(std::move(changed));
    };
}

template <typename Value>
Edit limit(Value NodeLimits::*which, Value value) {
    return edit([=](Plan& plan) {
        if (plan.limits) {
            (*plan.limits).*which = value;
        }
    });
}

/// Where the value is not the usual one, which was tried before.
template <typename Value>
Edit least(Value NodeLimits::*which, Value value) {
    return edit([=](Plan& plan) {
        if (plan.limits && (*plan.limits).*which != NodeLimits{}.*which) {
            (*plan.limits).*which = value;
        }
    });
}

}  // namespace

std::vector<Edit> usual_configuration() {
    constexpr NodeLimits usual;
    return {edit([](Plan& plan) {
                plan.audit = false;
                plan.write_once_rate = 0;
            }),
            edit([](Plan& plan) { plan.full_recovery = false; }),
            edit([](Plan& plan) { plan.heal_quorum_only = false; }),
            edit([](Plan& plan) { plan.streamed_snapshots = false; }),
            edit([](Plan& plan) { plan.value_bytes = 0; }),
            edit([](Plan& plan) { plan.value_bytes /= 16; }),
            edit([](Plan& plan) { plan.limits.reset(); }),
            limit(&NodeLimits::segment_bytes, usual.segment_bytes),
            limit(&NodeLimits::max_inflight, usual.max_inflight),
            limit(&NodeLimits::max_append_bytes, usual.max_append_bytes),
            limit(&NodeLimits::snapshot_chunk_bytes, usual.snapshot_chunk_bytes),
            limit(&NodeLimits::max_sessions, usual.max_sessions),
            limit(&NodeLimits::session_guard, usual.session_guard),
            limit(&NodeLimits::max_waiting, usual.max_waiting),
            limit(&NodeLimits::max_uncommitted_bytes, usual.max_uncommitted_bytes),
            limit(&NodeLimits::max_clients, usual.max_clients),
            limit(&NodeLimits::compaction_margin, usual.compaction_margin),
            edit([](Plan& plan) { plan.keep_level_1 = false; }),
            edit([](Plan& plan) { plan.snapshot_interval = no_snapshots; })};
}

std::vector<Edit> usual_host_settings(const Plan& sampled) {
    std::vector<Edit> edits;
    const auto fix = [&edits](const HostSettings& values) {
        edits.push_back(edit([values](Plan& plan) { fix_host_settings(values, plan); }));
    };
    if (sampled.host_defaults.size() > 1) {
        fix(sampled.host_defaults);
    }
    for (const auto& usual : sampled.host_defaults) {
        fix({usual});
    }
    for (const auto& varied : sampled.host_node_settings) {
        edits.push_back(
            edit([name = varied.first](Plan& plan) { plan.host_node_settings.erase(name); }));
        edits.push_back(edit([name = varied.first](Plan& plan) {
            if (plan.host_node_settings.contains(name)) {
                std::ranges::for_each(plan.host_node_settings.at(name),
                                      [](auto& starts) { starts.resize(1); });
            }
        }));
    }
    return edits;
}

std::vector<Edit> less_room() {
    std::vector<Edit> edits{least(&NodeLimits::segment_bytes, segment_bytes_min),
                            least(&NodeLimits::max_inflight, std::uint32_t{1}),
                            least(&NodeLimits::max_append_bytes, std::uint32_t{1})};
    for (const std::uint64_t interval : snapshot_intervals) {
        edits.push_back(edit([interval](Plan& plan) {
            if (plan.snapshot_interval != no_snapshots) {
                plan.snapshot_interval = std::min(plan.snapshot_interval, interval);
            }
        }));
    }
    return edits;
}

}  // namespace squall::harness::shrink
