// What is to be said of the cells that are neither valid nor invalid: a line for each, but one for
// all that had no turn for the same reason. Pure.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/suite/summary.hpp"

namespace squall::harness::suite {

struct CellNote {
    std::string verdict;  ///< void, unknown, not run.
    std::string cells;    ///< The cell's name, or "32 cells had no turn".
    std::string reason;
};

/// In the order of the cells.
[[nodiscard]] std::vector<CellNote> cell_notes(const SuiteSummary& summary);

}  // namespace squall::harness::suite
