#include "harness/verdict/judge/early_findings.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "harness/verdict/judge/judge.hpp"
#include "nemesis/fault.hpp"

namespace squall::harness {

using checker::Check;
using checker::Verdict;

namespace {

/// Two copies of a message may have two answers that contradict each other. Whether any message was
/// copied shows only at the end.
bool may_duplicate(const Plan& plan) {
    const auto duplicates = [](const nemesis::PlannedFault& fault) {
        const auto* links =
            fault.action ? std::get_if<nemesis::LinkFault>(&*fault.action) : nullptr;
        return fault.name == "duplicate" || fault.shape.starts_with("duplicate") ||
               (links != nullptr && std::ranges::any_of(links->rules, [](const auto& entry) {
                    return entry.second.duplicate > 0 ||
                           entry.second.message.effect == nemesis::MessageRule::Effect::duplicate;
                }));
    };
    return std::ranges::any_of(plan.faults, duplicates);
}

}  // namespace

std::vector<Check> node_violations(const Plan& plan,
                                   std::vector<NodeExited> exits,
                                   std::vector<Check> wiring) {
    RunRecord record;
    record.unplanned_exits = std::move(exits);
    record.wiring_checks = std::move(wiring);
    if (may_duplicate(plan)) {
        std::erase_if(record.wiring_checks,
                      [](const Check& check) { return check.name == "protocol"; });
    }
    const std::vector<history::Operation> operations;
    const checker::Budget budget;
    const Evidence evidence{record, operations, budget};
    std::vector<Check> found;
    for (const Detector& detector : detectors()) {
        if (detector.name != "protocol" && detector.name != "answers" && detector.name != "crash") {
            continue;
        }
        for (Check& check : detector.run(evidence)) {
            if (check.verdict == Verdict::invalid) {
                found.push_back(std::move(check));
            }
        }
    }
    return found;
}

Check coverage_of_ended_run(std::span<const Check> checks, bool at_limit) {
    Check check{.name = "coverage", .detector = "coverage"};
    if (!at_limit && checker::worst(checks) == Verdict::invalid) {
        check.idle = true;
        check.details = {"not checked: the run was stopped at a violation"};
    } else {
        check.verdict = Verdict::unknown;
        check.reason = at_limit ? "the run ended early, at a limit of the simulator"
                                : "the run was stopped at a violation that the final check of all "
                                  "its events does not "
                                  "confirm";
    }
    return check;
}

std::vector<std::string> unconfirmed(std::span<const LiveFinding> findings,
                                     std::span<const Check> checks) {
    std::vector<std::string> sentences;
    for (const LiveFinding& finding : findings) {
        const bool confirmed = std::ranges::any_of(checks, [&](const Check& check) {
            return check.name == finding.check.name && check.verdict == Verdict::invalid;
        });
        if (!confirmed) {
            sentences.push_back(
                fmt::format("a violation was reported during the run, but the final check does not "
                            "confirm it: {}, at {:.1f} s: {}",
                            finding.check.name,
                            history::to_seconds(finding.at),
                            finding.check.reason));
        }
    }
    return sentences;
}

}  // namespace squall::harness
