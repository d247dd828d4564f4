// What a cluster replicates: the only part of a service that its author has to write. Every replica
// applies the same commands in the same order and must come to the same state and the same answers.
// So a state machine reads no clock, draws no random numbers and iterates over nothing whose order
// may differ between processes.
//
// A replica calls one method at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft/bytes.hpp"
#include "raft/replica/command.hpp"

namespace squall::raft::replica {

/// What a command did: the answer to whoever proposed it.
struct Outcome {
    bool applied = true;  ///< Whether it changed anything: a condition may have failed.
    std::optional<std::string> value;
    friend bool operator==(const Outcome&, const Outcome&) = default;
};

class StateMachine {
  public:
    StateMachine() = default;
    virtual ~StateMachine() = default;

    /// Applies a committed command. Nothing: it is none, and changed nothing.
    virtual std::optional<Outcome> apply(std::string_view command) = 0;

    /// Answers a question without changing anything. Nothing: there is no answer.
    [[nodiscard]] virtual std::optional<std::string> query(std::string_view question) const = 0;

    /// The whole state as bytes: equal states give equal bytes.
    [[nodiscard]] virtual std::string snapshot() const = 0;

    /// Replaces the state by what `snapshot` made of one. False: the bytes are not that; the state
    /// is not used any more then.
    [[nodiscard]] virtual bool restore(std::string_view bytes) = 0;

    /// A copy of which another thread takes the snapshot, while this one goes on. Nothing: copies
    /// are not cheap, and the replica waits for each snapshot.
    [[nodiscard]] virtual std::unique_ptr<StateMachine> copy() const { return nullptr; }

    /// How its snapshot stands within that of the replica: behind its length. Only a format that is
    /// older than this interface overrides these two.
    virtual void write_part(std::string& out) const { put_bytes(out, snapshot()); }

    virtual void read_part(ByteReader& reader) {
        if (!restore(reader.get_bytes())) {
            reader.fail();
        }
    }

    /// The replica's way to `apply`, for adapters that need the command's session.
    virtual std::optional<Outcome> apply_logged(const Command& command) {
        return apply(command.body);
    }

  protected:
    StateMachine(const StateMachine&) = default;
    StateMachine& operator=(const StateMachine&) = default;
};

/// A second base class for a state machine that must never skip a committed command. api::Node
/// refuses a command that it cannot decode before it is logged. If `apply` later returns nothing
/// for a command that passed this check on any node, the node stops.
class CheckedCommands {
  public:
    /// Must not depend on the state.
    [[nodiscard]] virtual bool decodes(std::string_view command) const = 0;

  protected:
    CheckedCommands() = default;
    CheckedCommands(const CheckedCommands&) = default;
    CheckedCommands& operator=(const CheckedCommands&) = default;
    virtual ~CheckedCommands() = default;
};

/// A second base class for a state machine whose state outlives the node, for example in a
/// database. api::Node then creates one instance, and applies no command that it already contains.
/// `restore` or `load` replaces the state in place, but neither the applied index nor the receipts,
/// which are not part of a snapshot. See "Durable state" in raft/api/README.md.
class DurableState {
  public:
    /// Returns the index of the last commit; 0: there was none.
    [[nodiscard]] virtual Index applied() const = 0;

    /// Atomically stores `index`, `receipt`, and the changes of `apply` since the previous commit,
    /// which must not be stored earlier. A crash may lose the latest commits, but no others.
    virtual void commit(Index index, std::string_view receipt) = 0;

    /// Returns the receipt that was committed with `index`.
    [[nodiscard]] virtual std::optional<std::string> receipt(Index index) const = 0;

    /// The receipts of lower indices are no longer needed.
    virtual void discard_receipts(Index before) = 0;

  protected:
    DurableState() = default;
    DurableState(const DurableState&) = default;
    DurableState& operator=(const DurableState&) = default;
    virtual ~DurableState() = default;
};

/// Makes an empty one, unless it has a DurableState.
using MakeStateMachine = std::function<std::unique_ptr<StateMachine>()>;

}  // namespace squall::raft::replica
