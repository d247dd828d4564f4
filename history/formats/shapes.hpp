// What the values of operations reveal about a history. Tests use the same function names for
// different objects: a `write` may set a register, add to a set or be a whole transaction.
// `implied_model` (import.hpp) is defined here too.
#pragma once

#include "history/formats/edn.hpp"

namespace squall::history::formats {

/// Whether the value is a non-empty list of steps such as [[:append :x 1] [:r :y nil]].
[[nodiscard]] bool is_steps(const Edn& value);

/// Whether the value is [key steps], as jepsen.independent writes a transaction.
[[nodiscard]] bool is_steps_under_key(const Edn& value);

}  // namespace squall::history::formats
