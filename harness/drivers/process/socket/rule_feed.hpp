// Puts the events of the link thread and the controller into one order, and hands them to a
// NodeObserver on a thread of its own, so that neither waits for the rules.
//
// The order is causal if each input of a node is added before the node can read it. The queue is
// bounded: if the observer falls behind, the rules are suspended.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "harness/drivers/process/link/link_queue.hpp"
#include "harness/drivers/process/socket/node_observer.hpp"
#include "harness/run/backup.hpp"
#include "harness/run/record.hpp"

namespace squall::harness::process {

class RuleFeed {
  public:
    /// The process at one end of a connection.
    struct Peer {
        ServerId server = 0;
        std::uint64_t start = 0;  ///< Counts the starts of its node. 0: the process is unknown.
    };

    explicit RuleFeed(const Plan& plan) : gated_(has_mistakes(plan)), observer_(plan) {}

    // Any thread may call these.

    void add(NodeObserver::Happened event);

    /// Returns the process that was started last on the server's node.
    [[nodiscard]] Peer peer(ServerId server);

    /// Returns an empty function if the caller must drop the message, because of the gate or
    /// because its sender has a successor, which the rules would blame. The result must not be
    /// called after the feed's end.
    [[nodiscard]] LinkQueue::OnEnd sent(Peer from, Peer to, std::string_view payload);

    /// Returns the latest checks once a rule is broken, and nothing before.
    [[nodiscard]] std::vector<checker::Check> findings() const;

    // Only the controller calls these.

    /// The previous process on this node has ended, and the next one is about to be spawned.
    void starting(ServerId server, const std::string& trace_directory);

    /// Calls `use` with the gate, while no message passes.
    auto with_gate(const auto& use) {
        const std::scoped_lock lock(mutex_);
        return use(gate_);
    }

    /// Starts checking, including the events so far.
    void begin(Time origin);

    /// Checks the remaining events, adds the results to `record`, and returns the messages.
    [[nodiscard]] std::vector<NodeMessage> conclude(RunRecord& record);

  private:
    /// The caller holds the mutex.
    void push(NodeObserver::Happened event, std::size_t payload_bytes = 0);
    [[nodiscard]] bool is_current(Peer peer);
    void run(const std::stop_token& stop, Time origin);

    const bool gated_;          ///< Otherwise the link thread need not decode messages.
    mutable std::mutex mutex_;  ///< Defines the order of events, and guards the next seven members.
    RollbackGate gate_;
    std::vector<NodeObserver::Event> queue_;
    std::size_t queued_bytes_ = 0;
    bool overflowed_ = false;
    bool suspended_ = false;
    std::map<NodeId, std::uint64_t> starts_;
    std::vector<checker::Check> findings_;

    std::map<NodeId, std::string> trace_files_;
    // These belong to the thread until it is joined.
    NodeObserver observer_;
    std::string problem_;
    std::jthread thread_;
};

}  // namespace squall::harness::process
