// Messages that no correct node sends. Each has exactly one defect.
#pragma once

#include <cstdint>

#include "harness/run/plan/draws.hpp"
#include "raft/core.hpp"

namespace squall::harness::sim {

struct InvalidMessage {
    raft::Envelope envelope;
    const char* defect = "";
    std::uint64_t raft::Refusals::*counter =
        &raft::Refusals::bad_content;  ///< If any, it must increase.
};

/// Derives one from `heartbeat`, which the leader of a follower with this status has sent.
[[nodiscard]] InvalidMessage invalid_request(const raft::Envelope& heartbeat,
                                             const raft::Status& follower,
                                             Draws& draws);

/// Derives one from `response`, which a follower has sent to a leader with this status.
[[nodiscard]] InvalidMessage invalid_response(const raft::Envelope& response,
                                              const raft::Status& leader,
                                              Draws& draws);

}  // namespace squall::harness::sim
