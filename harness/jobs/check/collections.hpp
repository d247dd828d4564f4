// What the sequential models of sets and queues do not see in a recorded history: an element that a
// read lists twice, the order within a drain, and elements that nothing verified. Pure.
#pragma once

#include <cstddef>
#include <optional>

#include "checker/check.hpp"
#include "history/compact_history.hpp"

namespace squall::harness::check {

/// Returns a violation if a read of a set lists an element repeatedly, and more often than it was
/// added.
[[nodiscard]] std::optional<checker::Check> duplicates_check(
    const history::CompactHistory& history);

/// Returns a violation if a drain lists an element before one whose enqueue completed earlier than
/// its own began. Drains have been split by `split_drains`.
[[nodiscard]] std::optional<checker::Check> drain_order_check(
    const history::CompactHistory& history);

/// The number of acknowledged adds, appends and enqueues whose loss the history could not have
/// shown: no read or empty dequeue began after them, and none returned their element.
[[nodiscard]] std::size_t unverified_elements(const history::CompactHistory& history);

}  // namespace squall::harness::check
