// Follows a run while it goes on: tells what is certainly wrong as soon as that is known, and ends
// the run where its user wants that. It works on the controller's thread; LiveJudging does the
// judging beside it.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "harness/drivers/process/live_judging.hpp"
#include "harness/drivers/process/run_processes.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"

namespace squall::harness::process {

class RunFollower {
  public:
    /// Does nothing if the options want neither to hear of findings nor to end the run at one.
    /// Both must outlive it.
    RunFollower(const Plan& plan, const ProcessOptions& options);

    void add(const history::Event& event);

    /// What the controller knows of the nodes.
    struct Nodes {
        std::vector<NodeExited> exits;
        std::vector<checker::Check> wiring_checks;
        std::vector<checker::Check> rule_checks{};
    };

    /// Passes on what was found, and returns what Run has to be told, if anything. `nodes` is asked
    /// now and then.
    [[nodiscard]] std::optional<Input> look(Time now, const std::function<Nodes()>& nodes);

    /// The run is over: puts everything that was found into its record.
    void end(RunRecord& record);

  private:
    void look_at_nodes(Time now, Nodes nodes);
    void tell(Time now, LiveFinding finding);

    const Plan& plan_;
    const ProcessOptions& options_;
    std::optional<LiveJudging> judging_;
    Time next_look_{};
    std::vector<Time> exits_seen_;  ///< When it was first known of each exit.
    std::vector<LiveFinding> found_;
    std::optional<Time> end_at_;
};

}  // namespace squall::harness::process
