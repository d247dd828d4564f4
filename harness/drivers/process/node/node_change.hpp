// What becomes of a node's process, for all who follow it.
#pragma once

#include <cstdint>

namespace squall::harness::process {

enum class NodeChange : std::uint8_t {
    started,  ///< A new incarnation was spawned.
    paused,   ///< All its threads have stopped.
    resumed,
    killed,  ///< It has ended because it was to be down.
    died,    ///< It has ended though nobody wanted it.
};

}  // namespace squall::harness::process
