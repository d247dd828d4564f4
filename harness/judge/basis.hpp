// The basis of a verdict: the parts of a run that could have refuted it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/record.hpp"

namespace squall::harness {

struct ServingTime {
    std::uint64_t seconds = 0;      ///< Of the planned main phase, rounded up.
    std::uint64_t with_writes = 0;  ///< In which a write succeeded.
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
};

/// "local-reads": for files.
[[nodiscard]] std::string_view name_of(ReplicaMethod method);
[[nodiscard]] std::optional<ReplicaMethod> find_replica_method(std::string_view name);

[[nodiscard]] ServingTime serving_time(const RunRecord& record);

/// Returns whether the cluster served so little that its faults prove nothing. Applies only where
/// faults wait, because only they leave a correct cluster time to serve.
[[nodiscard]] bool served_too_little(const Plan& plan, const ServingTime& serving);

struct Results;

/// Requires the checks and the faults of `results`. Leaves the counts of writes at 0.
[[nodiscard]] Basis basis_of(const RunRecord& record, const Results& results);

}  // namespace squall::harness
