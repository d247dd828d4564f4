// Things that a correct Raft need not offer, so no check requires them, but that a patch must not
// take away. They are read from the history and the traces, in the same way for every system.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "checker/trace/trace.hpp"
#include "harness/run/record.hpp"

namespace squall::harness::compare {

struct Capability {
    std::string_view name;   ///< Takes the place of a check's name in the results.
    std::string_view words;  ///< A plural noun.
    std::string_view fault;  ///< The class that requests it; empty if clients do.
};

inline constexpr std::array<Capability, 4> capabilities{{
    {"transfers", "leadership transfers", "transfer"},
    {"membership-changes", "membership changes", "member"},
    {"follower-reads", "reads through followers", ""},
    {"follower-writes", "writes through followers", ""},
}};

/// Returns null if no capability has this name.
[[nodiscard]] const Capability* find_capability(std::string_view name);

/// A run with no attempts says nothing about the capability.
struct CapabilityUse {
    std::uint64_t attempts = 0;
    std::uint64_t completed = 0;

    [[nodiscard]] bool works() const { return completed > 0; }

    [[nodiscard]] bool fails() const { return attempts > 0 && completed == 0; }
};

/// The target must be the next leader, and must not have waited for an election timeout after the
/// previous one stepped down. Without traces, the effect says that the system accepted the request.
[[nodiscard]] CapabilityUse transfers_in(const RunRecord& record,
                                         std::span<const checker::TraceRecord> traces);

/// A change is complete once it has taken effect and has been undone.
[[nodiscard]] CapabilityUse member_changes_in(const RunRecord& record);

/// In the order of `capabilities`.
using CapabilityUses = std::array<CapabilityUse, capabilities.size()>;

[[nodiscard]] CapabilityUses uses_in(const RunRecord& record,
                                     std::span<const checker::TraceRecord> traces);

/// Returns a plan with the same cluster and settings that tries the capability with ample time and
/// without other faults. `choice` selects among the plan's requests. Nothing: it has none.
[[nodiscard]] std::optional<Plan> calm_plan(Plan plan,
                                            const Capability& capability,
                                            std::uint64_t choice);

}  // namespace squall::harness::compare
