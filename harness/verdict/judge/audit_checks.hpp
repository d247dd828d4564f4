// The checks `durability` and `replicas`, from the audit's history and from the sets and lists of
// the workload. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checker/check.hpp"
#include "checker/progress.hpp"
#include "harness/run/record.hpp"
#include "history/operation.hpp"

namespace squall::harness {

struct AuditVerdict {
    std::vector<checker::Check> checks;  ///< Empty if nothing was audited.
    std::uint64_t acknowledged = 0;      ///< Writes that can be verified individually.
    std::uint64_t verified = 0;
    std::vector<Time> verified_at{};  ///< See ElementFates.
};

/// `operations` are those of the workload. If the run is not `complete`, only violations are
/// returned.
[[nodiscard]] AuditVerdict judge_audit(const RunRecord& record,
                                       std::span<const history::Operation> operations,
                                       bool complete);

/// Returns the writes by which the recovery is judged.
[[nodiscard]] checker::RecoveryWrites recovery_writes(const RunRecord& record);

}  // namespace squall::harness
