#include "harness/run/recovery.hpp"

#include <fmt/format.h>

#include "nemesis/targets.hpp"

namespace squall::harness {

checker::Check convergence_check(const Plan& plan, const RecoveryFacts& facts, bool quorum_only) {
    checker::Check check{
        .name = "convergence", .detector = "trace", .verdict = checker::Verdict::invalid};
    const double seconds = history::to_seconds(plan.recovery_bound);
    const std::string within =
        fmt::format("within {:.3f} s, the bound, after the final reads", seconds);
    if (facts.behind != 0) {
        check.node = facts.behind;
        check.reason = fmt::format(
            "n{} had not applied index {} {}, though {}",
            facts.behind,
            facts.committed,
            within,
            quorum_only ? "it belongs to the quorum that had healed" : "the cluster had healed");
    } else if (facts.members_missing) {
        check.reason =
            fmt::format("not every node was a voter again {}{}",
                        within,
                        facts.away.empty()
                            ? ", although the leader had received that request"
                            : ": the change of " + nemesis::to_text(facts.away) + " is incomplete");
        if (facts.members_unproven) {
            check.verdict = checker::Verdict::unknown;
            check.reason +=
                ", but no earlier change completed either; check the membership requests";
        }
    } else if (!facts.failing.empty()) {
        check.node = facts.failing.begin()->first;
        check.anomaly = checker::Anomaly::one_node_does_not_serve;
        check.reason =
            fmt::format("n{} neither served nor redirected a request {}", check.node, within);
        for (const auto& [node, error] : facts.failing) {
            check.details.push_back(
                fmt::format("the last request to n{} ended with {}", node, error));
        }
        check.details.emplace_back(
            "if that is intended, see Recovery in docs/reference/checks.md; if the node needs more "
            "time, raise --recovery-bound");
    } else if (!facts.rival_leaders.empty()) {
        check.anomaly = checker::Anomaly::rival_leaders;
        check.headline = "several nodes still claim to lead after healing";
        check.reason = fmt::format("{} all claimed to lead in their status, and none gave way {}",
                                   nemesis::to_text(facts.rival_leaders),
                                   within);
    } else if (facts.write_missing) {
        check.reason =
            fmt::format("no write was taken {}, though a majority was up and connected", within);
    } else if (!facts.irreplaceable.empty()) {
        check.anomaly = checker::Anomaly::nobody_served;
        check.reason = fmt::format(
            "the healed cluster did not serve again within {:.3f} s, the bound, during a pause of "
            "{}",
            seconds,
            nemesis::to_text(facts.irreplaceable));
    } else {
        check.verdict = facts.idle.verdict;
        check.node = facts.idle.node;
        check.reason = facts.idle.reason;
        if (check.verdict == checker::Verdict::invalid) {
            check.anomaly = checker::Anomaly::behind_while_idle;
        }
    }
    return check;
}

}  // namespace squall::harness
