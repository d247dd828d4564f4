// Reads the effects that a host writes for every log entry, without building a JSON document.
#pragma once

#include <optional>

#include "harness/drivers/lockstep/effects.hpp"
#include "harness/drivers/lockstep/line_scan.hpp"

namespace squall::harness::lockstep {

/// Reads the usual form of `write`, `sync`, `append`, `durable`, `commit` and `apply`. Returns
/// nothing for any other line, also for a malformed one, which the general reader explains. The
/// caller checks the names of files and nodes.
[[nodiscard]] std::optional<Effect> frequent_effect(const ScannedLine& line,
                                                    const HostOffer& offer);

}  // namespace squall::harness::lockstep
