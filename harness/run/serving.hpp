// Tracks whether a cluster serves writes. Reads prove less: many systems answer them without a
// quorum or a working log. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/run/plan/plan.hpp"
#include "history/event.hpp"

namespace squall::harness {

/// Returns whether the event invokes or completes an operation that can change the state.
[[nodiscard]] bool is_write(const history::Event& event);

/// Returns whether the event completes an operation that has changed the state.
[[nodiscard]] bool is_successful_write(const history::Event& event);

/// Returns whether the event shows a serving cluster: a successful write, or any success in a
/// workload without writes.
[[nodiscard]] bool shows_service(const Plan& plan, const history::Event& event);

class ServingMeter {
  public:
    /// Records a successful write. Times must not decrease.
    void served(Time now);

    [[nodiscard]] std::optional<Time> latest() const { return latest_; }

    /// The share of whole seconds since the first write in which a write succeeded.
    [[nodiscard]] double share(Time now) const;

  private:
    std::optional<Time> latest_;
    std::int64_t first_second_ = 0;
    std::int64_t seconds_ = 0;
};

}  // namespace squall::harness
