// Sends some values of registers as large strings, and turns responses back into numbers, so that
// histories stay small. A string is a function of the seed and the number, so any damage shows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/run/plan/plan.hpp"
#include "history/random.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

class LargeValues {
  public:
    explicit LargeValues(const Plan& plan);

    /// Returns the request as the system gets it.
    [[nodiscard]] workloads::Request expanded(workloads::Request request) const;

    /// Returns the number for an intact string. Any other string becomes a short description,
    /// which no client has written.
    [[nodiscard]] history::Value contracted(const history::Value& value) const;

  private:
    /// Returns nothing if the number is sent as it is.
    [[nodiscard]] std::optional<std::string> text_of(std::int64_t number) const;

    history::Stream stream_;
    std::uint32_t bytes_max_;
};

/// Returns whether Plan::value_bytes applies to the plan's workload.
[[nodiscard]] bool takes_large_values(const Plan& plan);

/// Sets Plan::value_bytes. Snapshot chunks grow with it, because each takes a round trip.
void set_value_bytes(Plan& plan, std::uint32_t bytes);

}  // namespace squall::harness
