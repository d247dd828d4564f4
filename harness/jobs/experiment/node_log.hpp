// Reads the log of a node for reports, and gives each line the time at which it was written.
#pragma once

#include <iosfwd>
#include <string>
#include <vector>

#include "harness/verdict/report/material.hpp"

namespace squall::harness::experiment {

/// Appends the lines that begin with "t=SECONDS", and the warnings and errors among the others.
/// Those need `times`, the content of the file `log-times` beside the log.
void read_node_log(std::istream& log,
                   std::istream& times,
                   NodeId node,
                   std::vector<report::LogLine>& lines);

}  // namespace squall::harness::experiment
