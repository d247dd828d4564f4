// Which of the two versions of a rolling upgrade each node runs.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/support/os/child.hpp"

namespace squall::harness::process {

class NodeVersions {
  public:
    /// With Plan::upgrade_from, all nodes begin on the previous version.
    explicit NodeVersions(const Plan& plan) {
        for (NodeId node = 1; node <= plan.nodes && !plan.upgrade_from.empty(); ++node) {
            previous_.insert(node);
        }
    }

    /// Takes effect at each node's next start. Returns the effect of the fault on versions.
    [[nodiscard]] std::map<std::string, std::int64_t> change(const nemesis::RestartFault& fault) {
        std::map<std::string, std::int64_t> effect;
        for (const NodeId node : fault.nodes) {
            if (fault.version == nemesis::NodeVersion::current) {
                effect["nodes_upgraded"] += previous_.erase(node) > 0 ? 1 : 0;
            } else if (fault.version == nemesis::NodeVersion::previous) {
                effect["nodes_rolled_back"] += previous_.insert(node).second ? 1 : 0;
            }
        }
        return effect;
    }

    /// `previous` is Plan::upgrade_from with the node's placeholders filled in.
    void apply(NodeId node, const std::vector<std::string>& previous, os::Command& command) const {
        if (previous.empty() || !previous_.contains(node)) {
            return;
        }
        command.program = previous.front();
        if (previous.size() > 1) {
            command.arguments = {previous.begin() + 1, previous.end()};
        }
    }

  private:
    std::set<NodeId> previous_;
};

}  // namespace squall::harness::process
