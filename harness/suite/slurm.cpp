#include "harness/suite/slurm.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "harness/shell_word.hpp"

namespace squall::harness::suite {

std::string slurm_script(const SlurmOrder& order) {
    constexpr double least_s = 5;
    std::string budgets;
    for (const double budget : order.budgets_s) {
        fmt::format_to(std::back_inserter(budgets), " {:.0f}", std::max(budget, least_s));
    }
    const std::string folder = as_shell_word(order.folder);
    return fmt::format(R"(#!/bin/sh
# Each task runs one cell of the suite. SQLite needs a local disk, so the store comes home at the end.
part=$SLURM_ARRAY_TASK_ID
set --{0}
shift $((part - 1))
scratch=$(mktemp -d) || exit 3
trap 'rm -rf "$scratch"' EXIT
[ ! -e {1}/known.db ] || cp {1}/known.db "$scratch/suites.db"
mkdir -p {1}/"$part"
code=0
{2} suite {3} --shard "$part/{4}" --seed {5} --jobs 1 --budget "${{1}}s"{6} \
  --store "$scratch/suites.db" --out {1}/"$part/suite" || code=$?
cp "$scratch"/suites.db* {1}/"$part/"
exit "$code"
)",
                       budgets,
                       folder,
                       as_shell_word(order.squall),
                       as_shell_word(order.file),
                       order.budgets_s.size(),
                       order.seed,
                       (order.whole_runs ? " --whole-runs" : "") + order.flags);
}

}  // namespace squall::harness::suite
