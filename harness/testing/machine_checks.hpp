// Judges one simulated run of a user's state machine. The order in which the replicas executed the
// operations is a witness of linearizability if it respects real time and a sequential instance
// gives the responses that the clients received.
#pragma once

#include <span>
#include <vector>

#include "checker/check.hpp"
#include "harness/testing/observed_replicas.hpp"
#include "harness/testing/state_machine_test.hpp"

namespace squall::testing {

/// Returns the checks `state-machine`, `replicas` and `linearizable`, up to the first that is
/// violated, because each relies on those before it. Its details list the calls that led there.
[[nodiscard]] std::vector<checker::Check> machine_checks(const StateMachineTest& test,
                                                         const ObservedReplicas& replicas,
                                                         std::span<const history::Event> events);

}  // namespace squall::testing
