#include "harness/report/basis_rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/node_names.hpp"
#include "harness/report/words.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness::report {
namespace {

std::string verified_words(const Results& results, const Basis& basis) {
    if (results.ended_at_violation) {
        return "write-once keys were not read back, because the run ended early";
    }
    if (basis.writes_acknowledged == 0) {
        return "no write to a write-once key; final reads show only the last state of each key";
    }
    const bool collections = results.plan.workload == "set" || results.plan.workload == "append";
    return fmt::format("{} of {} acknowledged writes to write-once keys{} at the end",
                       basis.writes_verified,
                       basis.writes_acknowledged,
                       collections ? " and collections" : "");
}

std::string replica_words(const Plan& plan, const Basis& basis) {
    const std::string share = fmt::format("{} of {}", basis.replicas.size(), plan.nodes);
    switch (basis.replica_method) {
        case ReplicaMethod::local_reads:
            return share + " compared by local reads";
        case ReplicaMethod::digests:
            return share + " compared by digests";
        case ReplicaMethod::leaders:
            return fmt::format("{} compared by reads from each as the leader ({})",
                               share,
                               NodeNames(plan).in(nemesis::to_text(basis.replicas)));
        case ReplicaMethod::pauses:
            return fmt::format(
                "leaders unknown; keys were read again while {} nodes were paused in turn", share);
        case ReplicaMethod::traces:
            return "compared by the hashes of applied entries in their traces";
        case ReplicaMethod::none:
            break;
    }
    return plan.nodes > 1 && !plan.service.empty() && plan.audit
               ? "not compared; see local reads and digests in docs/reference/services.md"
               : "not compared";
}

}  // namespace

std::vector<BasisRow> basis_rows(const Results& results) {
    if (!results.basis || results.verdict == RunVerdict::void_run) {
        return {};
    }
    const Basis& basis = *results.basis;
    const ServingTime& serving = basis.serving;
    std::vector<BasisRow> rows{
        {"serving",
         fmt::format("{} succeeded in {} of {} ({} %)",
                     results.plan.workload == "election" ? "requests" : "writes",
                     serving.with_writes,
                     counted(serving.seconds, "second"),
                     serving.seconds == 0 ? 0 : 100 * serving.with_writes / serving.seconds)},
        {"verified", verified_words(results, basis)},
        {"replicas",
         results.ended_at_violation && basis.replica_method == ReplicaMethod::none
             ? "not compared"
             : replica_words(results.plan, basis)},
        {"leaders",
         basis.leader_changes ? counted(*basis.leader_changes, "change")
                              : "changes unknown; the nodes do not report their roles"}};
    if (!basis.faults_left_out.empty()) {
        rows.push_back(
            {"left out", fmt::format("fault classes {}", fmt::join(basis.faults_left_out, ", "))});
    }
    return rows;
}

}  // namespace squall::harness::report
