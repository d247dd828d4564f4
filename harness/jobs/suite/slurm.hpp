// How a suite becomes a job array of Slurm. Each cell is a part of the suite, with a store of its
// own on a local disk that is copied home. A task runs one or more parts in turn. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace squall::harness::suite {

struct SlurmOrder {
    std::string squall;  ///< The program, absolute.
    std::string file;    ///< The suite file, absolute.
    std::string folder;  ///< Where the parts come home, absolute; every node sees it.
    std::uint64_t seed = 0;
    std::vector<double> budgets_s;  ///< One for each part.
    bool whole_runs = false;
    std::string flags = {};  ///< More shell words, each after a space.
    std::size_t tasks = 1;   ///< Task i runs the parts i, i + tasks, ...
    double overrun_s = 0;    ///< The most by which a cell can exceed its budget.
    bool processes = false;  ///< Some cell runs real processes.
};

/// Returns the budgets of the parts. Each cell is a part, unless the suite's `budget_s` leaves some
/// cells less than a part costs. Then there are fewer parts, whose cells share their time as in a
/// local suite. A part gets up to twice its share if each of its cells then has a turn. `runs_s`
/// has the length of each cell's run, or 0 in the simulator.
[[nodiscard]] std::vector<double> part_budgets(std::vector<double> cell_budgets_s,
                                               double budget_s,
                                               unsigned jobs,
                                               const std::vector<double>& runs_s);

/// For sbatch. A task that is requeued repeats only its unfinished parts.
[[nodiscard]] std::string slurm_script(const SlurmOrder& order);

/// Returns the size of the array, given the output of `scontrol show config`, which may be empty.
[[nodiscard]] std::size_t slurm_tasks(std::size_t cells, std::string_view configuration);

/// Returns the job's id in the standard output of `sbatch --parsable`, or an empty string. Sites
/// add notices, which may contain numbers.
[[nodiscard]] std::string slurm_job_in(std::string_view output);

}  // namespace squall::harness::suite
