// The state of a cluster while it failed to make progress. Many defects violate the same liveness
// check, and these values separate them. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "harness/verdict/triage/states.hpp"

namespace squall::harness::triage {

struct Outage {
    enum class Leader : std::uint8_t { unknown, none, changing, removed, stable };

    Leader leader = Leader::unknown;
    bool repeated_snapshots = false;
    std::string error;  ///< The most frequent one that clients got, unless `leader` explains it.
};

/// Returns an empty value unless the violation is a lack of progress.
[[nodiscard]] Outage outage_of(const Results& results,
                               const checker::Check& violation,
                               std::span<const history::Event> events,
                               const NodesSaid& nodes);

/// Returns the leader and the error, as in "stable leader, timeout".
[[nodiscard]] std::string to_text(const Outage& outage);

}  // namespace squall::harness::triage
