// Simulated clusters of unchanged programs. Each life of a node is a process with the emulator of
// hosts/emulator, which speaks the lock-step protocol for it. So links, disks, faults and rules are
// those of any host.
#pragma once

#include <memory>

#include "harness/drivers/lockstep/hosted_cluster.hpp"

namespace squall::harness::emulated {

/// All arguments must outlive the cluster. The session must be unbatched.
[[nodiscard]] std::unique_ptr<lockstep::HostedCluster> make_maelstrom_cluster(
    const Plan& plan,
    lockstep::HostSession& session,
    sim::TraceFeed& traces,
    sim::MessageLog& messages);

[[nodiscard]] std::unique_ptr<lockstep::HostedCluster> make_service_cluster(
    const Plan& plan,
    lockstep::HostSession& session,
    sim::TraceFeed& traces,
    sim::MessageLog& messages);

[[nodiscard]] std::unique_ptr<lockstep::HostedCluster> make_node_cluster(
    const Plan& plan,
    lockstep::HostSession& session,
    sim::TraceFeed& traces,
    sim::MessageLog& messages);

}  // namespace squall::harness::emulated
