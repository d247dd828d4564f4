// Whether a plan can be run: known names, faults that the system can take, limits that do not
// contradict each other. The same for flags and files; only what messages call a field differs.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/tier.hpp"

namespace squall::harness::systems {
class System;
}

namespace squall::harness::experiment {

/// Names a field of the plan in a message: "--faults" or "plan.json: fault_classes".
class PlanSource {
  public:
    /// `file` empty: the plan comes from flags.
    explicit PlanSource(std::string file = "") : file_(std::move(file)) {}

    /// Throws UsageError.
    [[noreturn]] void fail(std::string_view flag,
                           std::string_view field,
                           std::string_view problem) const;

  private:
    std::string file_;
};

/// Throws UsageError with the names that there are.
[[nodiscard]] const systems::System& require_system(const PlanSource& source,
                                                    const std::string& name);
void require_workload(const PlanSource& source,
                      const systems::System& system,
                      const std::string& name);
void require_bug(const PlanSource& source, const systems::System& system, const std::string& bug);

/// As a plan has it: empty for the strictest one. Throws UsageError.
[[nodiscard]] std::string read_consistency_model(const PlanSource& source,
                                                 const std::string& workload,
                                                 const std::string& name);

/// Returns all classes that the plan's cluster can suffer, including its user-defined ones.
[[nodiscard]] std::vector<std::string> possible_fault_classes(const Plan& plan, Tier tier);

/// Those of them that `all` means.
[[nodiscard]] std::vector<std::string> usual_fault_classes(const Plan& plan, Tier tier);

/// "all", "none", or a list such as partition,kill or "kill + pause". A user-defined fault may lack
/// its prefix. Throws UsageError.
[[nodiscard]] std::vector<std::string> read_fault_classes(const PlanSource& source,
                                                          const std::string& text,
                                                          const Plan& plan,
                                                          Tier tier);

[[nodiscard]] bool harms_links(const std::string& name);
[[nodiscard]] bool has_link_faults(const Plan& plan);

/// Takes the classes that harm links from a plan whose nodes share the loopback network, and says
/// so.
void leave_out_links_out_of_reach(Plan& plan);

/// Throws UsageError when such a plan harms links all the same.
void require_links(const PlanSource& source, const Plan& plan);

/// Throws UsageError if the tier or this machine cannot inject the plan's disk faults.
void require_disks(const PlanSource& source, const Plan& plan, Tier tier);

/// Returns whether SQUALL_EXIT_CODES asks to refuse the plans that 0.1.0 refused, and only those.
/// Throws UsageError for an unknown value.
[[nodiscard]] bool wants_first_exit_codes();

/// All of it, for a plan that was read.
void check_plan(const PlanSource& source, const Plan& plan, Tier tier);

}  // namespace squall::harness::experiment
