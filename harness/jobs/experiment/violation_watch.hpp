// Decides when a host's run ends early because of a safety violation. Pure.
//
// A broken Raft often stops committing and resends an ever longer log, so the rest of its run can
// cost a hundred times as much as the part before the violation. Traffic measures that cost in the
// same way on every machine, so a replay ends at the same event.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/verdict/judge/live_judge.hpp"

namespace squall::harness::experiment {

class ViolationWatch {
  public:
    /// A violation of `until_check` ends the run even below Plan::heavy_traffic_bytes. `plan` must
    /// outlive the watch.
    ViolationWatch(const Plan& plan, std::string until_check);

    /// Returns whether to call `ends_run`, once the nodes have sent this many bytes.
    [[nodiscard]] bool due(std::uint64_t bytes) const { return bytes >= next_bytes_; }

    /// `checks` are the cluster's safety checks, and `events` is the whole history so far.
    [[nodiscard]] bool ends_run(std::uint64_t bytes,
                                std::vector<checker::Check> checks,
                                std::span<const history::Event> events);

  private:
    const Plan& plan_;
    std::string until_check_;
    /// Below the initial value, finishing the run costs hardly more than checking it.
    std::uint64_t next_bytes_ = std::uint64_t{64} << 10U;
};

}  // namespace squall::harness::experiment
