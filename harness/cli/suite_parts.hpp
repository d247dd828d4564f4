// A suite whose cells other machines ran, or run: merging parts, and Slurm.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/suite/cells.hpp"
#include "harness/jobs/suite/suite_file.hpp"

namespace squall::harness::cli {

struct PartedSuite {
    std::string path;  ///< Of the suite file.
    suite::SuiteFile file;
    suite::Expansion expansion;
    std::string store_path;  ///< Absolute.
    std::string out;         ///< Empty: a new directory under runs/.
    bool whole_runs = false;
    std::string flags = {};  ///< Shell words for every part.
};

/// Makes one suite of the parts in these folders, and ends it as if one machine had run it.
[[nodiscard]] int merge_parts(const PartedSuite& suite, const std::vector<std::string>& folders);

/// Runs each cell as a task of a job array, and merges them. Throws Failure when sbatch cannot be
/// run.
[[nodiscard]] int run_on_slurm(const PartedSuite& suite);

}  // namespace squall::harness::cli
