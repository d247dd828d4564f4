// The limits that a system declares for itself. New plans stay within them, and record them. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "history/event.hpp"

namespace squall::harness {

struct DeclaredLimits {
    /// A node that restarts has lost its state. None restarts, unless a minority may.
    bool log_in_memory = false;
    /// All restarts of a run concern the same minority of the nodes.
    bool minority_restarts = false;
    history::Duration recovers_within{};  ///< The least Plan::recovery_bound. 0: the usual one.
    std::uint32_t nodes_min = 0;          ///< The smallest cluster that works. 0: any.

    /// Returns how many different nodes of a cluster may restart in one run.
    [[nodiscard]] std::uint32_t restartable(std::uint32_t nodes) const;

    /// Returns whether the limits rule out all faults of this class.
    [[nodiscard]] bool exclude(std::string_view fault_class) const;

    /// Returns "; limits: log in memory" for the end of a verdict, or "" if there are none.
    [[nodiscard]] std::string words() const;

    friend bool operator==(const DeclaredLimits&, const DeclaredLimits&) = default;
};

}  // namespace squall::harness
