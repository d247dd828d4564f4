// Nodes that ended though the run did not end them, and which of them were stopped together with
// the run: service managers, containers and `kill 0` tell every process at once, in any order. Part
// of Run.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/run/run.hpp"

namespace squall::harness {

/// So far apart may be what nodes and Squall hear of one stop.
inline constexpr Duration stop_takes_at_most = std::chrono::seconds(1);

/// Ends the description of an exit that corruption explains. The node stays down.
inline constexpr std::string_view after_corruption = " after corruption of its files";

class UnplannedExits {
  public:
    /// Returns the exit as it is judged for now.
    const NodeExited& add(Time now, const NodeExited& exited);

    /// Somebody wants the run to end. Returns the nodes that ended just before, on the same
    /// request.
    std::vector<NodeId> stop_requested(Time now);

    [[nodiscard]] const std::vector<NodeExited>& all() const { return exits_; }

    /// How many were stopped with the run.
    [[nodiscard]] std::size_t stopped() const;

    /// Until then it may turn out that an exit was such a stop; nothing: all is known.
    [[nodiscard]] std::optional<Time> open_until() const;

  private:
    std::vector<NodeExited> exits_;
    std::vector<Time> times_;  ///< Of each exit.
    std::optional<Time> stop_;
};

}  // namespace squall::harness
