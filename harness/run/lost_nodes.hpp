// The nodes that a run continues without: those that exited, and those that it does not heal.
#pragma once

#include <set>
#include <vector>

#include "harness/run/exits.hpp"
#include "harness/run/faults.hpp"
#include "harness/run/output.hpp"
#include "harness/run/watch.hpp"
#include "nemesis/topology.hpp"

namespace squall::harness {

class LostNodes {
  public:
    LostNodes(const Plan& plan, RunOutput& output, ClusterWatch& watch, FaultBook& faults)
        : plan_(plan), output_(output), watch_(watch), faults_(faults) {}

    void exited_by_itself(const NodeExited& exited);
    /// Keeps a random quorum, with intact logs if possible, and breaks the others permanently.
    void give_up_the_rest();

    void stop_requested() { note_stopped(exits_.stop_requested(output_.now())); }

    /// Whoever stopped the run has stopped so many nodes that the others can serve nobody.
    [[nodiscard]] bool stopped_with_nodes() const {
        return exits_.stopped() > 0 &&
               plan_.nodes - exits_.all().size() < nemesis::majority_of(plan_.nodes);
    }

    [[nodiscard]] const std::vector<NodeId>& given_up() const { return given_up_; }

    [[nodiscard]] const UnplannedExits& exits() const { return exits_; }

  private:
    void note_stopped(const std::vector<NodeId>& nodes);
    /// Nodes whose disks rotted refuse to start, and do so for ever.
    void judge_budget();

    const Plan& plan_;
    RunOutput& output_;
    ClusterWatch& watch_;
    FaultBook& faults_;
    UnplannedExits exits_;
    std::set<NodeId> refused_;  ///< Those that faults ended for ever.
    bool over_budget_ = false;
    std::vector<NodeId> given_up_;
};

}  // namespace squall::harness
