#include "checker/zones/zones.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "checker/zones/input.hpp"
#include "checker/zones/order.hpp"
#include "checker/zones/replay.hpp"
#include "checker/zones/timeline.hpp"

namespace squall::checker {

namespace {

/// What all the tables take for one operation, at most.
constexpr std::uint64_t bytes_per_operation = 64;

EngineResult zones_not_applicable(std::string reason) {
    EngineResult result;
    result.reason = std::move(reason);
    return result;
}

bool appends(const KeyProblem& problem) {
    const auto append = problem.history.functions.find("append");
    return append && std::ranges::any_of(problem.part.operations, [&](history::OperationId id) {
               const history::CompactOperation& operation = problem.history.operations[id];
               return operation.function == *append && operation.outcome != history::Outcome::fail;
           });
}

std::optional<ZoneInput> eras_of(const KeyProblem& problem) {
    switch (problem.model.traits().shape) {
        case ObjectShape::cell:
            return eras_of_cell(problem);
        case ObjectShape::text:
            return appends(problem) ? eras_of_text(problem) : eras_of_cell(problem);
        case ObjectShape::list:
            return eras_of_list(problem);
        case ObjectShape::other:
        case ObjectShape::set:
        case ObjectShape::counter:
        case ObjectShape::queue:
        case ObjectShape::unordered_queue:
            break;
    }
    return std::nullopt;
}

/// For the search for room, which may take a choice back again and again: enough for what is
/// recorded of real systems, little enough to be no loss where the general search decides.
Budget rest_of(const Budget& budget, const Spent& spent) {
    constexpr std::uint64_t at_least = 200'000;
    constexpr std::uint64_t steps_per_operation = 30;
    return {std::min(budget.steps, at_least + steps_per_operation * spent.steps),
            budget.bytes - spent.bytes};
}

}  // namespace

EngineResult judge_by_zones(const KeyProblem& problem, const Budget& budget) {
    const std::uint64_t bytes = problem.part.operations.size() * bytes_per_operation;
    if (bytes > budget.bytes) {
        EngineResult result = zones_not_applicable(fmt::format("{} bytes are needed", bytes));
        result.bytes_needed = bytes;
        return result;
    }
    std::optional<ZoneInput> input = eras_of(problem);
    if (!input) {
        return zones_not_applicable(
            "operations of this model do not identify the writes that they observed");
    }
    if (!input->not_applicable.empty()) {
        return zones_not_applicable(std::move(input->not_applicable));
    }
    EngineResult result;
    result.spent = {problem.part.operations.size(), bytes};
    ZoneOrder order;
    order.conflict = std::move(input->conflict);
    if (order.conflict.empty()) {
        order = order_eras(*input);
    }
    if (order.conflict.empty() && input->tested) {
        TimelineResult found = find_room(*input, order.blocks, rest_of(budget, result.spent));
        result.spent.steps += found.spent.steps;
        result.spent.bytes += found.spent.bytes;
        if (!found.verdict || (found.verdict == Verdict::invalid && input->fragile)) {
            result.reason = "no linearization point was found for the cas that did not apply";
            return result;
        }
        order.conflict = std::move(found.conflict);
        order.witness = std::move(found.witness);
    }
    if (!order.conflict.empty()) {
        result.verdict = Verdict::invalid;
        result.conflict = std::move(order.conflict);
        if (input->decisive != no_operation &&
            std::ranges::find(result.conflict, input->decisive) == result.conflict.end()) {
            result.conflict.push_back(input->decisive);
        }
        std::ranges::sort(result.conflict);
        return result;
    }
    if (const auto wrong = replay(problem, order.witness)) {
        return zones_not_applicable(
            input->fragile ? fmt::format("the order that was found does not hold: {}", *wrong)
                           : fmt::format("{}: {}", zones_disagree, *wrong));
    }
    result.verdict = Verdict::valid;
    result.witness = std::move(order.witness);
    return result;
}

}  // namespace squall::checker
