// Votes that were granted to candidates whose logs were behind those of the voters. Pure. By the
// times of the traces: exact in the simulator, good to a few milliseconds on processes.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "checker/trace/trace.hpp"

namespace squall::harness::triage {

/// How a candidate's log was behind.
enum class LogBehind : std::uint8_t {
    not_one_way,  ///< In neither way alone.
    in_length,    ///< Some candidate's last term was not older, but its log shorter.
    in_term       ///< Some candidate's last term was older, but its log not shorter; none as above.
};

/// Of all elections. `records`: per node by incarnation and sequence.
[[nodiscard]] LogBehind voted_for_behind(std::span<const checker::TraceRecord> records);

/// A node won an election with the vote of a node whose log was ahead of its own.
struct WrongElection {
    history::NodeId leader = 0;
    bool older = false;  ///< Its last entry had an earlier term; otherwise its log was shorter.
};

/// Returns the latest one up to `term`, if there is any.
[[nodiscard]] std::optional<WrongElection> last_wrong_election(
    std::span<const checker::TraceRecord> records, std::uint64_t term);

}  // namespace squall::harness::triage
