// How a Node configures its replica, and what it adds to the steps that fail.
#pragma once

#include <vector>

#include "raft/api/batch.hpp"
#include "raft/api/node.hpp"

namespace squall::raft::api {

[[nodiscard]] replica::MakeStateMachine batched_machines(replica::MakeStateMachine make,
                                                         BatchMachine::OnCommand on_command);

/// The replica must have been created with `batched_machines`.
[[nodiscard]] const BatchMachine& batch_machine(const replica::Replica& own);

[[nodiscard]] replica::ReplicaConfig completed_config(replica::ReplicaConfig config,
                                                      LogStore& log,
                                                      bool traces);

/// A failing leader's last messages. Followers learn that the fatal command is committed and fail
/// too, which completes their requests; otherwise the last one would wait for a majority. A
/// follower without that entry of this term rejects the request.
void announce_commit(const replica::Replica& own, std::vector<Envelope>& messages);

/// Throws std::runtime_error if the leader's snapshot is too large. The core drops such chunks, so
/// the node would never catch up.
void check_snapshot_sizes(const replica::Replica& own, const std::vector<replica::Input>& inputs);

}  // namespace squall::raft::api
