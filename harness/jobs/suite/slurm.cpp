#include "harness/jobs/suite/slurm.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>

#include <fmt/format.h>

#include "harness/support/shell_word.hpp"

namespace squall::harness::suite {

namespace {

constexpr double part_least_s = 5;

}  // namespace

std::vector<double> part_budgets(std::vector<double> cell_budgets_s,
                                 double budget_s,
                                 unsigned jobs,
                                 const std::vector<double>& runs_s) {
    constexpr double minute = 60;
    double needed = 0;
    for (const double cell : cell_budgets_s) {
        needed += std::max(cell, part_least_s);
    }
    if (needed <= jobs * (1.25 * budget_s + minute)) {
        return cell_budgets_s;
    }
    const double rounds =
        std::max(1.0, std::floor(budget_s / std::max(2 * minute, 4 * std::ranges::max(runs_s))));
    const std::size_t parts =
        std::min(cell_budgets_s.size(), static_cast<std::size_t>(rounds) * jobs);
    constexpr double margin = 1.25;
    std::vector<double> budgets(parts);
    for (std::size_t cell = 0; cell < runs_s.size(); ++cell) {
        budgets[cell % parts] += margin * std::max(runs_s[cell], 1.0);
    }
    const double share = budget_s / rounds;
    for (double& budget : budgets) {
        budget = budget <= 2 * share ? std::max(budget, share) : share;
    }
    return budgets;
}

std::string slurm_script(const SlurmOrder& order) {
    std::string budgets;
    std::vector<double> task_s(order.tasks);
    for (std::size_t i = 0; i < order.budgets_s.size(); ++i) {
        const double budget = std::max(order.budgets_s[i], part_least_s);
        fmt::format_to(std::back_inserter(budgets), " {:.0f}", budget);
        task_s[i % order.tasks] += budget + order.overrun_s;
    }
    return fmt::format(R"(#!/bin/sh
#SBATCH --time={minutes:.0f}
#SBATCH --cpus-per-task={cpus}
# SQLite needs a local disk, so each part's store is copied home at its end, also after SIGTERM.
set --{budgets}
scratch=$(mktemp -d) || exit 3
trap 'rm -rf "$scratch"' EXIT
trap 'stopped=yes; kill "$squall" 2>/dev/null' TERM
ln -s {folder} "$scratch/.elections"
stopped= squall= worst=0 part=0
for budget; do
  part=$((part + 1))
  home={folder}/$part
  [ $(((part - 1) % {tasks} + 1)) -eq "$SLURM_ARRAY_TASK_ID" ] && [ ! -e "$home/done" ] || continue
  [ -z "$stopped" ] || exit 3
  rm -rf "$home" "$scratch"/suites.db*
  mkdir -p "$home"
  [ ! -e {folder}/known.db ] || cp {folder}/known.db "$scratch/suites.db"
  {squall} suite {file} --shard "$part/{parts}" --seed {seed} --jobs 1 --budget "${{budget}}s"{flags} \
    --store "$scratch/suites.db" --out "$home/suite-${{SLURM_RESTART_COUNT:-0}}" &
  squall=$!
  # A signal ends the wait early.
  until wait "$squall"; code=$?; [ "$code" -le 128 ] || ! kill -0 "$squall" 2>/dev/null; do :; done
  cp "$scratch"/suites.db* "$home/"
  # A failure is kept even if the part was interrupted, because it may not recur.
  ! grep -qs '^  "verdict": "invalid"' "$home"/suite-*/summary.json || code=1
  [ -n "$stopped" ] && [ "$code" -ne 1 ] || touch "$home/done"
  [ "$code" -le "$worst" ] || worst=$code
done
exit "$worst"
)",
                       fmt::arg("minutes", std::ceil(std::ranges::max(task_s) / 60)),
                       fmt::arg("cpus", order.processes ? 2 : 1),
                       fmt::arg("budgets", budgets),
                       fmt::arg("folder", as_shell_word(order.folder)),
                       fmt::arg("tasks", order.tasks),
                       fmt::arg("squall", as_shell_word(order.squall)),
                       fmt::arg("file", as_shell_word(order.file)),
                       fmt::arg("parts", order.budgets_s.size()),
                       fmt::arg("seed", order.seed),
                       fmt::arg("flags", (order.whole_runs ? " --whole-runs" : "") + order.flags));
}

std::size_t slurm_tasks(std::size_t cells, std::string_view configuration) {
    std::size_t size = 1001;  // Slurm's default. The highest index is one less.
    if (const std::size_t key = configuration.find("MaxArraySize"); key != std::string_view::npos) {
        configuration.remove_prefix(
            std::min(configuration.find_first_not_of(" =", key + 12), configuration.size()));
        std::from_chars(configuration.data(), configuration.data() + configuration.size(), size);
    }
    return std::max<std::size_t>(1, std::min(cells, std::max<std::size_t>(size, 1) - 1));
}

std::string slurm_job_in(std::string_view output) {
    constexpr std::string_view unparsed = "Submitted batch job ";  // Wrappers may drop --parsable.
    std::string job;
    while (!output.empty()) {
        std::string_view line = output.substr(0, output.find('\n'));
        output.remove_prefix(std::min(line.size() + 1, output.size()));
        line.remove_prefix(line.starts_with(unparsed) ? unparsed.size() : 0);
        line = line.substr(0, line.find(';'));  // The cluster's name may follow.
        if (!line.empty() && line.find_first_not_of("0123456789") == std::string_view::npos) {
            job = line;
        }
    }
    return job;
}

}  // namespace squall::harness::suite
