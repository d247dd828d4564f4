// How a suite becomes a job array of Slurm: each cell is a task, which runs its part of the suite
// with a store of its own on a local disk, and brings it home. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace squall::harness::suite {

struct SlurmOrder {
    std::string squall;  ///< The program, absolute.
    std::string file;    ///< The suite file, absolute.
    std::string folder;  ///< Where the parts come home, absolute; every node sees it.
    std::uint64_t seed = 0;
    std::vector<double> budgets_s;  ///< One for each cell.
    bool whole_runs = false;
    std::string flags = {};  ///< More shell words, each after a space.
};

/// For sbatch.
[[nodiscard]] std::string slurm_script(const SlurmOrder& order);

}  // namespace squall::harness::suite
