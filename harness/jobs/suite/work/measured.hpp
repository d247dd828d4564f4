// What one run on real processes says besides its verdict. Pure.
#pragma once

#include <span>

#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/store/results_store.hpp"
#include "history/event.hpp"

namespace squall::harness::suite::work {

[[nodiscard]] store::Measured measured_on_processes(const Results& results,
                                                    std::span<const history::Event> events);

/// From healing to the first success after it, as the check `progress` names them; -1: it does not.
[[nodiscard]] std::int64_t recovery_ms(const Results& results,
                                       std::span<const history::Event> events);

}  // namespace squall::harness::suite::work
