// What a cluster runs as: in the simulator, on virtual time, or as real processes.
#pragma once

#include <cstdint>

namespace squall::harness {

enum class Tier : std::uint8_t { simulation, processes };

/// As flags, suite files and the names of cells have it.
[[nodiscard]] constexpr const char* to_string(Tier tier) {
    return tier == Tier::simulation ? "sim" : "process";
}

}  // namespace squall::harness
