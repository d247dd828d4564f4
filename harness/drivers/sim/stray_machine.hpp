// A simulated machine that runs beside a node (harness/run/mistakes.hpp). It is the real replica
// and storage, but its disk takes no time and no fault hits it.
#pragma once

#include <vector>

#include "raft/server/server.hpp"
#include "raft/storage/storage.hpp"

namespace squall::harness::sim {

class StrayMachine {
  public:
    /// `disk` must outlive it, and gets `server.core.disk` as its id if it has none. Throws
    /// std::runtime_error if the machine refuses to start.
    StrayMachine(raft::storage::Disk& disk,
                 raft::server::ServerConfig server,
                 const raft::storage::StorageConfig& storage,
                 raft::Time now);

    /// Handles the input and the writes that it causes. Returns the messages to send.
    [[nodiscard]] std::vector<raft::Envelope> step(raft::Time now, raft::server::Input input);

    [[nodiscard]] const raft::replica::Replica& replica() const { return server_; }

    [[nodiscard]] raft::DiskId disk_id() const { return disk_id_; }

  private:
    raft::storage::Storage storage_;
    raft::DiskId disk_id_;
    raft::replica::Replica server_;
};

}  // namespace squall::harness::sim
