// Shows the user how a run has read the messages of a program.
#pragma once

#include <string>

#include "harness/run/record.hpp"

namespace squall::harness::experiment {

/// Prints the first accepted and the first doubtful mapping of this process. Allows concurrent
/// calls.
void show_mapping(const RunRecord& record);

/// Writes mapping.toml, if there is a mapping. Throws Failure.
void write_mapping(const std::string& directory, const RunRecord& record);

}  // namespace squall::harness::experiment
