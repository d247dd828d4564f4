#include "harness/drivers/process/service/service_transfers.hpp"

#include <utility>

namespace squall::harness::process {

namespace {

constexpr auto between_transfers = std::chrono::milliseconds(200);
/// Until the status shows the result of a request that succeeded.
constexpr auto transfer_shows_after = std::chrono::seconds(1);

}  // namespace

ServiceTransfers::ServiceTransfers(ServiceHooks& hooks,
                                   ServiceStatus& status,
                                   std::function<void(const FaultEnded&)> ended)
    : hooks_(hooks), status_(status), ended_(std::move(ended)) {}

void ServiceTransfers::begin(FaultId id, NodeId target) {
    active_.emplace(id, Active{target, ServiceTimer(hooks_.runtime())});
    step(id);
}

void ServiceTransfers::heal(FaultId id) {
    if (const auto found = active_.find(id); found != active_.end()) {
        found->second.healed = true;
    }
}

void ServiceTransfers::step(FaultId id) {
    Active& active = active_.at(id);
    const NodeId leader = status_.leader();
    active.changed = active.changed || (active.accepted && leader == active.target);
    if (active.healed) {
        const FaultEnded ended{id, {{"leaders_changed", active.changed ? 1 : 0}}};
        active_.erase(id);
        ended_(ended);
        return;
    }
    const auto& request = hooks_.service().transfer;
    if (!request || active.changed || leader == 0 || leader == active.target) {
        step_after(id, between_transfers);
        return;
    }
    services::Names names = hooks_.names(leader);
    for (const auto& [name, value] : hooks_.names(active.target)) {
        names.emplace("to_" + name, value);
    }
    names.emplace("to_id", status_.id_of(active.target));
    active.call = hooks_.call(
        leader, services::filled(*request, names), [this, id, &active](const auto& result) {
            active.accepted = active.accepted || result.problem.empty();
            step_after(id, result.problem.empty() ? transfer_shows_after : between_transfers);
        });
}

void ServiceTransfers::step_after(FaultId id, Duration wait) {
    ServiceTimer& timer = active_.at(id).timer;
    timer.start(wait, [this, id] { step(id); });
}

}  // namespace squall::harness::process
