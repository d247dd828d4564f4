// The means of the check "features": requests to a healthy simulated cluster, and bounded retries.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/drivers/sim/virtual_node.hpp"

namespace squall::harness::sim {

/// A simulated cluster without faults, clients or an operator.
class HealthyCluster {
  public:
    HealthyCluster() = default;
    HealthyCluster(const HealthyCluster&) = delete;
    HealthyCluster& operator=(const HealthyCluster&) = delete;
    virtual ~HealthyCluster() = default;

    [[nodiscard]] virtual const VirtualNode& node(NodeId id) const = 0;
    /// Gives a running node ClientInput and MembersInput requests for one step, whose responses
    /// have `reply_room` for their values. Tokens are below `tokens_end`.
    virtual void submit(NodeId id,
                        std::vector<raft::replica::Input> requests,
                        std::size_t reply_room) = 0;
    /// Returns null until the response has come.
    [[nodiscard]] virtual const raft::replica::Reply* response(
        raft::replica::RequestToken token) const = 0;
    /// Lets time pass until `done` returns true, for at most `limit`. Returns its last result.
    virtual bool run_until(const std::function<bool()>& done, Duration limit) = 0;
    virtual void set_paused(NodeId id, bool paused) = 0;
    virtual void set_disk_stuck(NodeId id, bool stuck) = 0;
    /// Kills the node, which starts again soon.
    virtual void reboot(NodeId id) = 0;
    [[nodiscard]] virtual Time time() const = 0;

    static constexpr raft::replica::RequestToken tokens_end = 1U << 16U;
};

class FeatureProbe {
  public:
    /// A feature failed in every attempt.
    struct Broken {
        const char* rule;
        const char* headline;
        std::string detail{};
    };

    struct Roles {
        NodeId leader = 0;
        NodeId follower = 0;
        NodeId gateway = 0;  ///< The follower if it can forward requests, or else the leader.
    };

    using Replies = std::vector<raft::replica::Reply>;

    /// The plan has at least two nodes.
    FeatureProbe(HealthyCluster& cluster, const Plan& plan) : cluster_(cluster), plan_(plan) {}

    /// Repeats `attempt` until it returns true. Delayed messages may still disturb the first ones.
    /// After the recovery bound, the last attempts wait much longer for each result. Throws Broken
    /// if these fail too.
    void require(const char* rule,
                 const char* headline,
                 const std::function<bool(const Roles&)>& attempt);

    /// States a policy within an attempt. `deviation` is recorded if no successful attempt follows
    /// all its policies. Returns `followed`.
    bool policy(bool followed, const char* deviation) {
        if (!followed) {
            pending_.emplace(deviation);
        }
        return followed;
    }

    [[nodiscard]] const std::set<std::string>& deviations() const { return deviations_; }

    /// How long the current attempt waits for a response.
    [[nodiscard]] Duration patience() const {
        return (patient_ ? 16 : 1) * plan_.timing.election_max;
    }

    /// Submits the requests for one step, with new tokens, and returns the first token.
    raft::replica::RequestToken submit(NodeId id,
                                       std::vector<raft::replica::Input> requests,
                                       std::size_t reply_room = SIZE_MAX);
    /// A missing response is returned with the status `unknown`.
    [[nodiscard]] Replies await(raft::replica::RequestToken first, std::size_t count);
    [[nodiscard]] Replies ask_all(NodeId id,
                                  std::vector<raft::replica::Input> requests,
                                  std::size_t reply_room = SIZE_MAX);
    [[nodiscard]] raft::replica::Reply ask(NodeId id, raft::replica::Input request);

    void wait(Duration duration) {
        cluster_.run_until([] { return false; }, duration);
    }

    /// Returns whether all nodes soon run and satisfy the predicate.
    [[nodiscard]] bool everywhere(const std::function<bool(const VirtualNode&)>& holds);

    [[nodiscard]] HealthyCluster& cluster() { return cluster_; }

    [[nodiscard]] const VirtualNode& node(NodeId id) const { return cluster_.node(id); }

    [[nodiscard]] const Plan& plan() const { return plan_; }

    /// Returns a number that it has not returned before.
    [[nodiscard]] std::uint64_t fresh() { return ++numbers_; }

  private:
    [[nodiscard]] std::optional<Roles> roles() const;

    HealthyCluster& cluster_;
    const Plan& plan_;
    raft::replica::RequestToken next_token_ = 1;
    std::uint64_t numbers_ = 0;
    bool patient_ = false;
    std::set<std::string> pending_;  ///< The deviations of the current attempt.
    std::set<std::string> deviations_;
};

}  // namespace squall::harness::sim
