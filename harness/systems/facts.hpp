// The facts of each kind of system. They are linked without the System classes, which squall-runner
// and squall::testing do not need.
#pragma once

#include <string_view>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::systems {

/// A kind without an entry gets the facts of a Maelstrom program.
[[nodiscard]] const SystemFacts& facts_of(std::string_view system);

}  // namespace squall::harness::systems
