// Whether a network that delivers messages twice may be behind a counterexample. A program that
// hands requests on over TCP need not expect that: what looks wrong may be a request that was
// executed twice.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "history/event.hpp"

namespace squall::harness {

/// One sentence about the faults that duplicated messages while the operations of `evidence`
/// (indices of events) went on; empty when none did.
[[nodiscard]] std::string duplicated_meanwhile(std::span<const history::Event> events,
                                               std::span<const std::uint64_t> evidence);

}  // namespace squall::harness
