// Counters of one node, written by its threads and read by the status request. They order nothing.
// docs/reference/protocol.md lists them for users.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "raft/core.hpp"
#include "raft/net/traffic.hpp"

namespace squall::raft::node {

using net::Counter;

struct Metrics : net::Traffic {
    Counter hoarders_closed;  ///< Clients that held more than their share of begun requests.

    // Lines (--stdio).
    Counter lines_ignored;    ///< No message, not for this node, or before the init.
    Counter lines_too_long;   ///< Skipped.
    Counter answers_dropped;  ///< For lack of room.

    Counter proposals;
    Counter reads;
    Counter requests_overloaded;  ///< Answered `overloaded`, for whatever reason.
    Counter requests_malformed;   ///< Answered `malformed`.
    Counter admin_refused;        ///< Administration requests on a client port that takes none.
    Counter values_withheld;      ///< Replies without their value, for lack of room.

    Counter persists;
    Counter log_writes;  ///< Batches made durable together: one fsync each, more with snapshots.
    Counter snapshots_taken;
    Counter snapshots_installed;
};

/// All counters by name, and what the core refused.
[[nodiscard]] std::map<std::string, std::uint64_t> named_counters(const Metrics& metrics,
                                                                  const Refusals& refusals);

}  // namespace squall::raft::node
