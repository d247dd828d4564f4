// The data of nodes that may lose their power: watched while they run, put back to what was synced
// when the power is gone.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "harness/os/child.hpp"
#include "harness/plan/plan.hpp"

namespace squall::harness::process {

class NodeDisks {
  public:
    /// Throws Failure when the plan has such faults, and `program` cannot be watched.
    NodeDisks(const Plan& plan, const std::string& program);

    /// Before the node's first life. `directory` has its `data`. Changes nothing in plans without
    /// such faults.
    void watch(NodeId node, const std::string& directory, os::Command& command);

    /// Before each life of the node.
    void prepare(NodeId node) const;

    /// The node is down. How many bytes it loses; nothing: it was never seen to write.
    std::optional<std::uint64_t> cut_power(NodeId node);

  private:
    const std::uint64_t seed_;
    const bool watches_;
    std::uint64_t cuts_ = 0;
    std::map<NodeId, std::string> directories_;
};

}  // namespace squall::harness::process
