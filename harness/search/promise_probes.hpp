// Plans that test whether a node's promises survive a crash. Ordinary plans need luck twice: the
// crash must follow the promise at once, and a peer must then ask the right question. A probe
// crashes the node at each vote or acknowledgement, and arranges that its peers question it
// afterwards. Raft's rules judge the responses. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/search/features.hpp"

namespace squall::harness::search {

/// Returns whether the search's plan with this number is a probe. The first ten include every kind.
[[nodiscard]] bool is_probe_turn(std::uint64_t number);

/// `base` supplies the system and its settings. Returns nothing if the system or the scope lacks
/// the faults that a probe needs.
[[nodiscard]] std::optional<Plan> promise_probe(std::uint64_t number,
                                                Plan base,
                                                const Scope& scope);

}  // namespace squall::harness::search
