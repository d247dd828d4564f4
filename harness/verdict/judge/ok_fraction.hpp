// The check `ok-fraction`: Maelstrom's --availability, a lower bound on the share of operations
// that are *ok*. Pure.
#pragma once

#include "checker/check.hpp"
#include "harness/run/record.hpp"

namespace squall::harness {

/// Compares the main phase with `record.plan.availability`. Operations whose node was down or
/// paused do not count, because no program could have served them.
[[nodiscard]] checker::Check ok_fraction_check(const RunRecord& record);

}  // namespace squall::harness
