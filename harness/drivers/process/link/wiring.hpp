// How the nodes of a kind of system are reached: by clients, by one another, and when they start.
// Over sockets (SocketWiring) or over their standard input and output (StdioWiring). Calls return
// at once; news comes through the callbacks, from the io_context or from within a call.
#pragma once

#include <atomic>
#include <csignal>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "checker/check.hpp"
#include "harness/drivers/process/link/links.hpp"
#include "harness/drivers/process/link/members_operator.hpp"
#include "harness/drivers/process/node/node_change.hpp"
#include "harness/run/cluster.hpp"
#include "harness/run/node_message.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"
#include "harness/support/os/child.hpp"
#include "harness/systems/system.hpp"

namespace squall::harness::process {

class LogTail;

/// Why a run is void although it went on.
struct BrokenHook {
    std::string reason;             ///< Empty: no hook is broken.
    bool hinders_recovery = false;  ///< The service is not to blame if it did not recover.
};

class Wiring {
  public:
    struct News {
        std::function<void(OpId, const Answer&)> answered;
        std::function<void(const Observed&)> observed;
        MembersOperator::Events members{};
        /// What the user should know at once.
        std::function<void(const std::string&)> remark = [](const std::string&) {};
        /// Returns the process of a node that is up.
        std::function<std::optional<pid_t>(NodeId)> process{};
        const std::atomic<int>* stop_requests = nullptr;
        /// Ends the main phase; healing and the final checks follow.
        std::function<void(const std::string& reason)> stop{};
    };

    /// How a node is stopped gracefully.
    struct Stop {
        int signal = SIGTERM;               ///< 0: `run_stop_hook` stops it.
        std::optional<Duration> timeout{};  ///< Empty: as usual.
    };

    Wiring() = default;
    Wiring(const Wiring&) = delete;
    Wiring& operator=(const Wiring&) = delete;
    virtual ~Wiring() = default;

    /// How the node is started, but for what the cluster adds. `directory` is its own.
    [[nodiscard]] virtual os::Command command(NodeId node, const std::string& directory) = 0;

    /// The node is about to start with an empty data directory. May block. Throws Failure.
    virtual void prepare(NodeId /*node*/) {}

    /// The node is about to start, and its directory is yet to be emptied if `emptied`. A wiring
    /// that touches the files calls `detach` first. Throws std::exception.
    virtual void tamper(NodeId /*node*/,
                        bool /*emptied*/,
                        const std::function<void()>& /*detach*/) {}

    /// The node has exited with this code. Returns whether `tamper` explains that; it then starts
    /// again.
    [[nodiscard]] virtual bool excuse_refusal(NodeId /*node*/, int /*code*/) { return false; }

    /// Returns another command line for the node with its placeholders filled in.
    [[nodiscard]] virtual std::vector<std::string> filled(
        NodeId /*node*/, const std::vector<std::string>& words) const {
        return words;
    }

    [[nodiscard]] virtual Stop stop_method() const { return {}; }

    /// Whether a node that is asked to stop may exit with any code.
    [[nodiscard]] virtual bool any_exit_code() const { return false; }

    /// With `wait`, it blocks until the hook has ended, and returns its problem, if any.
    virtual std::string run_stop_hook(NodeId /*node*/, bool /*wait*/) { return {}; }

    /// Returns what scans the node's log for a check, if anything does. Call it after `command`.
    [[nodiscard]] virtual LogTail* log_reader(NodeId /*node*/) { return nullptr; }

    /// All nodes have ended.
    [[nodiscard]] virtual BrokenHook finish() { return {}; }

    /// Returns why the node's status could not be read, as the end of a sentence, or nothing.
    [[nodiscard]] virtual std::string why_silent(NodeId /*node*/) const { return {}; }

    /// Applies all settings that faults have changed on the node to its next start. Throws
    /// std::exception.
    virtual void change_settings(NodeId /*node*/,
                                 const nemesis::ChangedSettings& /*settings*/,
                                 os::Command& /*command*/) {}

    /// A new life of a node is about to be spawned by this command.
    virtual void spawning(NodeId /*node*/, os::Command& /*command*/) {}

    /// Whether a node recovers from a crash in its first start by running the same command again.
    [[nodiscard]] virtual bool repeats_first_start() const { return true; }

    /// May another node start after this one? Asked again after everything that happens.
    [[nodiscard]] virtual bool admits_next(NodeId /*latest*/) { return true; }

    /// What must yet be done before the nodes can be used; empty: nothing.
    [[nodiscard]] virtual std::string awaits() { return {}; }

    /// Asks the nodes how they are, from now on.
    virtual void start() = 0;

    /// Do nodes say who leads? If not, nobody need wait for a leader.
    [[nodiscard]] virtual bool leaders_are_seen() const = 0;

    /// What may have kept it from seeing a leader, for the user; empty: it does not know.
    [[nodiscard]] virtual std::string doubt() const { return {}; }

    virtual void on_change(NodeId node, NodeChange change) = 0;

    /// The node's clock is about to run at a wrong rate, or runs at the right one again.
    virtual void on_clock(NodeId /*node*/, bool /*faulty*/) {}

    /// The run has begun, at `origin` on the monotonic clock. Called at most once.
    virtual void begin(Time /*origin*/) {}

    /// Returns the checks of Raft's rules that messages have violated so far; others may be
    /// included.
    [[nodiscard]] virtual std::vector<checker::Check> rule_checks() const { return {}; }

    /// Adds the results of those rules after the run. Called before `messages`.
    virtual void conclude(RunRecord& /*record*/) {}

    virtual void invoke(const Invocation& invocation) = 0;
    virtual void abandon(OpId op) = 0;

    /// Reads all links, then puts the rules in force, then calls back, later.
    virtual void apply_links(std::map<nemesis::Link, nemesis::LinkRule> rules,
                             std::function<void(LinkReadings)> done) = 0;

    /// Enables triggers on messages, where the wiring can read them. Call it before nodes start.
    virtual void watch_messages(const std::function<void(const Triggered&)>& /*report*/) {}

    /// As in Cluster.
    virtual void arm(FaultId /*id*/, const nemesis::Trigger& /*trigger*/) {}

    virtual void disarm(FaultId /*id*/) {}

    /// How late its own threads were at worst, since this was last asked.
    [[nodiscard]] virtual Duration take_lag() { return {}; }

    /// Returns whether a checker reads the nodes' files after they have stopped gracefully.
    [[nodiscard]] virtual bool checks_stopped_nodes() const { return false; }

    /// Learns of every fault. It carries out member and hook faults, and reports their end.
    virtual void begin_fault(FaultId /*id*/, const nemesis::Fault& /*fault*/) {}

    virtual void heal_fault(FaultId /*id*/) {}

    /// Whether the node may end by itself now, and is then started again a little later.
    [[nodiscard]] virtual bool may_end(NodeId /*node*/) const { return false; }

    /// What the user should know of the nodes, before they are stopped. `origin`: when the run
    /// began.
    [[nodiscard]] virtual std::vector<std::string> remarks(Time /*origin*/) const { return {}; }

    /// What nodes said to each other, where the wiring can read it. `origin`: when the run began.
    [[nodiscard]] virtual std::vector<NodeMessage> messages(Time /*origin*/) const { return {}; }

    /// What the wiring itself has seen go wrong, at the end.
    [[nodiscard]] virtual std::vector<checker::Check> checks() const { return {}; }
};

}  // namespace squall::harness::process
