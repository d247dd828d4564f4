// The basis of a verdict: the parts of a run that could have refuted it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/record.hpp"

namespace squall::harness {

struct ServingTime {
    std::uint64_t seconds = 0;      ///< Of the planned main phase, rounded up.
    std::uint64_t with_writes = 0;  ///< In which a write succeeded.
};

/// The faults of the main phase, and the service during them.
struct Exposure {
    Duration window{};          ///< The finest resolution that the rate of writes supports.
    std::uint64_t windows = 0;  ///< Of the planned main phase.
    std::uint64_t windows_with_writes = 0;
    Duration under_faults{};
    std::map<std::string, Duration> by_class;
    std::uint64_t writes = 0;           ///< Acknowledged while a fault was active.
    std::uint64_t writes_verified = 0;  ///< The part of those that the audit found.
};

/// Requests, including the audit's, that exceeded the operation timeout.
struct Timeouts {
    std::uint64_t late = 0;        ///< Their outcomes are in the history.
    std::uint64_t unanswered = 0;  ///< They were abandoned.
};

struct Basis {
    ServingTime serving;
    /// Writes to write-once keys, sets and lists, which can be verified individually.
    std::uint64_t writes_acknowledged = 0;
    std::uint64_t writes_verified = 0;
    ReplicaMethod replica_method = ReplicaMethod::none;
    std::vector<NodeId> replicas;                 ///< That were compared.
    std::optional<std::uint64_t> leader_changes;  ///< Empty if nodes do not report roles.
    std::vector<std::string> faults_left_out;     ///< Classes that were never injected.
    std::optional<Exposure> exposure;             ///< Results of earlier releases have none.
    Timeouts timeouts;
    std::optional<bool> failed_over;  ///< Empty if the healed cluster was given no failover.
    std::vector<checker::RuleStatus> rules;
};

/// "local-reads": for files.
[[nodiscard]] std::string_view name_of(ReplicaMethod method);
[[nodiscard]] std::optional<ReplicaMethod> find_replica_method(std::string_view name);

/// Counts windows of the given length instead of seconds, if one is given.
[[nodiscard]] ServingTime serving_time(const RunRecord& record,
                                       Duration window = std::chrono::seconds(1));

/// `verified_at` has the acknowledgement time of each verified write.
[[nodiscard]] Exposure exposure_of(const RunRecord& record, const std::vector<Time>& verified_at);

[[nodiscard]] Timeouts timeouts_of(const RunRecord& record);

/// Returns whether the cluster served so little that its faults prove nothing. Applies only where
/// faults wait, because only they leave a correct cluster time to serve.
[[nodiscard]] bool served_too_little(const Plan& plan, const ServingTime& serving);

/// Returns one line that names the checked rules by their checks, and what most of the others lack.
[[nodiscard]] std::string rules_summary(std::span<const checker::RuleStatus> rules);

struct Results;

/// Requires the checks and the faults of `results`. Leaves the counts of writes at 0.
[[nodiscard]] Basis basis_of(const RunRecord& record, const Results& results);

}  // namespace squall::harness
