// `raft-node recover`: applies raft/quorum_recovery.hpp to the directory of a stopped node.
#pragma once

namespace squall::raft::node {

/// Returns the exit code. `argv[0]` is the name of the subcommand.
[[nodiscard]] int run_recover(int argc, const char* const* argv);

}  // namespace squall::raft::node
