// Crashes nodes inside their first start. The run begins only when the cluster is ready, so these
// faults are carried out ahead of it. When the run asks for them at time 0, it gets the recorded
// results, and they appear in the history like all others.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "harness/drivers/process/fault_injector.hpp"
#include "harness/drivers/process/node/node_disks.hpp"
#include "harness/drivers/process/startup.hpp"
#include "harness/run/run.hpp"

namespace squall::harness::process {

class FirstStart {
  public:
    /// The references must outlive it. `report` leads to the run.
    FirstStart(const Plan& plan,
               NodeDisks& disks,
               FaultInjector& injector,
               std::function<void(const Input&)> report);

    /// Starts the cluster as `start_nodes` does, with the interruptions. If only interrupted nodes
    /// end, that is their fault and no Failure: the run gets the exits after the faults, and ends.
    void run(boost::asio::io_context& io,
             const RunningNodes& nodes,
             const StartingNodes& state,
             Duration bound);

    /// The node responds, so its first start is over.
    void serves(NodeId node);

    /// Takes every input of the cluster, and passes on those that it does not keep for later.
    void report(const Input& input);

    [[nodiscard]] bool interrupted(NodeId node) const;

    /// Returns the exits that the run has not received.
    [[nodiscard]] const std::vector<NodeExited>& failures() const { return failures_; }

    /// These answer the run's requests, and return false for other faults.
    bool arm(FaultId id);
    bool inject(FaultId id);
    bool heal(FaultId id);

  private:
    struct Interruption {
        std::string name;
        nemesis::Trigger trigger;
        bool armed = false;
        std::optional<nemesis::Triggered> event{};
        std::optional<FaultEnded> result{};
    };

    void crash(const nemesis::Triggered& event);
    [[nodiscard]] bool busy() const;

    NodeDisks& disks_;
    FaultInjector& injector_;
    std::function<void(const Input&)> report_;
    std::map<FaultId, Interruption> interruptions_;
    std::vector<NodeExited> failures_;
    bool starting_ = true;
};

}  // namespace squall::harness::process
