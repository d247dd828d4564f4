// By what the history of a plan is judged: a sequential model, or something that knows
// transactions, locks and the like. It serves the judgement of whole runs and the one that goes on
// while a run does, so what is found in a part of a history must hold for all of it.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "checker/check.hpp"
#include "checker/transactions/story.hpp"
#include "harness/run/plan/plan.hpp"
#include "history/operation.hpp"

namespace squall::harness {

struct WorkloadJudge {
    std::string_view detector;  ///< Its entry in the table of judge.cpp.
    /// At least one check.
    std::function<std::vector<checker::Check>(std::span<const history::Operation>)> run;
    /// The operations of one key can be judged without the others.
    bool by_key = false;
};

/// The name of the sequential model by which linearizability is judged. Empty: `judge_of` has
/// something else, or the plan has a model program.
[[nodiscard]] std::string_view model_of(const Plan& plan);

/// Nothing: the plan has a model, or its workload does not exist.
[[nodiscard]] std::optional<WorkloadJudge> judge_of(const Plan& plan);

/// What the checks `transactions` and `consistency` tell of, whole; nothing, if neither is
/// violated.
[[nodiscard]] std::optional<checker::transactions::Finding> worst_finding(
    const Plan& plan, std::span<const history::Operation> operations);

/// Names for `Plan::consistency_model`, the strictest first, which is the one without a name in a
/// plan. Empty: the workload is judged in one way only.
[[nodiscard]] std::vector<std::string_view> consistency_models(std::string_view workload);

/// Resolves a synonym or a list of models to one of these names. Other names stay as they are.
[[nodiscard]] std::string_view usual_consistency_name(std::string_view name);

}  // namespace squall::harness
