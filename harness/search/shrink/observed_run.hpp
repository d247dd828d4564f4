// What shrinking takes from the failing run itself: which check failed, when, what clients really
// asked and what was really injected. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/event.hpp"

namespace squall::harness::shrink {

/// Returns the check that a smaller plan must also fail, or an empty string if none is invalid.
/// This is the first invalid one, but safety checks take precedence: a crash also prevents
/// recovery, and a plan that only preserves the outage may no longer crash.
[[nodiscard]] std::string failing_check(const Results& results);

/// The same check is invalid; any other failure is another failure.
[[nodiscard]] bool fails(const Results& results, const std::string& check);

/// Time of the last event that shows the violation; nothing when the check names no events.
[[nodiscard]] std::optional<Time> violation_time(const Results& results,
                                                 const std::string& check,
                                                 std::span<const history::Event> events);

/// What the clients of the main phase asked, when and of whom, in the slots of the plan and of the
/// objects of its workload. A logical client keeps its slot until an *info* retires it, as in the
/// run itself.
[[nodiscard]] std::vector<PlannedOperation> operations_of(std::span<const history::Event> events,
                                                          const Plan& plan);

/// Those of `operations`, which `operations_of` returned, that the violation is made of.
[[nodiscard]] std::vector<PlannedOperation> involved_in(
    const Results& results,
    const std::string& check,
    std::span<const history::Event> events,
    std::span<const PlannedOperation> operations);

/// When the cluster served for the first time; nothing: it never did.
[[nodiscard]] std::optional<Time> served_since(std::span<const history::Event> events);

/// The failing run.
struct ObservedRun {
    Plan plan;
    std::vector<PlannedOperation> operations;
    std::vector<nemesis::PlannedFault> faults;  ///< Realised.
    std::optional<Time> violation;
    std::vector<PlannedOperation> involved = {};  ///< What the violation is made of.
    std::optional<Time> served = {};              ///< For the first time.
};

}  // namespace squall::harness::shrink
