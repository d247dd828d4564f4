// Puts into words how a counter goes wrong: a read lies outside the sums that the adds allow. It
// makes text only, as explain.hpp does.
#pragma once

#include <span>

#include "checker/explain/explain.hpp"
#include "history/operation.hpp"

namespace squall::checker {

/// `core` holds `bad`, the read that cannot be explained. The result is empty if no pattern fits.
[[nodiscard]] Told explain_counter(std::span<const history::Operation* const> core,
                                   const history::Operation& bad);

}  // namespace squall::checker
