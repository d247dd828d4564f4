// How often the changes of a patch ran: in one run, and in a whole comparison.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/jobs/compare/change_sites.hpp"
#include "harness/jobs/compare/probes.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::compare {

struct ChangedLine {
    std::size_t file = 0;  ///< Index into PatchSites::files and Comparison::changes.
    std::uint32_t line = 0;
    friend auto operator<=>(const ChangedLine&, const ChangedLine&) = default;
};

struct RunCoverage {
    /// Some changed code ran. Also true if the patch changes no code, or nothing is measured.
    bool reached = true;
    std::vector<ChangedLine> lines = {};     ///< Changed lines of which some part ran, in order.
    std::vector<std::uint64_t> sites = {};   ///< Executions, by index into PatchSites::sites.
    std::vector<std::uint64_t> counts = {};  ///< Executions, by index into ProbeMap::probes.
    /// Identifies each block that ran, changed or not, with the magnitude of its count. Only hosts
    /// count all of their code.
    std::vector<std::uint64_t> blocks = {};
};

/// Relates the counters of a build to the sites of its patch. Threads may share it.
struct ProbeMap {
    /// `why_not` says why the build has no counters; it is empty if it has them or needs none.
    ProbeMap(PatchSites patch_sites, std::vector<Probe> built, std::string why_not = "");

    /// `counts` has one entry per probe.
    [[nodiscard]] RunCoverage of_run(std::vector<std::uint64_t> counts) const;

    PatchSites patch;
    std::vector<Probe> probes;
    std::string problem;
    std::vector<std::vector<std::size_t>> probes_of_site;
};

/// Indexed by Tier.
using TierCounts = std::array<std::uint64_t, 2>;

struct BranchCoverage {
    std::uint32_t column = 0;
    TierCounts jumped{};
    TierCounts fell_through{};

    [[nodiscard]] bool one_way() const {
        return jumped == TierCounts{} || fell_through == TierCounts{};
    }
};

/// In ascending order of severity; a line has the worst state of its sites.
enum class LineState : std::uint8_t { ran, unused_declaration, no_code, never_ran };

/// "ran", "never ran", ...
[[nodiscard]] const char* to_string(LineState state);

struct LineCoverage {
    ChangedLine where;
    bool removal = false;  ///< It stands for the code that was removed before this line.
    LineState state = LineState::ran;
    TierCounts executions{};               ///< Of its most frequent site.
    TierCounts runs{};                     ///< That reached its least frequent site.
    std::vector<BranchCoverage> branches;  ///< Those that were evaluated.
};

class Coverage {
  public:
    /// Measures nothing, and has no gaps.
    Coverage() = default;
    explicit Coverage(std::shared_ptr<const ProbeMap> map);

    /// Null if nothing is measured.
    [[nodiscard]] const std::shared_ptr<const ProbeMap>& map() const { return map_; }

    /// Whether counters show which runs reach the change. Otherwise no output may say that one did.
    [[nodiscard]] bool measures_reach() const {
        return map_ && map_->problem.empty() && !map_->patch.sites.empty();
    }

    /// Adds a run of the patch from a pair that could be judged.
    void add(Tier tier, const RunCoverage& run);

    /// Returns the changed lines that have to run, in order.
    [[nodiscard]] std::vector<LineCoverage> lines() const;

    /// Returns the reasons why the patch cannot pass so far, a sentence each.
    [[nodiscard]] std::vector<std::string> gaps() const;

    /// Whether some change ran only on real processes.
    [[nodiscard]] bool needs_processes() const;

    /// Returns "raft/log.cpp:3-5, 9; raft/core.cpp:7", shortened if it is long.
    [[nodiscard]] std::string name_lines(const std::vector<ChangedLine>& lines) const;

  private:
    std::shared_ptr<const ProbeMap> map_;
    std::vector<TierCounts> probe_executions_;
    std::vector<TierCounts> site_executions_;
    std::vector<TierCounts> site_runs_;
};

}  // namespace squall::harness::compare
