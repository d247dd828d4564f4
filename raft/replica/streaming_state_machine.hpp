// A state machine whose snapshots are streams, for states that are too large for one string.
//
// With a log store that supports it (DiskLogStore does), a snapshot goes from `save` to a file,
// from there to other nodes in chunks, and from their file to `load`; it is never whole in memory.
// With another log store, the same two functions fill and read a string.
//
// Also implement a cheap `copy()`. Without it, `save` runs on the node's thread, and a long one
// causes an election.
#pragma once

#include <istream>
#include <ostream>
#include <string>
#include <string_view>

#include "raft/replica/state_machine.hpp"

namespace squall::raft::replica {

class StreamingStateMachine : public StateMachine {
  public:
    /// Writes the whole state. The stream is not seekable, is valid only during the call, and
    /// throws on a disk error. A stream that is left failed counts as an exception.
    virtual void save(std::ostream& out) const = 0;

    /// Replaces the state by one that `save` wrote; the stream ends where that did, and its
    /// checksum was verified. It is called on a new instance while the old one still exists. False:
    /// the bytes are not a state, and the instance is discarded.
    [[nodiscard]] virtual bool load(std::istream& in) = 0;

    /// Adapters override it to say whether the state machine that they wrap streams.
    [[nodiscard]] virtual bool streams() const { return true; }

    /// An empty instance that must load a new snapshot before the log is compacted; if it cannot,
    /// the node stops. Null: snapshots are not read back.
    [[nodiscard]] virtual std::unique_ptr<StateMachine> snapshot_verifier() const {
        return nullptr;
    }

    [[nodiscard]] std::string snapshot() const override;
    [[nodiscard]] bool restore(std::string_view bytes) override;
};

[[nodiscard]] bool is_streaming(const StateMachine& machine);

/// `snapshot_verifier`, `save` and `load` for a state machine of either kind.
[[nodiscard]] std::unique_ptr<StateMachine> snapshot_verifier_of(const StateMachine& machine);
void save_state(const StateMachine& machine, std::ostream& out);
[[nodiscard]] bool load_state(StateMachine& machine, std::istream& in);

}  // namespace squall::raft::replica
