// The audit of a run (Plan::audit). It writes write-once keys until one succeeds after healing,
// reads all of them back, and compares the replicas: by local reads and digests if the system
// offers them, and else under one leader after another. It only collects evidence, in a history of
// its own; judge/audit_checks draws the conclusions. Part of Run; pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/run/faults.hpp"
#include "harness/run/leader_tour.hpp"
#include "harness/run/read_sweep.hpp"
#include "harness/run/replica_reads.hpp"
#include "harness/run/write_once.hpp"

namespace squall::harness {

/// Upper bound on the time that the audit adds to a run.
[[nodiscard]] Duration audit_time_max(const Plan& plan);

class Audit {
  public:
    /// All arguments must outlive it.
    Audit(const Plan& plan, RunOutput& output, const ClusterWatch& watch, FaultBook& faults);

    /// The main phase begins.
    void start();

    /// These nodes get no write-once keys for now.
    void shield(NodeMask nodes) { operations_.shield(nodes); }

    /// All faults are healed, and the recovery bound begins.
    void healed();

    /// The workload's final reads are done, so the audit may read and pause nodes.
    void verify();

    /// The replicas are also compared on the keys of these reads, which have been overwritten.
    void compare_also(std::vector<workloads::Request> final_reads) {
        workload_reads_ = std::move(final_reads);
    }

    /// Skips the comparison of replicas, because the user has asked for the run to end.
    void hurry();

    /// Invokes no further operations.
    void cancel() {
        stage_ = Stage::done;
        operations_.close_overdue();
    }

    /// Returns whether the comparison is over. A late local read or digest must not see new writes.
    [[nodiscard]] bool may_write_again() const {
        return stage_ == Stage::done && (tour_ || done());
    }

    /// Writes further keys for a failover, until `verify_again` reads them back. Both do nothing
    /// unless it `writes`.
    void write_again();
    void verify_again();

    /// Returns whether a write has succeeded after healing.
    [[nodiscard]] bool recovered() const { return recovered_; }

    /// The node that served at the end of the tour, or 0.
    [[nodiscard]] NodeId last_leader() const { return tour_ ? tour_->current() : 0; }

    /// Takes the response to an operation. Returns nothing if it is no open operation of the audit.
    std::optional<Completed> complete(OpId op, const Answer& answer);

    void run_due();
    [[nodiscard]] std::optional<Time> next_due() const;

    [[nodiscard]] bool done() const { return stage_ == Stage::done && operations_.overdue() == 0; }

    /// Returns whether it has found a way to write keys.
    [[nodiscard]] bool writes() const { return keys_.count() > 0; }

    /// The number of its reads that have succeeded.
    [[nodiscard]] std::uint64_t reads() const { return reads_; }

    [[nodiscard]] const ReplicaComparison& replicas() const { return replicas_; }

  private:
    enum class Stage : std::uint8_t {
        writing,
        recovering,
        finishing_writes,
        reading_back,
        rereading,   ///< Keys that were absent, to tell stale reads from lost writes.
        restarting,  ///< Nodes that halted, before the comparison begins again.
        local_reads,
        workload_keys,
        digests,
        touring,
        resuming,
        done
    };

    void completed(const Completed& ended);
    [[nodiscard]] bool step(Time now);
    void begin_read_back(Time now);
    void after_read_back(Time now);
    void after_rereading(Time now);
    void begin_comparison(Time now);
    void after_local_reads(Time now);
    void begin_workload_keys(Time now);
    [[nodiscard]] bool compare_workload_keys(Time now);
    void begin_digests(Time now);
    void after_digests(Time now);
    void enter(Stage stage, Time now);
    [[nodiscard]] bool retry(Time now, std::vector<SweepLane> lanes, SweepOptions options);
    [[nodiscard]] std::vector<SweepLane> lanes_for_all(const std::vector<KeyNumber>& keys) const;
    void drop_unanswered();
    [[nodiscard]] bool restart_halted(Time now, std::vector<NodeId> nodes);

    const Plan& plan_;
    RunOutput& output_;
    const ClusterWatch& watch_;
    FaultBook& faults_;
    Operations operations_;
    WriteOnceKeys keys_;
    ReadSweep sweep_;
    ReplicaReads replica_reads_;
    std::vector<workloads::Request> workload_reads_;
    bool reading_replicas_ = false;
    std::optional<LeaderTour> tour_;
    Stage stage_;
    Time entered_{};               ///< The current stage.
    Time swept_{};                 ///< Start of the latest sweep.
    Duration backoff_{};           ///< Before the next retry.
    std::optional<Time> resume_;   ///< The stage rests until then.
    std::vector<SweepLane> next_;  ///< The sweep that starts after the rest.
    SweepOptions next_options_;
    std::uint64_t reads_ = 0;
    bool recovered_ = false;
    bool may_verify_ = false;
    bool hurried_ = false;
    KeyNumber verified_ = 0;        ///< The keys below it were read back before the failover.
    std::vector<KeyNumber> known_;  ///< Acknowledged or read, so every replica must have them.
    NodeId read_from_ = 0;
    std::vector<NodeId> nodes_;  ///< That are up and have responded so far.
    ReplicaComparison replicas_;
};

}  // namespace squall::harness
