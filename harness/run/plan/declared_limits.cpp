#include "harness/run/plan/declared_limits.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "history/assert.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness {

std::uint32_t DeclaredLimits::restartable(std::uint32_t nodes) const {
    SQUALL_ASSERT(nodes > 0);
    if (minority_restarts) {
        return (nodes - 1) / 2;
    }
    return log_in_memory ? 0 : nodes;
}

bool DeclaredLimits::exclude(std::string_view fault_class) const {
    constexpr auto restarting = std::to_array<std::string_view>(
        {"kill", "power", "disk", "corrupt", "restart", "settings", "restore", "clone"});
    if (fault_class == nemesis::upgrade_fault) {
        return log_in_memory || minority_restarts;  // It restarts every node.
    }
    return log_in_memory && !minority_restarts && std::ranges::count(restarting, fault_class) > 0;
}

std::string DeclaredLimits::words() const {
    std::vector<std::string> parts;
    if (log_in_memory) {
        parts.emplace_back("log in memory");
    }
    if (minority_restarts) {
        parts.emplace_back("only a minority restarts");
    }
    if (recovers_within > history::Duration{}) {
        parts.push_back(
            fmt::format("recovery within {:g} s", history::to_seconds(recovers_within)));
    }
    if (nodes_min > 1) {
        parts.push_back(fmt::format("at least {} nodes", nodes_min));
    }
    return parts.empty() ? "" : fmt::format("; limits: {}", fmt::join(parts, ", "));
}

}  // namespace squall::harness
