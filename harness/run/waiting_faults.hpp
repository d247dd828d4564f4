// The entries that wait for an event: arms their triggers, and releases each entry when it is to be
// injected or has expired. Every Arm is followed by exactly one Disarm. Part of FaultBook.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/output.hpp"
#include "nemesis/fault.hpp"

namespace squall::harness {

class WaitingFaults {
  public:
    struct Entry {
        nemesis::PlannedFault planned;  ///< Its `at` is the time of arming.
        Time due{};
        std::string cause{};  ///< The event, in words. Empty: none has come.
    };

    /// `output` must outlive it.
    explicit WaitingFaults(RunOutput& output) : output_(output) {}

    void arm(nemesis::PlannedFault planned);

    /// Ignores an event that has crossed the expiry of its trigger.
    void triggered(const Triggered& event);

    /// Removes and returns the entries that are due by `until`.
    [[nodiscard]] std::vector<Entry> take_due(Time until);

    /// The fault has begun or was skipped, so the node that fired its trigger may continue.
    void disarm(FaultId id);

    /// Returns the maximum if nothing waits.
    [[nodiscard]] Time next_due() const;

  private:
    RunOutput& output_;
    std::vector<Entry> entries_;
    std::map<FaultId, Time> armed_until_;
};

}  // namespace squall::harness
