// Injects and heals the faults that a service definition adds. The effect of one is `hooks_run`:
// the number of nodes for which `inject` succeeded.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <sys/types.h>

#include "harness/drivers/process/service/service_hooks.hpp"

namespace squall::harness::process {

class UserFaults {
  public:
    struct Cluster {
        std::function<std::optional<pid_t>(NodeId)> process;
        std::function<std::uint64_t()> position;
        std::function<void(const FaultEnded&)> ended;
        std::function<void(const std::string&)> stop;
    };

    /// `hooks` must outlive it. `recovery`: for how long after another fault `inject` may fail.
    UserFaults(ServiceHooks& hooks, Duration recovery, Cluster cluster);
    ~UserFaults();
    UserFaults(const UserFaults&) = delete;
    UserFaults& operator=(const UserFaults&) = delete;

    /// Throws Failure, also from the io_context, if a hook cannot run.
    void begin(FaultId id, const nemesis::HookFault& fault);
    /// Does nothing for other faults.
    void heal(FaultId id);

  private:
    struct Target;
    struct Active;

    void injected(FaultId id, Target& target, const ServiceHooks::Result& result);
    void undo(FaultId id, Target& target);
    void undo_after(FaultId id, Target& target, Duration wait);
    void finish(FaultId id, Target& target);

    ServiceHooks& hooks_;
    Duration recovery_;
    Cluster cluster_;
    std::map<FaultId, std::unique_ptr<Active>> active_;
};

}  // namespace squall::harness::process
