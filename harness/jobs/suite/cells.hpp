// The cells of a suite: every combination that its matrices ask for and a cluster can suffer. Pure;
// the same file gives the same cells in the same order.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/jobs/suite/suite_file.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::suite {

struct Cell {
    /// tier/system/workload/profile/nN/configuration, sim/swarm, or tier/search.
    std::string name;
    Tier tier = Tier::simulation;
    bool swarm = false;
    Plan like;                 ///< What each run is like; seed and faults are drawn for each.
    request::Request request;  ///< The options that apply to it.
    double weight = 1;
    double run_s = 1;             ///< How long one run takes, about: of a simulated one, nothing.
    std::uint64_t seeds_max = 0;  ///< 0: as many as fit.

    bool search = false;  ///< The command gets --search.

    /// Returns whether an attempt runs many seeds, for a given time.
    [[nodiscard]] bool sweeps() const { return tier == Tier::simulation || search; }

    /// Returns the time that one attempt needs. A real search may heal after a third of its time,
    /// and one whole plan must fit before that.
    [[nodiscard]] double attempt_s() const { return search ? 3 * run_s : run_s; }
};

/// A combination that cannot be, or that was not wanted.
struct LeftOut {
    std::string name;
    std::string reason;
};

struct Expansion {
    std::vector<Cell> cells;
    std::vector<LeftOut> left_out;
};

/// `*` is any text, slashes too; `?` any character.
[[nodiscard]] bool matches(const std::string& pattern, const std::string& text);

/// Throws UsageError naming `file_name` when there are no cells, too many, one twice, or one whose
/// plan cannot be run.
[[nodiscard]] Expansion expand(const SuiteFile& file,
                               const std::string& file_name,
                               const Context& context);

}  // namespace squall::harness::suite
