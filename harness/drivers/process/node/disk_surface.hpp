// The nodes' disks as the FaultInjector sees them. Calls block only briefly.
#pragma once

#include <functional>
#include <vector>

#include "harness/drivers/process/node/node_disk.hpp"
#include "nemesis/fault.hpp"

namespace squall::harness::process {

class DiskSurface {
  public:
    DiskSurface() = default;
    DiskSurface(const DiskSurface&) = delete;
    DiskSurface& operator=(const DiskSurface&) = delete;
    virtual ~DiskSurface() = default;

    /// Returns the counters at that moment; zeros if the node keeps no state on this disk.
    virtual nemesis::DiskCounters set_rule(history::NodeId node, const nemesis::DiskRule& rule) = 0;

    /// Returns the data that failed syncs did not write, since the previous call.
    virtual std::vector<history::FileLoss> take_failed_syncs(history::NodeId node) = 0;

    /// Calls `cut`, at once or later, when the nodes are to be killed. It gets the number of syncs
    /// that are being held, and must lead to `cut_power` for each node.
    virtual void await_power_cut(nemesis::FaultId id,
                                 const std::vector<history::NodeId>& nodes,
                                 std::function<void(std::int64_t)> cut) = 0;

    /// The node is down.
    virtual DiskResponse cut_power(history::NodeId node,
                                   nemesis::FaultId id,
                                   const nemesis::PowerFault& fault) = 0;
};

}  // namespace squall::harness::process
