// Lets a replica use a state machine that has a DurableState.
//
// The replica recovers as always, from its snapshot and its log, so the sessions, the membership
// and the running hash do not depend on the kind of state machine. Only the state machine is left
// out: for an entry that it already contains, the outcome comes from that entry's receipt.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "raft/persist.hpp"
#include "raft/replica/applied_state.hpp"
#include "raft/replica/state_machine.hpp"

namespace squall::raft::replica {

/// Each function throws std::runtime_error if the state does not belong to the log.
class Resumption : public std::enable_shared_from_this<Resumption> {
  public:
    /// `durable` is `machine` or a part of it.
    Resumption(std::unique_ptr<StateMachine> machine, DurableState& durable);

    /// Returns a state machine for the replica. All of them share the one durable state, and ignore
    /// their part of a snapshot except during `adopt`.
    [[nodiscard]] std::unique_ptr<StateMachine> make_proxy();

    /// Null unless `machine` is a result of `make_proxy`.
    [[nodiscard]] static Resumption* of(const StateMachine& machine);

    [[nodiscard]] const StateMachine& machine() const { return *machine_; }

    /// Returns whether the state machine contains entries after `index`.
    [[nodiscard]] bool ahead_of(Index index) const { return applied_ > index; }

    /// Checks the state machine against the log. `state` has loaded the recovered snapshot.
    void recover(AppliedState& state, const Recovered& recovered);

    /// Brings the state machine up to a durable snapshot that `state` has loaded.
    void adopt(AppliedState& state, const Snapshot& snapshot);

    /// As AppliedState::apply.
    [[nodiscard]] Reply apply(AppliedState& state, const Entry& entry);

    /// Notes writes, so that `persisted` can discard the receipts that a snapshot covers.
    void note(const std::vector<Persist>& writes);
    void persisted(PersistId id);

  private:
    class Proxy;

    /// Sets `outcome_` from the receipt, and returns the running hash after that entry.
    [[nodiscard]] std::uint64_t read_receipt(Index index);
    void commit(const AppliedState& state);

    std::unique_ptr<StateMachine> machine_;
    DurableState& durable_;
    Index applied_;
    std::optional<Outcome> outcome_;  ///< Of the current entry, if it reached the state machine.
    bool replaying_ = false;
    bool loading_ = false;
    PersistId snapshot_write_ = 0;  ///< Of the latest snapshot, until it is durable.
    Index snapshot_index_ = 0;
};

}  // namespace squall::raft::replica
