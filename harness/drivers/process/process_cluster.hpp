// The cluster port on real processes: nodes as children, links through proxies, clients on sockets.
// Puts the parts together and passes their news on; every decision is in one of them.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checker/check.hpp"
#include "harness/drivers/process/link/wiring.hpp"
#include "harness/run/cluster.hpp"
#include "harness/run/node_message.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"
#include "harness/systems/system.hpp"

namespace boost::asio {
class io_context;
}

namespace squall::harness::process {

/// Its destructor stops what still runs.
class ProcessCluster : public Cluster {
  public:
    struct Options {
        std::string run_directory;
        std::string node_binary;
        std::string clock_shim = {};  ///< Needed by plans with clock faults only.
        bool show_logs = false;       ///< Nodes' errors also go to ours, where they are watched.
        const std::atomic<int>* stop_requests = nullptr;  ///< Seen by `start`.
        /// What the user should know at once.
        std::function<void(const std::string&)> on_remark = [](const std::string&) {};
        std::map<std::string, std::string> environment = {};  ///< Added to that of each node.
    };

    /// What the end of the nodes has shown.
    struct Teardown {
        std::vector<NodeExited> crashes;   ///< Ended by themselves, or not as asked.
        std::vector<std::string> remarks;  ///< For the report; no finding.
        BrokenHook broken_hook;
    };

    /// Spawns all nodes and runs the io_context until each answers and one leads. Throws Failure
    /// with the node's command line and last words when that does not happen in time, and when a
    /// stop is requested. Nothing is reported before it returns.
    virtual void start() = 0;

    /// Ends the nodes whose runtimes can print their stacks, and returns these. Call `stop` next.
    virtual std::map<NodeId, std::string> end_with_stacks() = 0;

    /// Ends every node: a graceful stop, then SIGKILL. Blocks, boundedly. Throws Failure when
    /// a node ended badly for want of space.
    virtual Teardown stop() = 0;

    /// The nodes that ended by a signal or a panic before `start` was through, without anything
    /// having been done to them: what they did is theirs, though the run cannot begin.
    [[nodiscard]] virtual std::vector<NodeExited> crashed_at_start() const = 0;

    /// What the user should know of how the nodes behaved, to be asked before they are stopped.
    /// `origin`: when the run began.
    [[nodiscard]] virtual std::vector<std::string> remarks(Time origin) const = 0;

    /// What nodes said to each other, where Squall carries it and can read it.
    [[nodiscard]] virtual std::vector<NodeMessage> messages(Time origin) const = 0;

    /// What has gone wrong on the way between the nodes and us so far.
    [[nodiscard]] virtual std::vector<checker::Check> checks() const = 0;

    /// These three are those of Wiring.
    virtual void begin(Time origin) = 0;
    [[nodiscard]] virtual std::vector<checker::Check> rule_checks() const = 0;
    virtual void conclude(RunRecord& record) = 0;

    /// Since this was last asked: how late the links were at worst, or for how long a thread of a
    /// node had to wait for a CPU within the time of an election timeout.
    [[nodiscard]] virtual Duration take_lag() = 0;
};

/// Claims addresses and makes nodes/<id>/; starts nothing. References must outlive it. `report`
/// is called from the io_context or from within a call of the port. Throws Failure.
[[nodiscard]] std::unique_ptr<ProcessCluster> make_process_cluster(
    boost::asio::io_context& io,
    const Plan& plan,
    const systems::System& system,
    const ProcessCluster::Options& options,
    std::function<void(const Input&)> report);

/// nodes/3 in the run directory for the node that is called n3.
[[nodiscard]] std::string node_directory(const std::string& run_directory,
                                         const NodeNames& names,
                                         NodeId node);

}  // namespace squall::harness::process
