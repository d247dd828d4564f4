// Which slot of the plan each logical client of a history has. The first clients have a slot each;
// after an operation in doubt, a new client takes over its slot. Sees the events of the main phase
// in their order. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "history/event.hpp"

namespace squall::harness {

/// With Plan::clients_back_off, this many pinned slots follow those of Plan::concurrency. They read
/// from nodes whose own clients are waiting.
inline constexpr std::uint32_t spare_slots_max = 24;

/// Includes the spare slots.
[[nodiscard]] std::uint32_t slot_count(const Plan& plan);

class ClientSlots {
  public:
    explicit ClientSlots(const Plan& plan);

    /// Every event, or at least all of clients, in order.
    void see(const history::Event& event);

    /// Of a client that has been seen or was there from the start.
    [[nodiscard]] std::uint32_t of(ClientId client) const;

    /// Whether its operations, or some of them, are for one node alone.
    [[nodiscard]] bool pinned(ClientId client) const { return pinned_[of(client)]; }

  private:
    std::uint64_t first_;
    std::uint32_t count_;
    bool numbered_by_slot_;     ///< Plan::late_bound: a client's number tells its slot.
    std::vector<bool> pinned_;  ///< By slot.
    std::uint64_t next_;        ///< The client that comes into being next.
    std::map<std::uint64_t, std::uint32_t> successors_;
};

}  // namespace squall::harness
