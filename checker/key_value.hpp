// Linearizability of a key-value store with deletes and range reads, whose keys cannot be checked
// one by one. docs/reference/history-format.md describes the operations: read, write, delete, range
// and batch. All keys are absent at first. Pure.
#pragma once

#include <span>
#include <vector>

#include "checker/check.hpp"
#include "history/operation.hpp"

namespace squall::checker {

/// Returns the check `linearizable`, followed by `claimed-order` if responses report positions. The
/// latter requires an order in which positions never decrease, and in which a read follows the
/// mutations at its position. Takes about linear time with positions. Ignores watches.
[[nodiscard]] std::vector<Check> key_value_checks(std::span<const history::Operation> operations);

}  // namespace squall::checker
