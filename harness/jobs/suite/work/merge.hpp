// Makes one suite of its parts, which ran on several machines: cells, attempts and failures go into
// the store, kept runs into the suite's directory. The parts stay as they are.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/suite/cells.hpp"
#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite::work {

struct MergeOrder {
    std::string suite;                      ///< Name in the suite file.
    const std::vector<suite::Cell>& cells;  ///< All of the suite.
    std::vector<std::string> folders;  ///< Each with a suites.db and the directories of its suites.
    std::string directory;             ///< Of the whole; exists.
    std::string file;                  ///< The suite file.
};

/// The last one of each part counts. Cells of parts that are missing are not run. Returns the
/// suite, which is finished but for its verdict. Throws UsageError when there is no part, and
/// Failure when the store has all of them already.
[[nodiscard]] store::RowId merge_shards(store::ResultsStore& store, const MergeOrder& order);

}  // namespace squall::harness::suite::work
