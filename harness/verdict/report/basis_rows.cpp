#include "harness/verdict/report/basis_rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/run/early_end.hpp"
#include "harness/run/node_names.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/report/words.hpp"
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
    return fmt::format("{} of {} acknowledged writes to write-once keys{} at the end{}",
                       basis.writes_verified,
                       basis.writes_acknowledged,
                       collections ? " and collections" : "",
                       basis.exposure && basis.exposure->writes_verified > 0
                           ? fmt::format("; {} made under faults", basis.exposure->writes_verified)
                           : "");
}

std::string serving_words(const Plan& plan, const Basis& basis) {
    ServingTime serving = basis.serving;
    std::string whole = counted(serving.seconds, "second");
    if (const auto& exposure = basis.exposure;
        exposure && exposure->window != std::chrono::seconds(1)) {
        serving = {exposure->windows, exposure->windows_with_writes};
        whole = fmt::format("{} of {:g} s",
                            counted(serving.seconds, "window"),
                            history::to_seconds(exposure->window));
    }
    return fmt::format("{} succeeded in {} of {} ({} %)",
                       plan.workload == "election" ? "requests" : "writes",
                       serving.with_writes,
                       whole,
                       serving.seconds == 0 ? 0 : 100 * serving.with_writes / serving.seconds);
}

std::string exposure_words(const Exposure& exposure) {
    std::vector<std::string> classes;
    classes.reserve(exposure.by_class.size());
    for (const auto& [name, time] : exposure.by_class) {
        classes.push_back(fmt::format("{} {:.1f} s", name, history::to_seconds(time)));
    }
    return fmt::format("{} in {:.1f} s under faults: {}",
                       counted(exposure.writes, "successful write"),
                       history::to_seconds(exposure.under_faults),
                       fmt::join(classes, ", "));
}

std::string timeout_words(const Plan& plan, const Timeouts& timeouts) {
    const std::string abandoned =
        counted(timeouts.unanswered, "request") + " given up without a response";
    if (plan.late_bound == Duration{}) {
        return abandoned + "; later responses are not in the history";
    }
    const std::string late = counted(timeouts.late, "late response") + " checked";
    return timeouts.late == 0         ? abandoned
           : timeouts.unanswered == 0 ? late
                                      : late + "; " + abandoned;
}

std::string replica_words(const Plan& plan, const Basis& basis) {
    if (!plan.model_program.empty() && basis.replica_method != ReplicaMethod::digests &&
        basis.replica_method != ReplicaMethod::traces) {
        return "not compared; with a model program, that needs digests or traces";
    }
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
    return fmt::format("not compared{}",
                       plan.nodes > 1 && plan.audit ? plan.facts().replicas_hint : "");
}

}  // namespace

std::vector<BasisRow> basis_rows(const Results& results) {
    if (!results.basis || results.verdict == RunVerdict::void_run) {
        return {};
    }
    const Basis& basis = *results.basis;
    const std::vector<std::string>& model = results.plan.model_program;

    std::vector<BasisRow> rows{
        {"serving", serving_words(results.plan, basis)},
        model.empty() ? BasisRow{"verified", verified_words(results, basis)}
                      : BasisRow{"model", "the program" + as_shell_words(model)},
        {"replicas",
         results.ended_at_violation && basis.replica_method == ReplicaMethod::none
             ? "not compared"
             : replica_words(results.plan, basis)},
        {"leaders",
         basis.leader_changes ? counted(*basis.leader_changes, "change")
                              : "changes unknown; the nodes do not report their roles"}};
    if (basis.failed_over) {
        rows.back().text +=
            *basis.failed_over ? "; the final failover succeeded" : "; the final failover failed";
    } else if (results.plan.full_recovery && !results.plan.faults.empty()) {
        rows.back().text += "; no final failover";
    }
    if (!basis.rules.empty()) {
        rows.push_back({"rules", rules_summary(basis.rules)});
        for (const std::string& remark : results.remarks) {
            if (remark.starts_with(rules_cut_short)) {
                rows.back().text.insert(0, remark.substr(0, remark.find(',')) + ": ");
            }
        }
    }
    if (basis.exposure && !basis.exposure->by_class.empty()) {
        rows.push_back({"exposure", exposure_words(*basis.exposure)});
    }
    if (basis.timeouts.late + basis.timeouts.unanswered > 0) {
        rows.push_back({"timeouts", timeout_words(results.plan, basis.timeouts)});
    }
    if (!basis.faults_left_out.empty()) {
        rows.push_back(
            {"left out", fmt::format("fault classes {}", fmt::join(basis.faults_left_out, ", "))});
    }
    return rows;
}

std::vector<std::string> run_notes(const Results& results) {
    std::vector<std::string> notes = results.remarks;
    for (const checker::Check& check : results.checks) {
        for (const std::string& deviation : check.deviations) {
            notes.push_back(
                fmt::format("changed behaviour, not a failure: {} ({})", deviation, check.name));
        }
    }
    return notes;
}

}  // namespace squall::harness::report
