#include "checker/earliest.hpp"

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <utility>
#include <vector>

namespace squall::checker {

namespace {

using history::EventIndex;

/// The parts of the steps that go into comparing violations, and into explaining one.
constexpr std::uint64_t part_to_compare = 16;
constexpr std::uint64_t part_to_explain = 8;
/// Of the many judgements that explain what a quick engine found, a search makes those of so many
/// operations. What the quick ones alone cannot decide stays part of the counterexample.
constexpr std::size_t searched_to_explain = 2000;

/// Judges as the check did, one judgement after the other within one budget.
class EngineJudge {
  public:
    EngineJudge(const ExplainOptions& options, std::uint64_t part)
        : options_(options), left_{options.budget.steps / part, options.budget.bytes} {}

    /// For a key that this engine found to be bad.
    std::optional<EngineResult> operator()(const KeyProblem& problem,
                                           std::string_view convicted_by) {
        if (left_.steps == 0) {
            return std::nullopt;
        }
        const bool quickly = std::ranges::any_of(engines(), [&](const EngineEntry& entry) {
            return entry.quick && entry.name == convicted_by;
        });
        const bool too_many = quickly && problem.part.operations.size() > searched_to_explain;
        // Not every engine counts the steps in which it reads its input.
        std::uint64_t reading = problem.part.operations.size();
        EngineResult result;
        for (const EngineEntry& entry : engines()) {
            const bool asked =
                options_.engine == EngineChoice::automatic || options_.engine == entry.engine;
            if (!asked || (!entry.quick && too_many)) {
                continue;
            }
            result = entry.judge(problem, left_);
            left_.steps -=
                std::min(left_.steps, std::max(result.spent.steps, std::exchange(reading, 0)));
            if (result.verdict && result.verdict != Verdict::unknown) {
                break;
            }
        }
        return result;
    }

  private:
    const ExplainOptions& options_;
    Budget left_;
};

/// When the last of the operations completed that the engine named: by then it was bad.
EventIndex bad_by(const BadKey& key) {
    EventIndex last = 0;
    for (const history::OperationId id : key.found.conflict) {
        const history::CompactOperation& operation = key.problem.history.operations[id];
        if (operation.outcome == history::Outcome::ok) {
            last = std::max(last, operation.completed);
        }
    }
    return key.found.conflict.empty() ? history::never_completed : last;
}

}  // namespace

std::optional<EarliestViolation> earliest_violation(std::span<const BadKey> keys,
                                                    EventIndex limit,
                                                    const ExplainOptions& options) {
    // The most promising first, since each narrows what is asked of the others.
    std::vector<std::pair<EventIndex, std::size_t>> order;
    order.reserve(keys.size());
    for (std::size_t key = 0; key < keys.size(); ++key) {
        order.emplace_back(bad_by(keys[key]), key);
    }
    std::ranges::sort(order);
    std::optional<EarliestViolation> earliest;
    EngineJudge judge(options, part_to_compare);
    for (const auto& [by, place] : order) {
        const BadKey& key = keys[place];
        const auto again = [&](const KeyProblem& smaller) { return judge(smaller, key.engine); };
        KeyProblem problem = key.problem;
        std::optional<EngineResult> found = key.found;
        if (limit != history::never_completed) {
            problem.cut = limit - 1;
            found = again(problem);
        }
        if (found && found->verdict == Verdict::invalid) {
            earliest = {place, find_violation(problem, *found, again)};
            limit = earliest->violation.completed;
        }
    }
    return earliest;
}

std::optional<Counterexample> explain_violation(const BadKey& key,
                                                const Violation& violation,
                                                const ExplainOptions& options) {
    EngineJudge judge(options, part_to_explain);
    const auto again = [&](const KeyProblem& smaller) { return judge(smaller, key.engine); };
    return find_counterexample(
        key.problem, violation, again, options.budget.steps / part_to_explain);
}

}  // namespace squall::checker
