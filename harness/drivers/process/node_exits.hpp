// Decides whether a fault explains the exit of a node, and reports the exit accordingly.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/drivers/process/link/wiring.hpp"
#include "harness/drivers/process/node/node_disks.hpp"

namespace squall::harness::process {

class NodeExits {
  public:
    /// The arguments must outlive it.
    NodeExits(const std::string& run_directory,
              Wiring& wiring,
              NodeDisks& disks,
              const std::function<void(const Input&)>& report)
        : run_directory_(run_directory), wiring_(wiring), disks_(disks), report_(report) {}

    /// Returns whether an exit with this wait status is expected, so that the node may restart.
    bool may_end(NodeId node, int status);
    /// Records any other exit. `words` end the node's log; `started` says that the run has begun.
    void on_died(NodeId node, const std::string& how, const std::string& words, bool started);
    /// Throws Failure if our disk is full, because the exit then proves nothing about the node.
    void require_space(NodeId node, const std::string& how) const;

    [[nodiscard]] const std::map<NodeId, std::string>& died() const { return died_; }

    [[nodiscard]] std::vector<NodeExited> crashed_at_start() const { return crashed_at_start_; }

    [[nodiscard]] const std::vector<std::string>& remarks() const { return remarks_; }

  private:
    const std::string& run_directory_;
    Wiring& wiring_;
    NodeDisks& disks_;
    const std::function<void(const Input&)>& report_;
    std::map<NodeId, std::string> died_;
    std::vector<NodeExited> crashed_at_start_;
    std::vector<std::string> remarks_;
};

/// Returns whether an exit before the run is a finding, and not a mistake in the setup.
[[nodiscard]] bool is_crash_at_start(const std::string& how, std::string_view words);

}  // namespace squall::harness::process
