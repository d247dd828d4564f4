// What every engine that decides linearizability takes and gives. An engine judges one key; which
// engines are asked, and in which order, is decided in engines.cpp and dispatch.cpp alone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/check.hpp"
#include "checker/model.hpp"
#include "history/compact_history.hpp"

namespace squall::checker {

/// One key's operations and what they are to be judged by. All of it outlives the engine's work.
struct KeyProblem {
    const history::CompactHistory& history;
    history::KeyPart part;
    const Model& model;
    Model::State initial;  ///< The history's, or else the model's.
    /// As if the history had ended after this event: what completes later is open, what is invoked
    /// later is not there.
    history::EventIndex cut = history::never_completed;
};

struct EngineResult {
    /// Nothing: the engine cannot judge such a history; `reason` says why.
    std::optional<Verdict> verdict;
    /// For unknown: what ran out, and how far the engine came.
    std::string reason;
    /// For nothing: with so many bytes it would judge the key. 0: not with any.
    std::uint64_t bytes_needed = 0;
    /// For valid, where the engine gives one: operations of the part in an order that explains
    /// them. Those of unknown outcome that it leaves out never took effect.
    std::vector<history::OperationId> witness;
    /// For invalid, where the engine knows: a few operations that cannot be together.
    std::vector<history::OperationId> conflict;
    Spent spent;
    /// For invalid, where the engine knows: the event that it could not get past. This is only a
    /// hint for the shortest bad prefix, because an engine may prune by later events.
    history::EventIndex stuck_at = history::never_completed;
};

}  // namespace squall::checker
