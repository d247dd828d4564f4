// Asks the leader of a service to hand over, by its [transfer] hook. A fault has the effect
// `leaders_changed` only if the hook succeeded and the target then led.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "harness/drivers/process/service/service_status.hpp"

namespace squall::harness::process {

class ServiceTransfers {
  public:
    /// All references must outlive it.
    ServiceTransfers(ServiceHooks& hooks,
                     ServiceStatus& status,
                     std::function<void(const FaultEnded&)> ended);

    void begin(FaultId id, NodeId target);
    /// Does nothing for other faults.
    void heal(FaultId id);

  private:
    struct Active {
        NodeId target = 0;
        ServiceTimer timer;
        std::shared_ptr<ServiceHooks::Call> call = nullptr;
        bool accepted = false;
        bool changed = false;
        bool healed = false;
    };

    void step(FaultId id);
    void step_after(FaultId id, Duration wait);

    ServiceHooks& hooks_;
    ServiceStatus& status_;
    std::function<void(const FaultEnded&)> ended_;
    std::map<FaultId, Active> active_;
};

}  // namespace squall::harness::process
