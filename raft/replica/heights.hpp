// The highest values so far of what the configuration bounds, for the trace: a bound is told when
// it has grown by more than an eighth since it was last told, and always when it is beyond its
// limit, so that a life tells each but a few dozen times.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "raft/trace.hpp"

namespace squall::raft::replica {

class Height {
  public:
    /// `what` outlives the object. Up to `unremarkable` nothing is told.
    Height(const char* what, std::uint64_t limit, std::uint64_t unremarkable = 0)
        : what_(what), limit_(limit) {
        set_told(unremarkable);
    }

    /// Raises the limit to at least this value.
    void allow(std::uint64_t limit) { limit_ = std::max(limit_, limit); }

    void measure(std::uint64_t value, std::vector<TraceEvent>& trace) {
        if (value > silent_to_) {
            set_told(value);
            trace.emplace_back(BoundTrace{what_, value, limit_});
        }
    }

  private:
    void set_told(std::uint64_t told) {
        silent_to_ = std::max(told, std::min(told + told / 8, limit_));
    }

    const char* what_;
    std::uint64_t limit_;
    std::uint64_t silent_to_ = 0;
};

}  // namespace squall::raft::replica
