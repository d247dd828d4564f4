// Counts faults as users do: the steps of a ramp are separate entries of a plan, but one fault.
// Pure.
#pragma once

#include <cstddef>
#include <span>

#include "harness/run/record.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness {

[[nodiscard]] std::size_t count_faults(std::span<const nemesis::PlannedFault> faults);

/// Fills `results.faults`, and adds remarks on retried faults and lost data. Needs the verdict.
void summarise_faults(const RunRecord& record, Results& results);

}  // namespace squall::harness
