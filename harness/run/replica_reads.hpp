// Reads the state of each replica without a write, by its digest or by local reads of the
// workload's keys. The operations go into the audit's history. Part of Run; pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/operations.hpp"

namespace squall::harness {

/// Returns the requests that show a replica's state, or none if the system offers no way.
/// `final_reads` are those of the workload. With `every_key`, they cover more keys, and
/// collections.
[[nodiscard]] std::vector<workloads::Request> replica_requests(
    const Plan& plan,
    const Offers& offers,
    std::vector<workloads::Request> final_reads,
    bool every_key = false);

class ReplicaReads {
  public:
    /// `output` must outlive it.
    ReplicaReads(const Plan& plan, RunOutput& output) : operations_(plan, output, true) {
        operations_.limit_late({});
        if (plan.audit) {
            operations_.avoid_ids_of_audit();
        }
    }

    /// Sends the requests to each node, one after another until one fails. A long round has a few
    /// retries, because it would otherwise hardly ever end.
    void start(const std::vector<NodeId>& nodes, std::vector<workloads::Request> requests);

    /// Sends no further request.
    void abandon() { abandoned_ = true; }

    /// Ignores the responses to other operations.
    void complete(OpId op, const Answer& answer);

    /// Ends the requests whose time is over, and returns whether the round is complete.
    [[nodiscard]] bool finish();

    [[nodiscard]] std::optional<Time> next_due() const { return operations_.next_deadline(); }

    /// Returns whether the node has served all requests of the round.
    [[nodiscard]] bool responded(NodeId node) const {
        return nodes_.contains(node) && nodes_.at(node).values.size() == requests_.size();
    }

    /// Returns a clause about the first difference, or nothing. Both nodes must have responded.
    [[nodiscard]] std::string difference(NodeId node, NodeId other) const;

  private:
    struct Reader {
        Session session;
        std::vector<history::Value> values{};
        std::size_t failures = 0;
    };

    static constexpr std::size_t requests_per_retry = 20;

    void read_next(NodeId node);

    Operations operations_;
    std::vector<workloads::Request> requests_;
    std::map<NodeId, Reader> nodes_;
    bool abandoned_ = false;
};

}  // namespace squall::harness
