// What the clusters of Maelstrom programs and services share: the log of each node is scanned for
// roles and failures, as on real processes.
#pragma once

#include <algorithm>
#include <iterator>

#include "harness/drivers/lockstep/hosted_cluster.hpp"
#include "harness/drivers/process/service/service_logs.hpp"
#include "history/assert.hpp"

namespace squall::harness::emulated {

class LoggingCluster : public lockstep::HostedCluster {
  public:
    using HostedCluster::HostedCluster;

  protected:
    /// Call it once, from the constructor. `logs` must outlive all events.
    void scan_logs_with(process::ServiceLogs& logs) {
        SQUALL_ASSERT(session_.unbatched && logs_ == nullptr);
        logs_ = &logs;
        for (NodeId id = 1; id <= plan_.nodes; ++id) {
            logs.listen(id, [this, id](std::string_view role, std::uint64_t term) {
                if (session_.offer.traces.contains("role")) {
                    trace(member(id).node,
                          checker::TraceRole{.role = std::string(role),
                                             .term = term,
                                             .leader = role == "leader" ? id : 0});
                }
            });
        }
    }

    void logged(NodeId id, std::string_view bytes) final { logs_->hear(id, bytes); }

  private:
    process::ServiceLogs* logs_ = nullptr;
};

}  // namespace squall::harness::emulated
