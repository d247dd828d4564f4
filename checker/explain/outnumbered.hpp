// A counting argument for locks, and for other models that only test and replace a state. Between
// two operations that take a state, another one must give it back. So the operations that took it
// within some period can outnumber those that may have given it back by at most one. This
// generalises checker/taken_twice.hpp to overlapping operations and unknown outcomes.
#pragma once

#include <optional>
#include <span>

#include "checker/engine.hpp"
#include "checker/explain/counterexample.hpp"
#include "checker/explain/explain.hpp"

namespace squall::checker {

/// Returns the first period that breaks the rule, as short as possible, with all its takers and
/// givers. Takes n log n. Returns nothing for the models that `taken_twice` does not cover.
[[nodiscard]] std::optional<Violation> find_outnumbered(const KeyProblem& problem);

/// The result is empty unless the core breaks the rule for the state that `bad` took.
[[nodiscard]] Told explain_outnumbered(std::span<const history::Operation* const> core,
                                       const history::Operation& bad,
                                       const Model& model,
                                       const Model::State& initial);

}  // namespace squall::checker
