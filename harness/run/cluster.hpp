// The port between the interpreter of a plan and whatever runs the nodes: real processes or the
// simulator. Calls return at once; results come back as Inputs to Run, through the driver's queue,
// never by re-entering Run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "nemesis/fault.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

/// One client operation in flight. Unique in a run, from 1.
using OpId = std::uint64_t;

using NodeMask = std::uint32_t;

[[nodiscard]] constexpr NodeMask node_bit(NodeId node) {
    return NodeMask{1} << node;
}

/// Returns the first node that is not `avoided`, in cyclic order from `node`, or 0.
[[nodiscard]] constexpr NodeId first_allowed(NodeId node, NodeId nodes, NodeMask avoided) {
    for (NodeId tried = 0; tried < nodes; ++tried, node = node % nodes + 1) {
        if ((avoided & node_bit(node)) == 0) {
            return node;
        }
    }
    return 0;
}

struct Invocation {
    OpId op = 0;
    ClientId client = 0;
    /// Number of this mutation among the client's, from 1; one that failed leaves its number to
    /// the next, so that there are no gaps. With `client` it identifies the mutation to the
    /// server, so that it may be sent again. Reads carry the number of the latest one.
    std::uint64_t sequence = 0;
    NodeId node = 0;  ///< Asked first.
    workloads::Request request;
    bool anywhere = false;  ///< Nodes that do not lead may serve it, too.
    Duration timeout{};     ///< A client whose response takes longer sends no further request.
    bool pinned = false;    ///< No other node is asked.
    NodeMask avoided = 0;   ///< No retry goes to these nodes.
};

class Cluster {
  public:
    Cluster() = default;
    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;
    virtual ~Cluster() = default;

    virtual void invoke(const Invocation& invocation) = 0;

    /// The operation timed out: forget it. A reply that still comes is dropped by Run.
    virtual void abandon(OpId op) = 0;

    virtual void inject(FaultId id, const nemesis::Fault& fault) = 0;
    virtual void heal(FaultId id) = 0;

    /// Reports the first event that matches as `Triggered`, and then holds what the node does next
    /// until `disarm`. A cluster without such events ignores the call, and the fault is skipped.
    virtual void arm(FaultId /*id*/, const nemesis::Trigger& /*trigger*/) {}

    /// Follows each `arm` once: when the trigger has expired, or its faults have begun.
    virtual void disarm(FaultId /*id*/) {}
};

}  // namespace squall::harness
