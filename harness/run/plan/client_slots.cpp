#include "harness/run/plan/client_slots.hpp"

#include <algorithm>

#include "harness/run/plan/limits.hpp"

namespace squall::harness {

std::uint32_t slot_count(const Plan& plan) {
    // Shrinking turns spare slots into ordinary ones, so they share the limit.
    return plan.clients_back_off
               ? std::min(plan.concurrency + spare_slots_max, limits::concurrency_max)
               : plan.concurrency;
}

ClientSlots::ClientSlots(const Plan& plan)
    : first_(static_cast<std::uint64_t>(plan.facts().first_client)),
      count_(std::max<std::uint32_t>(slot_count(plan), 1)),
      numbered_by_slot_(plan.late_bound > Duration{}),
      pinned_(count_, false),
      next_(first_ + count_) {
    if (!plan.operations) {
        std::fill_n(pinned_.begin(), std::min(plan.pinned_clients, count_), true);
        std::fill(pinned_.begin() + plan.concurrency, pinned_.end(), true);
        return;
    }
    for (const PlannedOperation& operation : *plan.operations) {
        pinned_.at(operation.slot) = pinned_.at(operation.slot) || operation.pinned;
    }
}

void ClientSlots::see(const history::Event& event) {
    const bool retires = event.type == history::EventType::info || event.error == "session-expired";
    if (retires && !numbered_by_slot_ && event.client >= 0 && !event.final_read) {
        successors_[next_++] = of(event.client);
    }
}

std::uint32_t ClientSlots::of(ClientId client) const {
    const auto number = static_cast<std::uint64_t>(client);
    const auto found = successors_.find(number);
    return found == successors_.end() ? static_cast<std::uint32_t>((number - first_) % count_)
                                      : found->second;
}

}  // namespace squall::harness
