// Draws the faults that wait for messages. Pure: the result follows from the plan's seed.
#pragma once

#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// Adds at most as many faults that wait for messages as the plan has timed ones, which provoke the
/// messages. They are of the `allowed` classes, where "duplicate" allows copies; without any, each
/// has the class of its provoking fault. `faults` must be complete and sorted.
void add_triggers(Plan& plan, const std::vector<std::string>& allowed = {});

}  // namespace squall::harness
