// What a simulated cluster replicates in place of the key-value store. Clients still speak the
// store's protocol, so sessions, retries and forwarding are those of every other run.
#pragma once

#include <memory>

#include "harness/run/cluster.hpp"
#include "raft/replica/state_machine.hpp"

namespace squall::harness::sim {

class Application {
  public:
    virtual ~Application() = default;

    /// Returns an empty state machine for the node. It receives the store's commands and keys, and
    /// also writes that the simulator makes after the final reads.
    [[nodiscard]] virtual std::unique_ptr<raft::replica::StateMachine> make_state_machine(
        history::NodeId node) = 0;

    /// Returns the operation of the key-value store that carries this one. Called once for each.
    [[nodiscard]] virtual Invocation carrier(const Invocation& invocation) = 0;
};

}  // namespace squall::harness::sim
