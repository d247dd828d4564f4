// Replays the calls of a run on single instances, outside the cluster.
//
// The reference instance is never restored or copied, so a defect of snapshots cannot hide in it.
// Each part of the contract has a twin that differs from the reference in that one respect, at
// every call. The first twin that behaves differently names the defect.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/testing/observed_replicas.hpp"
#include "harness/testing/state_machine_test.hpp"

namespace squall::testing {

struct Violation {
    /// The calls up to and including the one that shows it.
    std::size_t calls = 0;
    std::string reason;
    friend bool operator==(const Violation&, const Violation&) = default;
};

/// What the reference instance did, as texts. An exception ends it early.
struct Replay {
    std::vector<std::string> responses;  ///< One for each call.
    std::vector<std::string> snapshots;  ///< One before the first call, and one after each.
    std::optional<Violation> violation;  ///< Of the contract of StateMachine.
};

[[nodiscard]] Replay replay(const raft::replica::MakeStateMachine& make,
                            std::span<const Call> calls);

/// Returns the first call for which the test's model disagrees with a complete replay.
[[nodiscard]] std::optional<Violation> compare_with_model(const StateMachineTest& test,
                                                          std::span<const Call> calls,
                                                          const Replay& reference);

}  // namespace squall::testing
