// Runs the user's state machine in the nodes of one simulation and records what each replica did.
// It judges nothing.
//
// A request carries only its operation's id. Each replica counts the commands that it has applied
// and keeps the count in its snapshots, so the order of all operations is known without a search,
// even for commands whose clients got no response.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/sim/application.hpp"
#include "harness/testing/texts.hpp"

namespace squall::testing {

/// One call of the state machine.
struct Call {
    harness::OpId op = 0;
    bool command = false;
    std::string text;
    std::string_view bytes;  ///< Points into the Inputs.

    /// Returns the response as text. `Machine` is a StateMachine or a Model.
    template <typename Machine>
    [[nodiscard]] std::string on(Machine& machine) const {
        return command ? outcome_text(machine.apply(bytes)) : answer_text(machine.query(bytes));
    }
};

/// What a replica showed after it had applied `commands` commands.
struct Observation {
    enum class Kind : std::uint8_t { response, snapshot, failure };

    Kind kind = Kind::response;
    history::NodeId node = 0;
    std::uint64_t commands = 0;
    std::string text;
};

class ObservedReplicas final : public harness::sim::Application {
  public:
    /// The arguments outlive the object, which outlives the simulation.
    ObservedReplicas(const raft::replica::MakeStateMachine& make, const Inputs& inputs)
        : make_(make), inputs_(inputs) {}

    [[nodiscard]] std::unique_ptr<raft::replica::StateMachine> make_state_machine(
        history::NodeId node) override;
    [[nodiscard]] harness::Invocation carrier(const harness::Invocation& invocation) override;

    /// Returns the commands in the order of the log, with each query where it was last evaluated.
    [[nodiscard]] std::vector<Call> order() const;

    [[nodiscard]] const std::vector<Observation>& observations() const { return observations_; }

  private:
    class Replica;

    const raft::replica::MakeStateMachine& make_;
    const Inputs& inputs_;
    std::map<std::string, Call, std::less<>> calls_;  ///< By the carrier's key.
    std::vector<const Call*> log_;
    std::map<harness::OpId, std::uint64_t> queried_after_;
    std::vector<Observation> observations_;
};

}  // namespace squall::testing
