// The rule `lease-promise` without steps: the run's clock stands in for the nodes' clocks.
#pragma once

#include <map>

#include "checker/rules/cluster.hpp"

namespace squall::checker::rules {

class Leases {
  public:
    /// `declared` is Setup::lease.
    explicit Leases(Duration declared) : lease_(declared), committed_(declared > Duration{}) {}

    /// Call it after the other rules have seen the message.
    void sent(Cluster& cluster, const Node& node, const Message& message);

    void started(NodeId node) { promises_[node].restarted = true; }

    /// Voids the node's promise, because its clock or its disk is unreliable, or an operator
    /// intervenes.
    void release(NodeId node) { promises_.erase(node); }

  private:
    struct Promise {
        Time known_since = Time::max();  ///< From then on, its durable log has the lease.
        Claim request;                   ///< The latest of a leader that it has acknowledged.
        bool restarted = false;
    };

    void learn(const Message& request);
    /// Returns whether the promise rules out the message, unless it has expired.
    [[nodiscard]] bool forbids(const Cluster& cluster,
                               const Node& node,
                               const Message& message) const;

    LogId entry_;  ///< The configuration that enables leases.
    Duration lease_;
    bool committed_;
    Term given_up_ = 0;  ///< The latest term whose leader has transferred its role or campaigned.
    std::map<NodeId, Promise> promises_;
};

}  // namespace squall::checker::rules
