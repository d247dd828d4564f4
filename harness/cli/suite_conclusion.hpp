// The end of a suite, whoever ran its cells: the verdict, the outputs, and telling others.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/suite/cells.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/jobs/suite/work/subject.hpp"
#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::cli {

struct Conclusion {
    store::ResultsStore& store;
    store::RowId suite = 0;
    const suite::SuiteFile& file;
    const suite::Expansion& expansion;
    const std::string& path;                           ///< Of the suite file.
    const std::string& store_path;                     ///< Absolute.
    std::vector<suite::work::JudgedProgram> programs;  ///< Of the cells, by ordinal.
    std::string changed = {};  ///< Not empty: what was judged changed while the suite ran, and how.
};

/// Prints and writes what the suite came to, and returns the exit code. `elapsed_ms`: nothing when
/// it was interrupted and can be resumed.
[[nodiscard]] int conclude(const Conclusion& suite, std::optional<std::int64_t> elapsed_ms);

/// The folder of the page that lists the suite; empty: there is none.
[[nodiscard]] std::string runs_folder(const std::string& directory, const std::string& store_path);

}  // namespace squall::harness::cli
