// The notes on cells that are not invalid: a line for each that is void or unknown, and one for all
// that did not run for the same reason, or are valid with the same qualification. Pure.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/suite/summary.hpp"

namespace squall::harness::suite {

struct CellNote {
    std::string verdict;  ///< valid, void, unknown, not run.
    std::string cells;    ///< The cell's name, or "32 cells had no turn".
    std::string reason;
};

/// In the order of the cells, with the valid ones last.
[[nodiscard]] std::vector<CellNote> cell_notes(const SuiteSummary& summary);

}  // namespace squall::harness::suite
