// The operations in flight: invokes them, ends each exactly once, by an answer or by time, and
// counts. Knows nothing of slots, phases or faults. Part of Run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "harness/run/large_values.hpp"
#include "harness/run/output.hpp"

namespace squall::harness {

/// A logical client: one operation at a time. Its mutations are numbered from 1 without gaps: one
/// that certainly did not happen leaves its number to the next.
struct Session {
    ClientId client = 0;
    std::uint64_t done = 0;  ///< Mutations that ended ok.
};

/// Who waits for an operation: a slot of the main phase or a reader of the final one.
struct Owner {
    bool final_reader = false;
    std::uint32_t index = 0;
    bool probe = false;  ///< The final reader is Convergence.
};

struct Completed {
    Owner owner;
    workloads::Request request;
    history::Event event;
    Time invoked{};
    NodeId asked = 0;
    Reception reception = Reception::silent;
    /// The owner has already been given a timeout for it, and has continued with another client.
    bool late = false;
};

/// Each overdue operation may hold a connection or a process. Beyond this number the oldest ends.
inline constexpr std::uint32_t overdue_max = 128;

class Operations {
  public:
    /// `output` lives longer. Operations of the `audit` go into its history, and their ids and
    /// clients differ from all others.
    Operations(const Plan& plan, RunOutput& output, bool audit = false);

    /// Lets a second instance write into the audit's history. Call it first.
    void avoid_ids_of_audit() {
        constexpr ClientId audit_clients_max = 500'000'000;
        next_op_ += next_op_ / 2;
        next_client_ += audit_clients_max;
    }

    /// A client that never existed before.
    [[nodiscard]] Session new_session() { return Session{next_client_++}; }

    /// Prepares the session for the operation after `ended`, or replaces it if its client retires.
    void advance(Session& session, const Completed& ended);

    /// `pinned`: no other node is asked.
    void invoke(Owner owner,
                const Session& session,
                NodeId node,
                workloads::Request request,
                bool pinned = false);

    /// Later writes are not retried at these nodes.
    void shield(NodeMask nodes) { shielded_ = nodes; }

    [[nodiscard]] NodeMask shielded() const { return shielded_; }

    /// No later operation is retried at these nodes.
    void bypass(NodeMask nodes) { bypassed_ = nodes; }

    /// Nothing when the operation is not open (any more).
    [[nodiscard]] std::optional<Completed> complete(OpId op, const Answer& answer);

    /// Returns the operations whose owners wait no longer. They stay open in the history for
    /// Plan::late_bound, so their events here are not recorded.
    [[nodiscard]] std::vector<Completed> expire();

    [[nodiscard]] std::optional<Time> next_deadline() const;

    /// No operation stays open after both its timeout and this time.
    void limit_late(Time limit) { late_limit_ = limit; }

    /// Records a timeout for each overdue operation, without telling its owner.
    void close_overdue();

    [[nodiscard]] std::size_t open() const { return open_.size() + overdue_.size(); }

    [[nodiscard]] std::size_t overdue() const { return overdue_.size(); }

    /// The completions that count for `coverage`.
    [[nodiscard]] std::uint64_t answered() const { return answered_; }

    [[nodiscard]] std::uint64_t succeeded() const { return ok_; }

    void count_into(Progress& progress) const;

  private:
    struct Open {
        Owner owner;
        ClientId client = 0;
        workloads::Request request;
        Time deadline{};
        NodeId node = 0;
        bool late = false;  ///< See Completed.
    };

    using OpenOperations = std::map<OpId, Open>;

    [[nodiscard]] Completed completion_of(Open open) const;
    [[nodiscard]] Completed finish(Open open, const Answer& answer);
    Completed time_out(OpenOperations& operations);
    [[nodiscard]] Time overdue_deadline() const;

    Duration timeout_;
    Duration late_bound_;
    Time late_limit_ = Time::max();
    ClientId slots_;
    NodeMask shielded_ = 0;
    NodeMask bypassed_ = 0;
    bool anywhere_;
    bool audit_;
    LargeValues values_;
    RunOutput& output_;
    ClientId next_client_;
    OpId next_op_;
    /// All have the same timeout, so the order of ids is the order of deadlines.
    OpenOperations open_;
    OpenOperations overdue_;
    std::uint64_t answered_ = 0;
    std::uint64_t ok_ = 0;
    std::uint64_t fail_ = 0;
    std::uint64_t info_ = 0;
};

}  // namespace squall::harness
