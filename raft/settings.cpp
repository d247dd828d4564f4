#include "raft/settings.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <limits>

namespace squall::raft {

namespace {

struct Row {
    Setting setting;
    std::string_view name;
    std::uint64_t min;
    std::uint64_t max;
};

constexpr std::uint64_t hour_ms = 3'600'000;
constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t default_drift_permille = 50;

constexpr std::array rows{
    Row{Setting::heartbeat_ms, "heartbeat-ms", 1, hour_ms},
    Row{Setting::election_min_ms, "election-min-ms", 2, hour_ms},
    Row{Setting::election_max_ms, "election-max-ms", 3, hour_ms},
    Row{Setting::lease_ms, "lease-ms", 1, hour_ms},
    Row{Setting::clock_drift_permille, "clock-drift-permille", 1, 500},
    Row{Setting::max_append_bytes, "max-append-bytes", 1, max_message_bytes / 2},
    Row{Setting::max_uncommitted_bytes, "max-uncommitted-bytes", 1, std::uint64_t{1} << 32U},
    Row{Setting::max_sessions, "max-sessions", 1, unlimited},
    Row{Setting::session_guard, "session-guard", 1, unlimited},
};

[[nodiscard]] const Row* row_of(Setting setting) {
    const auto* const found = std::ranges::find(rows, setting, &Row::setting);
    return found == rows.end() ? nullptr : found;
}

void overrule(const Settings& settings, Setting setting, Duration& value) {
    if (const std::uint64_t agreed = value_of(settings, setting); agreed != 0) {
        value = std::chrono::milliseconds(agreed);
    }
}

void overrule(const Settings& settings, Setting setting, std::size_t& value) {
    if (const std::uint64_t agreed = value_of(settings, setting); agreed != 0) {
        value = agreed;
    }
}

}  // namespace

std::string_view to_string(Setting setting) {
    const Row* row = row_of(setting);
    return row == nullptr ? "unknown" : row->name;
}

std::optional<Setting> find_setting(std::string_view name) {
    const auto* const found = std::ranges::find(rows, name, &Row::name);
    return found == rows.end() ? std::nullopt : std::optional(found->setting);
}

Settings with_settings(Settings now, const Settings& changes) {
    for (const auto& [setting, value] : changes) {
        if (value == 0) {
            now.erase(setting);
        } else {
            now[setting] = value;
        }
    }
    return now;
}

std::string problem_of(const Settings& settings) {
    for (const auto& [setting, value] : settings) {
        const Row* row = row_of(setting);
        if (row == nullptr) {
            return "a setting that is not known here";
        }
        if (value < row->min || value > row->max) {
            return std::string(row->name) + " has to be from " + std::to_string(row->min) + " to " +
                   std::to_string(row->max);
        }
    }
    // Each server was started with timeouts of its own, so half of them would fit some only.
    const std::uint64_t heartbeat = value_of(settings, Setting::heartbeat_ms);
    const std::uint64_t shortest = value_of(settings, Setting::election_min_ms);
    const std::uint64_t longest = value_of(settings, Setting::election_max_ms);
    const bool none = heartbeat == 0 && shortest == 0 && longest == 0;
    if (!none && (heartbeat == 0 || heartbeat >= shortest || shortest >= longest)) {
        return "heartbeat-ms, election-min-ms and election-max-ms are set together, each greater "
               "than the one before";
    }
    return {};
}

std::uint64_t value_of(const Settings& settings, Setting setting) {
    const auto found = settings.find(setting);
    return found == settings.end() ? 0 : found->second;
}

Level level_for(const Settings& settings) {
    return settings.lower_bound(Setting::max_sessions) == settings.end() ? newest_level
                                                                         : determinism_level;
}

CoreConfig overruled(CoreConfig config, const Settings& settings) {
    overrule(settings, Setting::heartbeat_ms, config.heartbeat_interval);
    overrule(settings, Setting::election_min_ms, config.election_timeout_min);
    overrule(settings, Setting::election_max_ms, config.election_timeout_max);
    overrule(settings, Setting::max_append_bytes, config.max_append_bytes);
    overrule(settings, Setting::max_uncommitted_bytes, config.max_uncommitted_bytes);
    return config;
}

Duration safe_lease(const Settings& settings) {
    const Duration promised = std::chrono::milliseconds(value_of(settings, Setting::lease_ms));
    const std::uint64_t agreed = value_of(settings, Setting::clock_drift_permille);
    const auto drift = static_cast<Duration::rep>(agreed == 0 ? default_drift_permille : agreed);
    return promised * (1000 - drift) / (1000 + drift);
}

}  // namespace squall::raft
