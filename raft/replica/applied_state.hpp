// What the log means: state machine + client sessions + a running hash over every entry and its
// result. Equal logs give equal state, replies and hash on every replica, also across snapshots.
// Entries go in; whether they are committed is the caller's business.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "raft/replica/reply.hpp"
#include "raft/replica/sessions.hpp"
#include "raft/replica/state_machine.hpp"
#include "raft/snapshot_stream.hpp"
#include "raft/trace.hpp"
#include "raft/types.hpp"
#include "raft/zoo/zoo.hpp"

namespace squall::raft::replica {

/// Thrown by a state machine's `query`, it fails that query and not the replica.
class QueryFailure : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

class AppliedState {
  public:
    /// `session_guard`: see Sessions. 0: any session may be forgotten.
    AppliedState(std::unique_ptr<StateMachine> machine,
                 std::size_t max_sessions,
                 Index session_guard = 0,
                 zoo::Bugs bugs = {})
        : machine_(std::move(machine)), sessions_(max_sessions, session_guard), bugs_(bugs) {}

    /// The reply for whoever proposed it. A command that the state machine cannot read changes
    /// nothing and is answered `malformed`, on every replica.
    Reply apply(const Entry& entry);

    /// Takes the session limits from a membership of `determinism_level`, and ignores others.
    /// Configuration entries and snapshots do this by themselves.
    void follow(const Membership& members);

    /// Returns whether the session limits come from the log instead of the constructor.
    [[nodiscard]] bool has_logged_limits() const { return logged_limits_; }

    /// What the last entry applied took effect as.
    [[nodiscard]] SessionEffect effect() const { return effect_; }

    [[nodiscard]] Reply query(std::string_view question) const;

    [[nodiscard]] const StateMachine& machine() const { return *machine_; }

    /// The last entry applied.
    [[nodiscard]] LogId last() const { return last_; }

    [[nodiscard]] std::uint64_t hash() const { return hash_; }

    /// Of clients that it remembers.
    [[nodiscard]] std::size_t sessions() const { return sessions_.size(); }

    [[nodiscard]] const Sessions& session_table() const { return sessions_; }

    /// Everything, with a checksum at the end: the data of a snapshot of `last`.
    [[nodiscard]] std::string encode() const;

    /// Replaces everything by what `encode` made of the state at `expected`. False, and an unusable
    /// state, when the bytes are not that. Never over-reads; allocates no more than a small
    /// multiple of the input.
    [[nodiscard]] bool decode(std::string_view bytes, LogId expected);

    /// As `encode`, in the streamed format: the state machine's part comes last and has no length.
    void save(SnapshotSink& sink) const;

    /// As `decode`, for either format and either kind of snapshot.
    [[nodiscard]] bool load(const Snapshot& snapshot);

    /// Nothing where the state machine cannot be copied.
    [[nodiscard]] std::optional<AppliedState> copy() const;

    /// Bug dedup_local only: whether to look up commands that were applied before.
    void remember_sessions(bool remember) { remember_sessions_ = remember; }

    /// Takes time in proportion to the states.
    friend bool operator==(const AppliedState& a, const AppliedState& b) {
        return a.encode() == b.encode();
    }

  private:
    [[nodiscard]] Reply execute(const Entry& entry);

    std::unique_ptr<StateMachine> machine_;
    Sessions sessions_;
    LogId last_;
    std::uint64_t hash_ = 0;
    SessionEffect effect_;
    [[no_unique_address]] zoo::Bugs bugs_;
    bool remember_sessions_ = true;
    bool logged_limits_ = false;
};

}  // namespace squall::raft::replica
